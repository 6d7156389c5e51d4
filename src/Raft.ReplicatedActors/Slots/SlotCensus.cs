using Raft.Actors.Clients;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Slots;

/// <summary>The slots of all groups, as the groups have told them.</summary>
/// <param name="firstGroups">The number of first groups.</param>
/// <param name="answers">The answer of each group.</param>
internal sealed class SlotCensus(int firstGroups, GroupSlots[] answers)
{
    private readonly SlotRange[][] _owned = [.. answers.Select((answer, group) => SlotsOf(firstGroups, group, answer))];

    public IReadOnlyList<GroupSlots> Groups => answers;

    /// <summary>The number of slots of each group.</summary>
    public int[] Counts => [.. _owned.Select(owned => owned.Sum(slots => slots.Count))];

    /// <summary>
    /// Whether each slot is in exactly one group. The groups answer at different times, so a move can spoil that.
    /// </summary>
    public bool IsWhole
    {
        get
        {
            var end = 0;
            foreach (var slots in _owned.SelectMany(owned => owned).OrderBy(slots => slots.First))
            {
                if (slots.First != end) return false;
                end = slots.End;
            }

            return end == SlotRange.All(firstGroups).End;
        }
    }

    public static async Task<SlotCensus> TakeAsync(MoveSteps steps, int groups, CancellationToken cancellationToken) => new(
        steps.Groups,
        await Task.WhenAll(Enumerable.Range(0, groups).Select(group => ReadAsync(steps, group, cancellationToken)))
            .ConfigureAwait(false));

    public void Update(int group, GroupSlots answer) =>
        (answers[group], _owned[group]) = (answer, SlotsOf(firstGroups, group, answer));

    /// <summary>Returns the owners of the slots that have moved.</summary>
    /// <param name="shortest">Shorter runs of slots are left out.</param>
    public SlotMap ToMap(int shortest)
    {
        var map = new SlotMap();
        var runs = _owned.Index().Skip(firstGroups)
            .SelectMany(group => group.Item, (group, slots) => (group.Index, Slots: slots));
        foreach (var (group, slots) in runs.Where(run => run.Slots.Count >= shortest).OrderBy(run => run.Slots.First))
            map.Raise(slots, group);
        return map;
    }

    /// <summary>The failure of a client does not say which group it has asked.</summary>
    private static async Task<GroupSlots> ReadAsync(MoveSteps steps, int group, CancellationToken cancellationToken)
    {
        try
        {
            return await steps.ReadAsync(group, cancellationToken).ConfigureAwait(false);
        }
        catch (RaftClientException e)
        {
            throw new RaftUnavailableException($"Group {group}: {e.Message}");
        }
    }

    private static SlotRange[] SlotsOf(int firstGroups, int group, GroupSlots answer) =>
        [.. SlotMap.Of(answer.Owners).SlotsOf(group, firstGroups)];
}
