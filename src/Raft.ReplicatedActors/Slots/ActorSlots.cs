using Raft.Actors.Groups;
using Raft.Actors.Placement;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Slots;

/// <summary>
/// Shows how the actors of a service with placement are spread over groups, and spreads them over more. Injectable like
/// <see cref="IActorClient"/>, in any process. Thread-safe.
/// </summary>
public sealed class ActorSlots
{
    /// <summary>The maximum number of groups.</summary>
    public const int MaxGroups = 1024;

    private readonly IPlacedSet _set;
    private readonly MoveSteps _steps;
    private readonly CancellationToken _ends;

    /// <param name="set">The groups.</param>
    /// <param name="steps">Asks them.</param>
    /// <param name="ends">Is cancelled when the process ends.</param>
    internal ActorSlots(IPlacedSet set, MoveSteps steps, CancellationToken ends) => (_set, _steps, _ends) = (set, steps, ends);

    /// <summary>
    /// Asks every group for its slots, and names those that don't answer within four seconds. They answer at different times, so
    /// during moves the sum can be off.
    /// </summary>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async Task<SlotsStatus> GetStatusAsync(CancellationToken cancellationToken = default)
    {
        await _steps.Count.RequireAsync(cancellationToken).ConfigureAwait(false);
        var groups = Enumerable.Range(0, Math.Max(_set.Count, _steps.Groups));
        var answers = await GroupPoll.AskAsync(groups, _steps.ReadAsync, cancellationToken).ConfigureAwait(false);
        return SlotsStatus.Of(_steps.Groups, answers, Read(_set.Note), _set.NameOf);
    }

    /// <summary>
    /// Adds groups until there are at least so many, and waits until the slots are spread evenly over them. The actors serve
    /// meanwhile. The call can be repeated, but not undone: groups are never merged.
    /// </summary>
    /// <param name="groups">From 1 to <see cref="MaxGroups"/>. It may exceed the option of that name.</param>
    /// <param name="cancellationToken">Stops waiting. The groups that were added still get their slots.</param>
    /// <exception cref="GroupRefusedException">A group was not created; the message says why.</exception>
    /// <exception cref="NoAnswerException">The system group or a new group has no leader. Repeat the call.</exception>
    public async Task SplitAsync(int groups, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(groups, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(groups, MaxGroups);
        await _steps.Count.RequireAsync(cancellationToken).ConfigureAwait(false);
        if (groups <= _steps.Groups) return;

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _ends);
        await _set.WhenAsync(() => _set.Count >= _steps.Groups, stop.Token).ConfigureAwait(false);
        await _set.GrowAsync(groups, stop.Token).ConfigureAwait(false);
        await _set.WhenAsync(() => Read(_set.Note).SpreadOver >= groups, stop.Token).ConfigureAwait(false);
    }

    private static SlotsNote Read(SetNote note) => SlotsNote.Parser.ParseFrom(note.Bytes.Span);
}
