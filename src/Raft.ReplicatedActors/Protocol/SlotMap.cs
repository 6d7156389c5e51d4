namespace Raft.ReplicatedActors.Protocol;

/// <summary>
/// A number for each slot, which begins at 0 and only rises; so two maps can be merged in any order. Neighbours with the same
/// number are stored as one run.
/// </summary>
internal sealed class SlotMap
{
    private List<int> _firsts = [0];
    private List<long> _values = [0];

    public bool IsEmpty => _values is [0];

    public long this[int slot] => _values[IndexOf(slot)];

    /// <summary>Reads a map. It ignores runs that are invalid.</summary>
    public static SlotMap Of(SlotRuns? runs)
    {
        var map = new SlotMap();
        map.Raise(runs);
        return map;
    }

    /// <summary>Returns the slots around one that have its number.</summary>
    public SlotRange RunAround(int slot) => RangeAt(IndexOf(slot));

    /// <summary>Returns the runs as far as they are within a range, in order; also those of 0.</summary>
    public IEnumerable<(SlotRange Slots, long Value)> RunsIn(SlotRange range)
    {
        for (var i = IndexOf(range.First); range.Count > 0 && i < _firsts.Count && _firsts[i] < range.End; i++)
            yield return (RangeAt(i).Within(range), _values[i]);
    }

    /// <summary>Gives a number to those slots of a range that have a lower one.</summary>
    public void Raise(SlotRange range, long value)
    {
        if (range.Count <= 0 || value <= 0) return;
        var (first, end) = (SplitAt(range.First), SplitAt(range.End));
        for (var i = first; i < end; i++) _values[i] = Math.Max(_values[i], value);
        for (var i = end; i >= Math.Max(first, 1); i--)
        {
            if (_values[i] != _values[i - 1]) continue;
            _firsts.RemoveAt(i);
            _values.RemoveAt(i);
        }
    }

    /// <summary>Merges another map into this one.</summary>
    public void Raise(SlotRuns? runs)
    {
        var first = 0;
        foreach (var (length, value) in runs?.Lengths.Zip(runs.Values) ?? [])
        {
            if (length <= 0 || length > Slot.MaxCount - first) return;
            Raise(new SlotRange(first, first += length), value);
        }
    }

    public SlotMap Copy() => new() { _firsts = [.. _firsts], _values = [.. _values] };

    /// <summary>Returns a raised copy, or this map if nothing would change.</summary>
    public SlotMap Raised(SlotRange range, long value)
    {
        if (RunsIn(range).All(run => run.Value >= value)) return this;
        var raised = Copy();
        raised.Raise(range, value);
        return raised;
    }

    /// <returns>Null for an empty map, which so takes no bytes.</returns>
    public SlotRuns? ToRuns()
    {
        if (IsEmpty) return null;
        var runs = new SlotRuns();
        for (var i = 0; i < _firsts.Count - 1; i++)
        {
            runs.Lengths.Add(RangeAt(i).Count);
            runs.Values.Add(_values[i]);
        }

        return runs;
    }

    private int IndexOf(int slot) => _firsts.BinarySearch(Math.Max(slot, 0)) is var at && at >= 0 ? at : ~at - 1;

    /// <summary>The last run begins after all slots that were raised, and has no end.</summary>
    private SlotRange RangeAt(int index) => new(_firsts[index], index + 1 < _firsts.Count ? _firsts[index + 1] : int.MaxValue);

    /// <returns>The index of the run that now begins with the slot.</returns>
    private int SplitAt(int slot)
    {
        var at = IndexOf(slot);
        if (_firsts[at] == slot) return at;
        _firsts.Insert(at + 1, slot);
        _values.Insert(at + 1, _values[at]);
        return at + 1;
    }
}

/// <summary>
/// Reads a map as the owners of slots. A slot moves only to a group with a higher number, so of two owners that somebody has
/// heard of, the higher one is the later one; 0 stands for the first.
/// </summary>
internal static class SlotOwners
{
    public static int OwnerOf(this SlotMap owners, int slot) => (int)Math.Max(owners[slot], Slot.FirstOwnerOf(slot));

    /// <summary>Returns the owners of the slots in a range, in the order of the slots.</summary>
    public static IEnumerable<(SlotRange Slots, int Owner)> OwnersIn(this SlotMap owners, SlotRange range)
    {
        foreach (var (slots, value) in owners.RunsIn(range))
        {
            if (value > 0) yield return (slots, (int)value);
            for (var group = Slot.FirstOwnerOf(slots.First); value == 0 && group <= Slot.FirstOwnerOf(slots.End - 1); group++)
                yield return (SlotRange.OfFirstGroup(group).Within(slots), group);
        }
    }

    /// <summary>Returns the slots of a group, in order.</summary>
    /// <param name="owners">The map.</param>
    /// <param name="group">The group.</param>
    /// <param name="groups">The number of first groups.</param>
    public static IEnumerable<SlotRange> SlotsOf(this SlotMap owners, int group, int groups) =>
        owners.OwnersIn(SlotRange.All(groups)).Where(run => run.Owner == group).Select(run => run.Slots);
}
