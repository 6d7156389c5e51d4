using System.Collections.Concurrent;
using Raft.Actors.Archives.Layout;

namespace Raft.Actors.Archives.Reading;

/// <summary>
/// Finds the segment in which the log after a base begins. Earlier ones may have the same name and indexes from another group,
/// which was dropped. A header between the two lacks the name, and the base of the dropped group is in no header after that.
/// </summary>
internal sealed class LogStarts(StoredHistory history, CancellationToken stop)
{
    /// <summary>Most groups ask for the same headers.</summary>
    private readonly ConcurrentDictionary<long, Task<Listed>> _read = new();

    /// <param name="bases">Each with the first segment of its generation, and a segment whose header has it.</param>
    /// <returns>The segments by the names of the groups.</returns>
    public async Task<Dictionary<string, long>> FindAsync(IEnumerable<(ArchivedBase Base, long First, long Last)> bases)
    {
        Dictionary<string, long> starts = [];
        foreach (var some in bases.Chunk(RestorePlan.SegmentsAhead))
        {
            var found = await Task.WhenAll(some.Select(one => StartOfAsync(one.Base, one.First, one.Last))).ConfigureAwait(false);
            foreach (var (one, start) in some.Zip(found)) starts[one.Base.Group] = start;
        }

        return starts;
    }

    private async Task<long> StartOfAsync(ArchivedBase stored, long first, long last)
    {
        var start = first;
        while (start < last)
        {
            var middle = (start + last) / 2;
            var isAdded = (await ListedInAsync(middle).ConfigureAwait(false)).Bases.Contains(stored.Name);
            (start, last) = isAdded ? (start, middle) : (middle + 1, last);
        }

        // The log went on while the base was being uploaded.
        while (start > first
            && (await ListedInAsync(start - 1).ConfigureAwait(false)).Ends.GetValueOrDefault(stored.Group) > stored.Index)
            start--;
        return start;
    }

    private Task<Listed> ListedInAsync(long segment) => _read.GetOrAdd(segment, ReadAsync);

    /// <summary>A damaged header counts as empty, because the restore fails when it comes to that segment.</summary>
    private async Task<Listed> ReadAsync(long segment)
    {
        var header = await history.TryReadHeaderAsync(segment, stop).ConfigureAwait(false) ?? new SegmentHeader();
        return new Listed(
            [.. header.BaseSets().SelectMany(set => set.Bases).Select(one => one.Name)],
            header.Groups.ToDictionary(group => group.Id, group => group.Last.Index));
    }

    private sealed record Listed(HashSet<string> Bases, Dictionary<string, long> Ends);
}
