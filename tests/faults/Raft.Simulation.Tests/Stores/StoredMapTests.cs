using System.Buffers;
using Raft.Actors.StateMachines;
using Raft.Actors.Tables;
using Raft.Simulation.Disks;
using Xunit;

namespace Raft.Simulation.Tests.Stores;

/// <summary>A table whose rows are partly in memory, partly on their way, and partly in a store.</summary>
public sealed class StoredMapTests : IDisposable
{
    /// <summary>The limits of UTF-8's lengths, and halves of a surrogate pair, which sort before the last of them.</summary>
    private static readonly char[] Units = ['\0', 'a', '\u0080', '\u0800', '\ud83d', '\ude00', '\uffff'];

    private readonly SortedDictionary<string, long> _model = new(StringComparer.Ordinal);
    private readonly MemoryStore _store = new(id: 1, new StoreContents());
    private readonly StateTables _tables = new();
    private readonly StoredMap<long> _map;

    public StoredMapTests() => _map = _tables.Add(1, RowFormats.Number);

    public static TheoryData<int> Seeds { get; } = [.. Enumerable.Range(1, 12)];

    public void Dispose() => _store.Dispose();

    [Theory]
    [MemberData(nameof(Seeds))]
    public void It_has_what_a_sorted_dictionary_has_whenever_commits_and_captures_begin_fail_and_end(int seed)
    {
        var random = new Random(seed);
        _tables.Cache.MaxBytes = seed % 4 * 700;
        string AnyKey() => new(random.GetItems(Units, random.Next(3)));
        var captures = new List<(IStateCapture Capture, long[] Values)>();
        (FrozenTables Rows, bool IsStored)? commit = null;
        for (var step = 0; step < 1500; step++)
        {
            switch (random.Next(12))
            {
                case 0 when step > 100 && commit is null:
                    if (_tables.Store is null) _tables.Attach(_store);
                    commit = (_tables.Freeze(), false);
                    break;
                case 1 when commit is (var rows, false):
                    _store.Commit(rows.Changes);
                    commit = (rows, true);
                    break;
                case 2 when commit is var (rows, isStored):
                    rows.Release(isStored && random.Next(4) > 0);
                    commit = null;
                    break;
                case 3 when captures.Count < 2: captures.Add((_map.Capture(), [.. _model.Values])); break;
                case 4 when captures.Count > 0:
                    var ended = captures[random.Next(captures.Count)];
                    Assert.Equal(ended.Values, ValuesOf(ended.Capture));
                    captures.Remove(ended);
                    break;
                case 5 or 6: Remove(random.Next(2) == 0 ? _model.Keys.FirstOrDefault() ?? "" : AnyKey()); break;
                case 7: AssertRange(AnyKey(), random.Next(3) == 0 ? null : AnyKey(), isDescending: random.Next(2) == 0); break;
                case 8 or 9: Set(AnyKey(), step); break;
                default: AssertRow(AnyKey()); break;
            }
        }

        AssertRange("", end: null, isDescending: false);
    }

    [Fact]
    public void A_row_that_is_committed_takes_no_memory()
    {
        _tables.Attach(_store);
        Set("a", 1);
        Assert.NotEqual(0, _tables.BufferedBytes);
        var rows = _tables.Freeze();

        _store.Commit(rows.Changes);
        rows.Release(areStored: true);

        Assert.Equal(0, _tables.BufferedBytes);
        AssertRow("a");
    }

    [Fact]
    public void A_full_cache_gives_up_its_oldest_row_only_for_one_that_is_read_again()
    {
        var reads = 0;
        using var store = new MemoryStore(id: 2, new StoreContents()) { Reading = () => reads++ };
        _tables.Attach(store);
        foreach (var key in "abcd") Set($"{key}", key);
        var rows = _tables.Freeze();
        store.Commit(rows.Changes);
        rows.Release(areStored: true);
        _tables.Cache.MaxBytes = 2 * RowFormats.Number.MemoryOf("a", 1);
        int ReadsOf(string keys)
        {
            reads = 0;
            foreach (var key in keys) AssertRow($"{key}");
            return reads;
        }

        Assert.Equal((4, 0), (ReadsOf("abcd"), ReadsOf("ab")));
        Assert.Equal((1, 0, 1), (ReadsOf("c"), ReadsOf("bcb"), ReadsOf("a")));
    }

    private static long[] ValuesOf(IStateCapture capture)
    {
        var bytes = new ArrayBufferWriter<byte>();
        JoinedCapture.Drain(capture, bytes);
        return [.. bytes.WrittenSpan.ToArray().Chunk(sizeof(long)).Select(row => RowFormats.NumberAt(row, 0))];
    }

    private void Set(string key, long value) => _map.Set(key, _model[key] = value);

    private void Remove(string key)
    {
        _map.Remove(key);
        _model.Remove(key);
    }

    private void AssertRow(string key) => Assert.Equal(_model.TryGetValue(key, out var value) ? value : null, _map.Find(key));

    private void AssertRange(string first, string? end, bool isDescending)
    {
        var expected = _model.Select(row => (row.Key, row.Value))
            .Where(row => string.CompareOrdinal(row.Key, first) >= 0 && (end is null || string.CompareOrdinal(row.Key, end) < 0));
        var range = new KeyRange(first, end) { IsDescending = isDescending };
        Assert.True((isDescending ? expected.Reverse() : expected).SequenceEqual(_map.In(range)));
    }
}
