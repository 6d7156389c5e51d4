using Raft.Actors.Clients;
using Raft.Actors.Groups;
using Raft.Actors.Placement;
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

    private readonly GroupSet _set;
    private readonly MoveSteps _steps;
    private readonly Func<int, string> _nameOf;
    private readonly CancellationToken _ends;

    /// <param name="set">The groups.</param>
    /// <param name="steps">Asks them.</param>
    /// <param name="nameOf">Returns the name of a group.</param>
    /// <param name="ends">Is cancelled when the process ends.</param>
    internal ActorSlots(GroupSet set, MoveSteps steps, Func<int, string> nameOf, CancellationToken ends) =>
        (_set, _steps, _nameOf, _ends) = (set, steps, nameOf, ends);

    /// <summary>Asks every group for its slots. They answer at different times, so during moves the sum can be off.</summary>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="RaftClientException">A group did not answer.</exception>
    public async Task<SlotsStatus> GetStatusAsync(CancellationToken cancellationToken = default)
    {
        var census = await SlotCensus.TakeAsync(_steps, Math.Max(_set.Count, _steps.Groups), cancellationToken)
            .ConfigureAwait(false);
        MovingSlots[] moves =
        [
            .. census.Groups.Index().Where(group => group.Item.Outgoing is not null).Select(group => new MovingSlots(
                _nameOf(group.Index), _nameOf(group.Item.Outgoing.Target), SlotRange.Of(group.Item.Outgoing.Slots).Count)),
        ];
        var isSpread = moves.Length == 0 && census.IsWhole && SlotPlanner.Next(census.Counts) is null;
        return new SlotsStatus(
            [.. census.Counts.Select((slots, group) => new GroupShare(_nameOf(group), slots))],
            moves,
            isSpread,
            Read(_set.Note).Obstacle is { Length: > 0 } obstacle ? obstacle : null);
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
        if (groups <= _steps.Groups) return;

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _ends);
        await _set.GrowAsync(groups, stop.Token).ConfigureAwait(false);
        for (var note = _set.Note; Read(note).SpreadOver < groups; note = _set.Note)
            await _set.WhenNoteChangesAsync(note.Version, stop.Token).ConfigureAwait(false);
    }

    private static SlotsNote Read(SetNote note) => SlotsNote.Parser.ParseFrom(note.Bytes.Span);
}
