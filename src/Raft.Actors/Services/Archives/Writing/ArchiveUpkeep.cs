using Akka.Event;
using Raft.Actors.Archives.Layout;

namespace Raft.Actors.Archives.Writing;

/// <summary>
/// Looks whether the objects of the newest points are still there, and deletes those that a stored header has given up. No later
/// header takes such an object back, so even a deposed leader deletes nothing that is needed.
/// </summary>
internal sealed class ArchiveUpkeep(IArchivedService service, ArchiveState state)
{
    /// <summary>So many segments stay after a generation, so that a deposed leader finds its next number taken.</summary>
    private const int Fence = 16;

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    /// <summary>Until an idle service has noticed another writer, a restore may take that for its successor.</summary>
    private static readonly TimeSpan RivalInterval = TimeSpan.FromSeconds(5);

    private TimeSpan _auditedAt;
    private TimeSpan _lookedAt;
    private ArchiveEnd? _lookedAfter;
    private (int History, long Oldest, long Newest) _pruned;

    public async Task AuditAsync(CancellationToken stop)
    {
        if (state.End is not { } end || !end.Header.BaseSets().Any()) return;
        var isNew = state.Audit is not { } last || last.Of.History.Number != end.History.Number
            || last.Of.Header.Current?.Generation != end.Header.Current?.Generation;
        if (!isNew && service.Now - _auditedAt < Interval && !await HasNewsAsync(end, stop).ConfigureAwait(false)) return;

        var all = await StoredHistory.ListAsync(end.History.Bucket, stop).ConfigureAwait(false);
        var lost = all.Exists(one => one.Mark.Equals(end.History.Mark))
            ? await FindLostAsync(end, stop).ConfigureAwait(false)
            : ObjectNames.Mark(end.History.Number);
        var rival = all.FindLast(one => one.Number > end.History.Number)?.Mark;
        if (rival is not null && state.Audit?.Rival?.Number != rival.Number)
            service.Log.Warning(
                "Another service has begun history {Other} at {Address}, so a restore must name history {Own}.",
                rival.Number, end.History.Bucket.Address, end.History.Number);
        var (newest, _) = await end.History.SegmentsAsync(stop).FirstOrDefaultAsync(stop).ConfigureAwait(false);
        (state.Audit, _auditedAt) = (new ArchiveAudit(end, lost, rival, newest), service.Now);
    }

    public async Task PruneAsync(CancellationToken stop)
    {
        if (state.End is not var (history, header)) return;
        long[] kept = [.. header.Generations.Select(one => one.Number), .. header.BaseSets().Select(set => set.Generation)];
        if (kept is not [var oldest, ..] || _pruned == (history.Number, oldest, kept[^1])) return;

        var bases = await history.BasesAsync(stop).ConfigureAwait(false);
        if (!await history.IsThereAsync(stop).ConfigureAwait(false)) return;
        foreach (var name in bases.Keys)
        {
            if (ObjectNames.GenerationOf(name) is { } generation && generation < kept[^1] && !kept.Contains(generation))
                await history.Bucket.DeleteAsync(name, stop).ConfigureAwait(false);
        }

        bool IsInGap(long number) => number < header.BaseSets().FirstOrDefault()?.Generation
            && !header.Generations.Any(one => one.Number <= number && number <= one.LastSegment + Fence);
        await foreach (var (number, _) in history.SegmentsAsync(stop).ConfigureAwait(false))
        {
            if (number < oldest || IsInGap(number))
                await history.Bucket.DeleteAsync(ObjectNames.Segment(history.Number, number), stop).ConfigureAwait(false);
        }

        _pruned = (history.Number, oldest, kept[^1]);
    }

    /// <summary>Looks cheaply for another writer, and for the loss of the whole history.</summary>
    private async Task<bool> HasNewsAsync(ArchiveEnd end, CancellationToken stop)
    {
        if (service.Now - _lookedAt < RivalInterval) return false;
        var newest = state.Audit?.Rival?.Number ?? end.History.Number;
        var marks = await end.History.Bucket.ListAsync(ObjectNames.Marks, stop).Select(mark => ObjectNames.HistoryOf(mark.Name))
            .ToListAsync(stop).ConfigureAwait(false);
        var isFound = marks.Max() > newest || !await end.History.IsThereAsync(stop).ConfigureAwait(false);
        if (!isFound && end == _lookedAfter)
        {
            var next = ObjectNames.Segment(end.History.Number, end.Header.Number + 1);
            isFound = await end.History.Bucket.HasAsync(next, stop).ConfigureAwait(false);
        }

        (_lookedAt, _lookedAfter) = (service.Now, end);
        return isFound;
    }

    private static async Task<string?> FindLostAsync(ArchiveEnd end, CancellationToken stop)
    {
        var (history, header) = end;
        var (expected, first) = (header.Number, header.BaseSets().Min(set => set.Generation));
        await foreach (var (number, length) in history.SegmentsAsync(stop).ConfigureAwait(false))
        {
            if (number < expected || expected < first) break;
            if (number == expected && length > 0) expected--;
        }

        var bases = await history.BasesAsync(stop).ConfigureAwait(false);
        return expected >= first
            ? ObjectNames.Segment(history.Number, expected)
            : header.BaseSets().Select(set => set.FindLost(bases)).FirstOrDefault(name => name is not null);
    }
}
