using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Storage;

/// <summary>A set of due times, as spans that are sorted and do not overlap.</summary>
internal sealed class DueSpans
{
    /// <summary>Spans that overlap are equal, so a search finds any that has a time in common with the given one.</summary>
    private readonly SortedSet<(long First, long Last)> _spans =
        new(Comparer<(long First, long Last)>.Create(static (a, b) => a.Last < b.First ? -1 : b.Last < a.First ? 1 : 0));

    public IEnumerable<DueSpan> All => _spans.Select(span => new DueSpan { After = span.First - 1, Before = span.Last + 1 });

    public static bool IsEmpty(DueSpan span) => span.After >= span.Before || span.After + 1 == span.Before;

    public bool Contains(long due) => _spans.Contains((due, due));

    /// <param name="span">A span that is not empty.</param>
    public void Add(DueSpan span)
    {
        var (first, last) = (span.After + 1, span.Before - 1);
        while (_spans.TryGetValue((first, last), out var other))
        {
            _spans.Remove(other);
            (first, last) = (Math.Min(first, other.First), Math.Max(last, other.Last));
        }

        _spans.Add((first, last));
    }

    /// <summary>Removes the spans that end before a time.</summary>
    public void RemoveBefore(long due)
    {
        while (_spans.Count > 0 && _spans.Min.Last < due) _spans.Remove(_spans.Min);
    }
}
