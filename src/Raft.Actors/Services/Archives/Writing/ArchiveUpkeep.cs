using Akka.Event;
using Raft.Actors.Archives.Layout;
using Raft.Actors.Archives.Reading;
using Raft.Actors.Serialization;

namespace Raft.Actors.Archives.Writing;

/// <summary>
/// Looks whether the objects of the newest points are still there, and deletes those that a stored header has given up. No later
/// header takes such an object back, so even a deposed leader deletes nothing that is needed.
/// </summary>
internal sealed class ArchiveUpkeep(IArchivedService service, Bucket bucket, ArchiveState state)
{
    /// <summary>So many segments stay after a generation, so that a deposed leader finds its next number taken.</summary>
    private const int Fence = 16;

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    /// <summary>Stores charge for each listing.</summary>
    private static readonly TimeSpan IdleInterval = TimeSpan.FromMinutes(10);

    /// <summary>Until an idle service has noticed another writer, a restore may take that for its successor.</summary>
    private static readonly TimeSpan RivalInterval = TimeSpan.FromSeconds(5);

    private TimeSpan _auditedAt;
    private TimeSpan _lookedAt;
    private ArchiveEnd? _lookedAfter;
    private (int History, long Oldest, long Newest, bool Former) _pruned;

    public async Task AuditAsync(CancellationToken stop)
    {
        if (state.End is not { } end || !end.Header.BaseSets().Any()) return;
        var isNew = state.Audit is not { } last || last.Of.History.Number != end.History.Number
            || last.Of.Header.Current?.Generation != end.Header.Current?.Generation;
        var interval = state.Audit is { Others: [], Of: var seen } && seen == end ? IdleInterval : Interval;
        if (!isNew && service.Now - _auditedAt < interval && !await HasNewsAsync(end, stop).ConfigureAwait(false)) return;

        var all = await StoredHistory.ListAsync(bucket, stop).ConfigureAwait(false);
        var found = all.Exists(one => one.Mark.Equals(end.History.Mark))
            ? await FindLostAsync(end, stop).ConfigureAwait(false)
            : new ArchiveAudit(end, ObjectNames.Mark(end.History.Number), Rival: null, Newest: 0);
        var rival = all.FindLast(one => one.Number > end.History.Number);
        if (rival is not null && state.Audit?.Rival?.Number != rival.Number)
            service.Log.Warning(
                "Another service has begun history {Other} at {Address}, so a restore must name history {Own}.",
                rival.Number, bucket.Address, end.History.Number);
        List<int> others = [];
        foreach (var one in all.Where(one => one.Number != end.History.Number))
        {
            // A later history may be about to get its first segment.
            var known = end.History.Succeeds(one) ? end.History.EndOf(one.Name) ?? long.MaxValue : 0;
            if (one.Number > end.History.Number || await one.LastSegmentAsync(stop).ConfigureAwait(false) > known)
                others.Add(one.Number);
        }

        (state.Audit, _auditedAt) = (found with { Rival = rival, Others = others }, service.Now);
    }

    public async Task PruneAsync(CancellationToken stop)
    {
        if (state.End is not var (history, header)) return;
        long[] kept = [.. header.Generations.Select(one => one.Number), .. header.BaseSets().Select(set => set.Generation)];
        if (kept is not [var oldest, ..] || _pruned == (history.Number, oldest, kept[^1], header.GivesUpFormer)) return;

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

        foreach (var former in history.Mark.Replaces.Where(one => one.IsOwnPast && header.GivesUpFormer))
            await DeleteAsync(former, stop).ConfigureAwait(false);
        _pruned = (history.Number, oldest, kept[^1], header.GivesUpFormer);
    }

    /// <summary>The mark goes last, so that a later attempt finds what is left.</summary>
    private async Task DeleteAsync(FormerHistory former, CancellationToken stop)
    {
        if (await StoredHistory.FindAsync(bucket, RaftCodec.FromProto(former.Name)!, stop).ConfigureAwait(false) is not { } old
            || await old.LastSegmentAsync(stop).ConfigureAwait(false) > former.LastSegment)
            return;
        var objects = bucket.ListAsync(ObjectNames.Bases(old.Number), stop).Select(one => one.Name)
            .Where(name => ObjectNames.GenerationOf(name) is not null)
            .Concat(old.SegmentsAsync(stop).Select(one => ObjectNames.Segment(old.Number, one.Number)));
        await foreach (var name in objects.ConfigureAwait(false)) await bucket.DeleteAsync(name, stop).ConfigureAwait(false);
        if (await objects.AnyAsync(stop).ConfigureAwait(false)) return;
        await bucket.DeleteAsync(ObjectNames.Mark(old.Number), stop).ConfigureAwait(false);
        service.Log.Info("History {History} at {Address} has expired, and was deleted.", old.Number, bucket.Address);
    }

    /// <summary>Looks cheaply for another writer, and for the loss of the whole history.</summary>
    private async Task<bool> HasNewsAsync(ArchiveEnd end, CancellationToken stop)
    {
        if (service.Now - _lookedAt < RivalInterval) return false;
        var newest = state.Audit?.Rival?.Number ?? end.History.Number;
        var isFound = await bucket.HasAsync(ObjectNames.Mark(newest + 1), stop).ConfigureAwait(false)
            || !await end.History.IsThereAsync(stop).ConfigureAwait(false);
        if (!isFound && end == _lookedAfter)
        {
            var next = ObjectNames.Segment(end.History.Number, end.Header.Number + 1);
            isFound = await bucket.HasAsync(next, stop).ConfigureAwait(false);
        }

        (_lookedAt, _lookedAfter) = (service.Now, end);
        return isFound;
    }

    private async Task<ArchiveAudit> FindLostAsync(ArchiveEnd end, CancellationToken stop)
    {
        var (history, header) = end;
        var (expected, first, newest) = (header.Number, header.BaseSets().Min(set => set.Generation), 0L);
        await foreach (var (number, length) in history.SegmentsAsync(stop).ConfigureAwait(false))
        {
            newest = Math.Max(newest, number);
            if (number < expected || expected < first) break;
            if (number == expected && length > 0) expected--;
        }

        var bases = await history.BasesAsync(stop).ConfigureAwait(false);
        var lost = expected >= first
            ? ObjectNames.Segment(history.Number, expected)
            : header.BaseSets().Select(set => set.FindLost(bases)).FirstOrDefault(name => name is not null);
        if (header.Current?.Inherits() == true
            && !(await ArchiveContents.ReadAsync(bucket, stop).ConfigureAwait(false)).HasOriginOf(history.Name))
            lost ??= $"{ObjectNames.Mark(history.Mark.Parent.History.Number)} or one of that history";

        // The first generation of a restored service needs no bases.
        var based = bases.Keys.Select(ObjectNames.GenerationOf).Append(history.Mark.Parent is null ? null : 1).ToHashSet();
        var baseless = header.Generations.LastOrDefault(one => !based.Contains(one.Number));
        return new ArchiveAudit(end, lost, Rival: null, newest) { LostGeneration = baseless?.Number ?? 0 };
    }
}
