namespace Raft.Actors.Tables;

/// <summary>
/// A map in the ordinal order of its keys, stored in sorted pages. It has no object per key that the garbage collector would have
/// to trace, and it grows by a page at a time: a hash table stops all writes while it copies itself into one of twice the size.
/// </summary>
/// <typeparam name="TValue">The type of the values.</typeparam>
internal sealed class OrderedMap<TValue>
{
    private const int PageKeys = OrderedPage<TValue>.MaxKeys;

    /// <summary>In order. There is always a page, and only a single one may be empty.</summary>
    private readonly List<OrderedPage<TValue>> _pages = [new()];

    /// <summary>Between each two pages, a key after all keys of the first, and not after any of the second.</summary>
    private readonly List<string> _separators = [];

    public int Count { get; private set; }

    /// <summary>Finds a value, and replaces the key by the equal one that the map holds.</summary>
    public bool TryGetValue(ref string key, out TValue value)
    {
        var page = _pages[PageOf(key)];
        var position = page.Search(key);
        (key, value) = position < 0 ? (key, default(TValue)!) : page[position];
        return position >= 0;
    }

    /// <returns>Whether the key had a value, which is then <paramref name="former"/>.</returns>
    public bool Set(string key, TValue value, out TValue former)
    {
        var number = PageOf(key);
        var page = _pages[number];
        var position = page.Search(key);
        former = default!;
        if (position >= 0)
        {
            (former, page[position].Value) = (page[position].Value, value);
        }
        else if (page.Count == PageKeys)
        {
            Split(number, key, isAtEnd: ~position == PageKeys && number == _pages.Count - 1);
            Set(key, value, out _);
        }
        else
        {
            page.Insert(~position, key, value);
            Count++;
        }

        return position >= 0;
    }

    public void Remove(string key)
    {
        var number = PageOf(key);
        var page = _pages[number];
        var position = page.Search(key);
        if (position < 0) return;
        page.RemoveAt(position);
        Count--;
        if (page.Count > 0 || _pages.Count == 1) return;
        _pages.RemoveAt(number);
        _separators.RemoveAt(Math.Max(0, number - 1));
    }

    /// <summary>The entries from <paramref name="first"/> on, in order. No key may be added or removed meanwhile.</summary>
    public IEnumerable<(string Key, TValue Value)> From(string first)
    {
        var number = PageOf(first);
        var found = _pages[number].Search(first);
        for (var position = found < 0 ? ~found : found; number < _pages.Count; (number, position) = (number + 1, 0))
        {
            while (position < _pages[number].Count) yield return _pages[number][position++];
        }
    }

    /// <summary>The entries before a key, or all if that is null, from the last one down.</summary>
    public IEnumerable<(string Key, TValue Value)> Before(string? end)
    {
        var number = end is null ? _pages.Count - 1 : PageOf(end);
        var found = end is null ? _pages[number].Count : _pages[number].Search(end);
        for (var position = found < 0 ? ~found : found; ; position = _pages[--number].Count)
        {
            while (position > 0) yield return _pages[number][--position];
            if (number == 0) yield break;
        }
    }

    private int PageOf(string key)
    {
        var found = _separators.BinarySearch(key, StringComparer.Ordinal);
        return found < 0 ? ~found : found + 1;
    }

    /// <summary>Makes room for a key. Keys that arrive in order, as those of a snapshot do, leave full pages behind.</summary>
    private void Split(int number, string key, bool isAtEnd)
    {
        var next = _pages[number].SplitOff(isAtEnd ? PageKeys : PageKeys / 2);
        _pages.Insert(number + 1, next);
        _separators.Insert(number, isAtEnd ? key : next[0].Key);
    }
}
