namespace Raft.Actors.Tables;

/// <summary>
/// Neighbouring keys of an <see cref="OrderedMap{TValue}"/>. An entry stays in its slot, and only the slots' numbers are sorted:
/// the next garbage collection would have to scan every reference that was moved.
/// </summary>
/// <typeparam name="TValue">The type of the values.</typeparam>
internal sealed class OrderedPage<TValue>
{
    /// <summary>The most keys in a page.</summary>
    public const int MaxKeys = 128;

    private const int MinSlots = 4;

    private (string Key, TValue Value)[] _slots = [];

    /// <summary>The numbers of the used slots in the order of their keys, and then those of the free ones.</summary>
    private byte[] _order = [];

    /// <summary>
    /// The start of all keys, and for each position the four characters that follow it. A search compares these first, because
    /// each key is an object elsewhere in memory.
    /// </summary>
    private string _prefix = "";
    private uint[] _heads = [];

    public int Count { get; private set; }

    /// <summary>The entry at a position in the order of the keys.</summary>
    public ref (string Key, TValue Value) this[int position] => ref _slots[_order[position]];

    /// <summary>Returns the position of a key, or the complement of the position at which it belongs.</summary>
    public int Search(string key)
    {
        if (string.CompareOrdinal(key, 0, _prefix, 0, _prefix.Length) is not 0 and var side) return side < 0 ? ~0 : ~Count;
        var (low, high, head) = (0, Count, HeadOf(key));
        while (low < high)
        {
            var middle = (low + high) / 2;
            var order = _heads[middle] != head ? _heads[middle].CompareTo(head) : string.CompareOrdinal(this[middle].Key, key);
            if (order == 0) return middle;
            if (order < 0) low = middle + 1;
            else high = middle;
        }

        return ~low;
    }

    public void Insert(int position, string key, TValue value)
    {
        if (Count == _slots.Length) Resize(Math.Max(MinSlots, 2 * Count));
        var free = _order[Count];
        _order.AsSpan(position..Count).CopyTo(_order.AsSpan(position + 1));
        _order[position] = free;
        _slots[free] = (key, value);
        _heads.AsSpan(position..Count).CopyTo(_heads.AsSpan(position + 1));
        _heads[position] = HeadOf(key);
        if (++Count == 1 || !key.StartsWith(_prefix, StringComparison.Ordinal)) FindPrefix();
    }

    public void RemoveAt(int position)
    {
        var freed = _order[position];
        _slots[freed] = default;
        _order.AsSpan((position + 1)..Count).CopyTo(_order.AsSpan(position));
        _heads.AsSpan((position + 1)..Count).CopyTo(_heads.AsSpan(position));
        _order[--Count] = freed;
        if (Count < _slots.Length / 4 && _slots.Length > MinSlots) Resize(_slots.Length / 2);
    }

    /// <summary>Moves the entries from a position on to a new page.</summary>
    public OrderedPage<TValue> SplitOff(int position)
    {
        var next = new OrderedPage<TValue>();
        next.Resize(MaxKeys);
        for (var i = position; i < Count; i++)
        {
            next._slots[next.Count++] = this[i];
            this[i] = default;
        }

        Count = position;
        if (next.Count == 0) return next;
        FindPrefix();
        next.FindPrefix();
        return next;
    }

    private void FindPrefix()
    {
        _prefix = this[0].Key[..this[0].Key.AsSpan().CommonPrefixLength(this[Count - 1].Key)];
        for (var i = 0; i < Count; i++) _heads[i] = HeadOf(this[i].Key);
    }

    /// <summary>
    /// A byte for each character. It ends at one that has no byte of its own, so a higher key never has a lower head.
    /// </summary>
    private uint HeadOf(string key)
    {
        var head = 0u;
        for (int at = _prefix.Length, shift = 24; shift >= 0 && at < key.Length; at++, shift -= 8)
        {
            head |= Math.Min(key[at], (uint)byte.MaxValue) << shift;
            if (key[at] >= byte.MaxValue) break;
        }

        return head;
    }

    private void Resize(int length)
    {
        var (slots, order) = (new (string, TValue)[length], new byte[length]);
        for (var i = 0; i < Count; i++) slots[i] = this[i];
        for (var i = 0; i < length; i++) order[i] = (byte)i;
        (_slots, _order) = (slots, order);
        Array.Resize(ref _heads, length);
    }
}
