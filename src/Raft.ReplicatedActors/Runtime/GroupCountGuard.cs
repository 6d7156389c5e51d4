using Raft.Actors.Groups;
using Raft.Actors.Placement;

namespace Raft.ReplicatedActors.Runtime;

/// <summary>
/// Keeps a process from starting if its journal has another number of groups, or other affinity keys, than its options. It waits
/// for no other process, and for a long journal only as long as a client would.
/// </summary>
/// <param name="actors">The actors.</param>
/// <param name="process">The process.</param>
/// <param name="set">Their groups.</param>
internal sealed class GroupCountGuard(NamedActors actors, IActorEnvironment process, IFixedSet set)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(10);

    private int _unchecked;

    private string? Misplaced => actors.Catalog.Kinds.Select(kind => kind.Misplaced).FirstOrDefault(why => why is not null);

    /// <summary>Any actor of any group may be misplaced, so only a problem ends the wait early.</summary>
    private bool IsDecided => actors.Count.Mismatch.IsCompleted || Misplaced is not null;

    /// <inheritdoc cref="Activations.Handlers.ActorHost.CountUnchecked"/>
    public void CountUnchecked(int change) => Interlocked.Add(ref _unchecked, change);

    /// <summary>Waits until this process's replicas of so many groups have replayed their journals.</summary>
    /// <exception cref="ActorDefinitionException">The journal has another number or other keys.</exception>
    public async Task RequireAsync(int groups)
    {
        var deadline = process.Now + set.Settings.Client.RequestTimeout;
        for (var group = 0; group < groups; group++)
        {
            while (!IsDecided && await IsReplayingAsync(group, deadline).ConfigureAwait(false))
                await process.PauseAsync(Interval, CancellationToken.None).ConfigureAwait(false);
        }

        while (!IsDecided && process.Now < deadline && Volatile.Read(ref _unchecked) > 0)
            await process.PauseAsync(Interval, CancellationToken.None).ConfigureAwait(false);
        if ((actors.Count.Mismatch.IsCompleted ? await actors.Count.Mismatch.ConfigureAwait(false) : Misplaced) is { } why)
            throw new ActorDefinitionException($"This process can't use the replicated actors {actors.Name}. {why}");
    }

    /// <summary>Whether the replica will apply more of its journal without the help of others.</summary>
    private async Task<bool> IsReplayingAsync(int group, TimeSpan deadline)
    {
        if (deadline - process.Now is not { Ticks: > 0 } left) return false;
        try
        {
            var replica = await set.GetStatusAsync(group, left).ConfigureAwait(false);
            var isAlone = replica is { Members: [var voter], AwaitsReadmission: false } && voter.NodeId == replica.NodeId;
            return replica.LastApplied < (isAlone ? replica.LastLogIndex : replica.CommitIndex);
        }
        catch (RaftGroupException)
        {
            // The replica has no data, has halted, or is still reading.
            return false;
        }
    }
}
