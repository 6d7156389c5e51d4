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
                all.Add(new HistoryContents(history) { Failure = e.Message });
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

        var begun = named.FindAll(one => one.History.Mark.Began <= date || one.From <= date);
        bool IsReplaced(HistoryContents one) => one.Failure is null
            && begun.Exists(other => other.History.Succeeds(one.History) && other.History.Mark.Began >= one.To);
        var meant = begun.FindAll(one => !IsReplaced(one));
        if (meant is [{ History.WhyUnreadable: { } why }] && begun.FindLast(one => one.History.WhyUnreadable is null) is { } old)
            throw new InvalidDataException(
                $"{why} To restore the one that ends at {HistoryContents.TextOf(old.To)}, add --history {old.History.Number}.");
        return meant.Count <= 1 ? meant.FirstOrDefault(named[0]).FindAsync(date, span, stop) : throw new InvalidDataException(
            $"Several services have written to {address}. Choose one with raft restore --history: "
            + string.Join("; ", meant.Select(Choice)) + ".");

        static string Choice(HistoryContents one) => (one.History.WhyUnreadable ?? one.Failure) is { } why
            ? $"{one.History.Number} can't be read ({why.TrimEnd('.')})"
            : $"{one.History.Number} ends at {HistoryContents.TextOf(one.To)}";
    }
}
