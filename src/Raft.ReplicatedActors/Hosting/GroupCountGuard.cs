using Akka.Actor;
using Raft.Actors.Groups;

namespace Raft.ReplicatedActors.Hosting;

/// <summary>
/// Keeps a process from starting if its journal has another number of groups, or another placement, than its options. It waits
/// for no other process, and for a long journal only as long as a client would.
/// </summary>
/// <param name="actors">The actors.</param>
/// <param name="groups">This process's nodes of their groups.</param>
/// <param name="clock">The ActorSystem's scheduler.</param>
internal sealed class GroupCountGuard(NamedActors actors, IReadOnlyList<RaftGroup> groups, ITimeProvider clock)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(10);

    private readonly TimeSpan _deadline = clock.MonotonicClock + groups[0].Settings.Client.RequestTimeout;

    private string? Misplaced => actors.Catalog.Kinds.Select(kind => kind.Misplaced).FirstOrDefault(why => why is not null);

    /// <summary>Any actor of any group may be misplaced, so only a problem ends the wait early.</summary>
    private bool IsDecided => actors.Count.Mismatch.IsCompleted || Misplaced is not null;

    /// <exception cref="ActorDefinitionException">The journal has another number or placement.</exception>
    public async Task RequireAsync()
    {
        foreach (var group in groups)
        {
            while (!IsDecided && await IsRecoveringAsync(group).ConfigureAwait(false))
                await Pause.ForAsync(Interval).ConfigureAwait(false);
        }

        while (!IsDecided && clock.MonotonicClock < _deadline && actors.Catalog.Kinds.Any(kind => kind.HasUnchecked))
            await Pause.ForAsync(Interval).ConfigureAwait(false);
        if (actors.Count.Mismatch.IsCompleted)
            throw new ActorDefinitionException(
                $"This process can't use the replicated actors {actors.Name}. "
                + await actors.Count.Mismatch.ConfigureAwait(false));
        if (Misplaced is { } why)
            throw new ActorDefinitionException($"This process can't use the replicated actors {actors.Name}. {why}");
    }

    /// <summary>Whether the node will apply more of its journal without the help of others.</summary>
    private async Task<bool> IsRecoveringAsync(RaftGroup group)
    {
        if (_deadline - clock.MonotonicClock is not { Ticks: > 0 } left) return false;
        try
        {
            var node = await group.GetStatusAsync(left).ConfigureAwait(false);
            var isAlone = node is { Members: [var voter], AwaitsReadmission: false } && voter.NodeId == node.NodeId;
            return node.LastApplied < (isAlone ? node.LastLogIndex : node.CommitIndex);
        }
        catch (RaftGroupException)
        {
            // The node has no data, has halted, or is still reading.
            return false;
        }
    }
}
