using System.IO.Hashing;
using Akka.Event;
using Raft.Actors.Archives.Layout;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization;

namespace Raft.Actors.Archives.Writing;

/// <summary>A history, and the header of its newest segment, which must not be changed.</summary>
internal sealed record ArchiveEnd(StoredHistory History, SegmentHeader Header)
{
    private readonly Dictionary<string, long> _last = Header.Groups.ToDictionary(group => group.Id, group => group.Last.Index);

    public LogIndex LastOf(GroupId group) => new(_last.GetValueOrDefault(group.Value));
}

/// <summary>
/// Finds the history that a service may continue, or claims a new one. So no service writes into that of another.
/// </summary>
internal sealed class HistoryClaim(IArchivedService service, Bucket bucket, CutQueue cuts, ArchiveTags tags, bool isOfNodeProgram)
{
    /// <summary>The number of the history that it has opened last.</summary>
    private int _tested;

    /// <returns>Null if another process has just claimed the next number.</returns>
    public async Task<ArchiveEnd?> OpenAsync(CancellationToken stop)
    {
        var all = await StoredHistory.ListAsync(bucket, stop).ConfigureAwait(false);
        var cut = (await cuts.WaitAsync(TimeSpan.MinValue, stop).ConfigureAwait(false))[^1];
        var (isSuccessor, left, unused) = (cut.Groups[0].Leader.Term.Value >= Term.HistoryGap, 0, default(ArchiveEnd));
        StoredHistory? own = null;
        foreach (var history in Enumerable.Reverse(all).Where(one => one.Mark.FirstGroup is not null))
        {
            var (header, last) = history.WhyUnreadable is null
                ? await history.ReadEndAsync(stop).ConfigureAwait(false)
                : (new SegmentHeader(), 0);
            if (!IsOf(cut, header.Groups.Append(history.Mark.FirstGroup))) continue;
            (isSuccessor, own) = (isSuccessor || left == 0, own ?? history);
            if (history == own && history.WhyUnreadable is not null && history.Mark.KeyId.Length > 0 && bucket.KeyId.Length > 0)
                throw new IOException(
                    $"History {history.Number} at {bucket.Address} has another key than this node. Give it that key; or to "
                    + $"change the key, put the former one into {(isOfNodeProgram ? "RAFT_BACKUP_OLD_KEY" : "OldKey")}.");
            if (history.Mark.KeyId != bucket.KeyId) break;

            // A history without a segment may be one that a copy has just claimed.
            if (last == 0 && !Knows(history.Mark.Writers))
            {
                unused ??= new ArchiveEnd(history, header);
                continue;
            }

            var isOwn = await IsOwnAsync(header, cut, stop).ConfigureAwait(false);
            if (isOwn == true) return await ContinueAsync(history, header, last, stop).ConfigureAwait(false);

            // A history with writes that this service lacks must not look replaced.
            if (left == 0) (left, isSuccessor) = (history.Number, isOwn is null);
        }

        if (unused?.History.Number > left)
            return await ContinueAsync(unused.History, unused.Header, last: 0, stop).ConfigureAwait(false);
        if (left > 0)
            service.Log.Warning(
                "History {History} at {Address} does not end in this service's log, so a new one begins. Either a copy of the "
                + "disks was started, or all nodes have restarted after a gap. Give a copy another address.",
                left, bucket.Address);
        var others = all.Where(one => own is not null && one != own && !own.Succeeds(one)).Select(one => one.Number);
        var mark = new HistoryMark { IsSuccessor = isSuccessor, Others = { others } };
        var keep = isSuccessor ? await AddPastAsync(mark, all, own, stop).ConfigureAwait(false) : 0;
        return await ClaimAsync(all, cut, mark, stop).ConfigureAwait(false) is { } claimed
            ? new ArchiveEnd(claimed, new SegmentHeader { Keep = keep })
            : null;
    }

    /// <summary>Names the point from which the service was restored, and the histories that it replaces.</summary>
    /// <returns>The <see cref="SegmentHeader.Keep"/> of its last history; 0 if that is unknown.</returns>
    private async Task<long> AddPastAsync(HistoryMark mark, List<StoredHistory> all, StoredHistory? own, CancellationToken stop)
    {
        var origin = service.Process.Restored.GetValueOrDefault(service.First.Id)?.Origin;
        var parent = own is null ? all.Find(one => one.Name == origin?.History) : null;
        if (parent?.Mark.KeyId == bucket.KeyId) mark.Parent = RaftCodec.ToProto(origin);
        var last = (own ?? parent)?.Readable;
        var header = last is null ? new SegmentHeader() : (await last.ReadEndAsync(stop).ConfigureAwait(false)).Header;

        // An earlier restore of the same past may have been given up.
        static IEnumerable<HistoryName?> LineOf(StoredHistory? one) => one is null ? []
            : one.Mark.Replaces.Where(old => old.IsOwnPast).Select(old => RaftCodec.FromProto(old.Name)).Append(one.Name);
        foreach (var one in all.Where(one => !mark.Others.Contains(one.Number)))
        {
            // A former leader of this very service may add a last segment.
            var isRunning = one.Number == own?.Number && Knows(header.Writers);
            mark.Replaces.Add(new FormerHistory
            {
                Name = RaftCodec.ToProto(one.Name),
                LastSegment = isRunning ? long.MaxValue : await one.LastSegmentAsync(stop).ConfigureAwait(false),
                IsOwnPast = LineOf(one).Intersect(LineOf(own ?? parent)).Any(),
            });
        }

        return header.Keep;
    }

    private async Task<StoredHistory?> ClaimAsync(
        List<StoredHistory> all, ServiceCut cut, HistoryMark mark, CancellationToken stop)
    {
        if (bucket.KeyId.Length == 0) await RequireNoKeyElsewhereAsync(all, stop).ConfigureAwait(false);
        (mark.KeyId, mark.FirstGroup) = (bucket.KeyId, cut.Groups[0].Identity());
        mark.Number = Math.Max(all.LastOrDefault()?.Number ?? 0, _tested) + 1;
        mark.Began = service.UtcNow.ToUnixTimeMilliseconds();
        mark.IsOfNodeProgram = isOfNodeProgram;
        mark.Writers.Add(tags.Writers);

        // Somebody may have deleted a mark and left its objects.
        var claimed = new StoredHistory(bucket, mark);
        while (await claimed.SegmentsAsync(stop).AnyAsync(stop).ConfigureAwait(false)) mark.Number++;
        var isTaken = (await StoredHistory.ListAsync(bucket, stop).ConfigureAwait(false)).Count > all.Count;
        if (isTaken || !await claimed.TryMarkAsync(stop).ConfigureAwait(false)) return null;
        service.Log.Info("The backups of this service are history {History} at {Address}.", mark.Number, bucket.Address);
        if (mark.Number > 1 && (!mark.IsSuccessor || all.Count == 0))
            service.Log.Warning("{Address} has backups of another service, or has lost those of this one.", bucket.Address);
        await TestAsync(claimed, stop).ConfigureAwait(false);
        return claimed;
    }

    /// <summary>A node whose key was forgotten must not write in plain text what the others would encrypt.</summary>
    private async Task RequireNoKeyElsewhereAsync(List<StoredHistory> all, CancellationToken stop)
    {
        if (all.Exists(one => one.Mark.KeyId.Length > 0))
            throw new IOException(
                $"{bucket.Address} has encrypted backups, and {service.Self} has no key. Set it, or another address.");
        var answers = await service.First.PollAsync(new GetCommitPosition(), _ => false, stop).ConfigureAwait(false);
        if (answers.Find(one => one.HasBackupKey) is { } other)
            throw new IOException($"{other.NodeId} has a backup key, and {service.Self} has none. Give all nodes the same one.");
    }

    private static bool IsOf(ServiceCut cut, IEnumerable<ArchivedGroup> archived) =>
        PairsOf(cut, archived).Any(pair => pair.Then.Voters.Intersect(pair.Now.Identity().Voters).Any());

    private static IEnumerable<(GroupCut Now, ArchivedGroup Then)> PairsOf(ServiceCut cut, IEnumerable<ArchivedGroup> archived) =>
        cut.Groups.Join(archived, now => (now.Id, now.Leader.Cluster.Value), then => (then.Id, then.Cluster), ValueTuple.Create);

    private bool Knows(IEnumerable<long> some) => some.Intersect(tags.All).Any();

    /// <summary>
    /// A copy of the service's disks has the same journals, and can have the same terms and indexes. So the logs must have the
    /// last archived entries, or a running process must know the header's writer.
    /// </summary>
    /// <returns>Null if nothing proves or refutes it.</returns>
    private async Task<bool?> IsOwnAsync(SegmentHeader header, ServiceCut cut, CancellationToken stop)
    {
        bool IsBehind() => PairsOf(cut, header.Groups).Any(pair => pair.Now.Last.Index.Value < pair.Then.Last.Index);
        if (IsBehind()) cut = (await cuts.WaitAsync(service.Now, stop).ConfigureAwait(false))[^1];
        if (IsBehind()) return false;

        var hash = (long)XxHash3.HashToUInt64(ArchiveFrames.Of(header).Span) | long.MinValue;
        var (proofs, hasAll) = (header.Writers.Append(hash), true);
        foreach (var (now, then) in PairsOf(cut, header.Groups))
        {
            var own = await now.ReadAsync(then.Last.Index, then.Last.Index, stop).ConfigureAwait(false);
            if (own.Previous is { } entry && !RaftCodec.ToProto(entry).Equals(then.Last)) return false;
            hasAll &= own.Previous is not null;
            var tail = Knows(proofs) ? [] : await now.ReadTailAsync(then.Last.Index, stop).ConfigureAwait(false);
            if (tail.Zip(then.Tail).Any(pair => pair.First != pair.Second)) return false;
        }

        if (Knows(proofs)) return true;
        if (hasAll) tags.Add([hash]);
        var answers = await service.First.PollAsync(new GetCommitPosition { Tags = tags.All }, _ => hasAll, stop)
            .ConfigureAwait(false);
        tags.Add(answers.SelectMany(one => one.Tags));
        return hasAll || Knows(proofs) ? true : null;
    }

    private async Task<ArchiveEnd> ContinueAsync(StoredHistory history, SegmentHeader header, long last, CancellationToken stop)
    {
        // The log proves nothing about a base that is ahead of it, and no point has used such a base yet.
        foreach (var set in Knows(header.Writers) ? [] : header.BaseSets())
        {
            var ahead = set.Bases.Where(one => header.Groups.Any(log => log.Id == one.Group && log.Last.Index < one.Index));
            foreach (var one in ahead.ToArray()) set.Bases.Remove(one);
        }

        await TestAsync(history, stop).ConfigureAwait(false);
        if (header.Number < last) (header.Number, header.Current, header.Next) = (last, null, null);
        return new ArchiveEnd(history, header);
    }

    /// <summary>Some servers that speak the protocol of S3 ignore the condition of a write.</summary>
    private async Task TestAsync(StoredHistory history, CancellationToken stop)
    {
        if (_tested == history.Number) return;
        if (await history.TryMarkAsync(stop).ConfigureAwait(false))
            throw new IOException(
                $"{bucket.Address} replaces an object that it should only create, so two leaders could damage the backups. Use "
                + "storage with conditional writes.");
        var name = ObjectNames.Mark(history.Number);
        await bucket.Plain.ReadAsync(name, stored => ArchiveFrames.ReadAsync(stored, HistoryMark.Parser), stop)
            .ConfigureAwait(false);
        _tested = history.Number;
    }
}
