using Raft.Actors.Archives.Layout;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization;

namespace Raft.Actors.Archives.Reading;

/// <summary>All histories at an address.</summary>
internal sealed class ArchiveContents(string address, IReadOnlyList<HistoryContents> histories)
{
    public bool IsEmpty => histories.All(one => one.IsEmpty);

    /// <summary>The last voters of the first group, in the history with the newest point.</summary>
    public IEnumerable<NodeId> Voters => histories.Where(one => !one.IsEmpty).MaxBy(one => one.To)?.Voters ?? [];

    public IReadOnlyList<BackupHistory> Histories => [.. histories.Select(one => one.Describe())];

    public HistoryContents this[StoredHistory history] => histories.First(one => one.History == history);

    /// <summary>Whether the point on which a history builds can be restored.</summary>
    public bool HasOriginOf(HistoryName name) => histories.Any(one => one.History.Name == name && one.HasOrigin);

    public static async Task<ArchiveContents> ReadAsync(Bucket bucket, CancellationToken stop)
    {
        List<HistoryContents> all = [];
        var stored = await StoredHistory.ListAsync(bucket, stop).ConfigureAwait(false);
        foreach (var history in stored)
        {
            try
            {
                var parent = all.Find(one => one.History.Name == RaftCodec.FromProto(history.Mark.Parent)?.History);
                all.Add(await HistoryContents.ReadAsync(history, parent, stop).ConfigureAwait(false));
            }
            catch (IOException e) when (history != stored[^1])
            {
                // A former history may be in an offline tier.
                var last = await history.LastSegmentAsync(stop).ConfigureAwait(false);
                all.Add(new HistoryContents(history) { Failure = e.Message, LastSegment = last });
            }
        }

        // A history whose mark was deleted must not pass for an empty address, nor leave an older one as the newest.
        var next = new HistoryMark { Number = (all.LastOrDefault()?.History.Number ?? 0) + 1 };
        var unmarked = new StoredHistory(bucket, next);
        if (await unmarked.SegmentsAsync(stop).AnyAsync(stop).ConfigureAwait(false)) all.Add(new HistoryContents(unmarked));
        return new ArchiveContents(bucket.Address, all);
    }

    /// <summary>Finds a point. It does not guess between services: the newest may be one that began empty by mistake.</summary>
    /// <param name="at">The latest date; null for the newest point.</param>
    /// <param name="history">The number of the history; null if only one can be meant.</param>
    /// <param name="stop">Stops reading.</param>
    /// <param name="span">The number of a span of that history; null if only one can be meant.</param>
    /// <exception cref="InvalidDataException">There is no such point; the message says which there are.</exception>
    public Task<RestorePlan> FindAsync(DateTimeOffset? at, int? history, CancellationToken stop, int? span = null)
    {
        var date = at?.ToUnixTimeMilliseconds() ?? long.MaxValue;
        var named = histories.Where(one => !one.IsEmpty && (history ?? one.History.Number) == one.History.Number).ToList();
        if (named.Count == 0)
            throw new InvalidDataException($"{address} has no backups{(history is null ? "" : $" in history {history}")}.");

        var chosen = named is [var only] ? only : Choose(named, date);
        var later = histories.Where(one => at is null && history is null && one is { IsEmpty: true, LastSegment: > 0 })
            .FirstOrDefault(one => chosen.IsReplacedBy(one.History));
        return later is null ? chosen.FindAsync(date, span, stop) : throw new InvalidDataException(
            $"The service went on in history {later.History.Number}, which has no point yet. To give up its writes, and go back "
            + $"to {HistoryContents.TextOf(chosen.To)}, run raft restore with --history {chosen.History.Number}.");
    }

    /// <summary>The marks say which history has replaced which. A date only has to lie within one.</summary>
    private HistoryContents Choose(List<HistoryContents> named, long date)
    {
        var begun = named.FindAll(one => one.HadBegun(date));
        var meant = begun.FindAll(one => one.Surrounds(date) || !named.Exists(other => one.IsReplacedBy(other.History)));
        if (meant is [{ History.WhyUnreadable: { } why }] && begun.FindLast(one => one.History.WhyUnreadable is null) is { } old)
            throw new InvalidDataException(
                $"{why} To restore the one that ends at {HistoryContents.TextOf(old.To)}, add --history {old.History.Number}.");
        if (meant is [var one]) return one;
        if (begun is []) return named[0];
        var choices = string.Join("; ", (meant is [] ? begun : meant).Select(Choice));
        throw new InvalidDataException(meant is []
            ? $"No history has {HistoryContents.TextOf(date)}. Choose a time that raft backups shows: history {choices}."
            : $"Several services have written to {address}, or a clock was wrong. Choose a history with raft restore --history; "
                + $"they began in this order: {choices}.");

        static string Choice(HistoryContents one) => (one.History.WhyUnreadable ?? one.Failure) is { } why
            ? $"{one.History.Number} can't be read ({why.TrimEnd('.')})"
            : $"{one.History.Number} ends at {HistoryContents.TextOf(one.To)}";
    }
}
