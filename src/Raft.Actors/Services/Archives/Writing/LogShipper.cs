using Akka.Event;
using Raft.Actors.Archives.Layout;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization;

namespace Raft.Actors.Archives.Writing;

/// <summary>
/// Appends the committed entries and the cuts to the service's history. A segment's number can be taken only once, so of two
/// leaders one fails, and goes on from what the other has written.
/// </summary>
internal sealed class LogShipper(IArchivedService service, Bucket bucket, RaftBackupOptions options, ArchiveState state)
{
    /// <summary>Stores charge for each request, so a segment collects about three cuts.</summary>
    private static readonly TimeSpan Linger = TimeSpan.FromSeconds(2.5);

    /// <summary>The points of an idle service show that its backups still run.</summary>
    private static readonly TimeSpan IdleInterval = TimeSpan.FromHours(1);

    private readonly HistoryClaim _claim = new(service, bucket, state.Cuts, state.Tags, options.IsOfNodeProgram);
    private SegmentDraft? _draft;
    private ArchiveAudit? _loss;
    private ArchiveAudit? _audit;
    private TimeSpan _seen = TimeSpan.MinValue;
    private TimeSpan _savedAt = service.Now - Linger;

    private SegmentDraft Draft => _draft!;

    private bool NeedsLost => _loss?.Of.History.Number == state.End!.History.Number
        && Draft.Header.BaseSets().Any(set => set.Generation <= _loss.Of.Header.Number);

    /// <summary>Waits for the next cut, and uploads what is due.</summary>
    public async Task StepAsync(CancellationToken stop)
    {
        if (state.Audit is { } audit && audit != _audit) OnAudit(_audit = audit);
        if (_draft is null && !await ResumeAsync(stop).ConfigureAwait(false)) return;
        var cuts = await state.Cuts.WaitAsync(_seen, stop).ConfigureAwait(false);
        var newest = cuts[^1];
        _seen = newest.Began;
        Draft.Cuts.Clear();
        if (Draft.IsBlank && state.End!.History.Mark.Parent is { } parent)
            Draft.BeginAtParent(newest, group => StartOf(group, RaftCodec.FromProto(parent)));
        if (state.UnchangedAt is { } unchanged && newest.Date < unchanged) Draft.KeepUnchangedUntil(unchanged);
        if (WhyBroken(newest) is { } why) BeginAfterGap(newest, why);
        Draft.TakeGroupsOf(newest);
        Draft.LeaveOut(service.LeftOut);
        Draft.AddBases((set, group) => state.FindBase(state.End!, set, group));
        foreach (var cut in cuts)
        {
            if (Draft.Accepts(cut) && !await AddAsync(cut, newest, stop).ConfigureAwait(false)) return;
        }

        Draft.Renew(olderThan: service.UtcNow - options.Every);
        var isDue = Draft.HasChanges
            ? state.IsHurried || _seen - _savedAt >= Linger
            : Draft.IsIdleFor(state.IsHurried ? SegmentHeaders.MaxUnknown : IdleInterval);
        if (isDue || Draft.IsAwaited || SeemsReplaced())
            await SaveAsync(stop).ConfigureAwait(false);
        else if (Draft is { Header: { IsBehind: false, Current: not null }, Cuts: [.., var idle] })
            state.Cuts.RemoveBefore(state.Restorable = idle);
    }

    private void OnAudit(ArchiveAudit audit)
    {
        if (audit.Lost is not null) (_loss, _draft) = (audit, null);

        // An idle service tries no write that would show it another writer.
        if (audit.Newest > state.End!.Header.Number) _draft = null;
    }

    private async Task<bool> ResumeAsync(CancellationToken stop)
    {
        if (await _claim.OpenAsync(stop).ConfigureAwait(false) is not { } end) return false;

        // The number of a segment that was deleted is not used again, because another leader may know what it had.
        var header = end.Header;
        if (state.End is { } former && former.History.Mark.Equals(end.History.Mark) && former.Header.Number > header.Number)
            (header.Number, header.Current, header.Next) = (former.Header.Number, null, null);
        if (!end.History.Mark.Equals(state.End?.History.Mark))
        {
            (state.Restorable, state.Failing, state.Audit, _loss) = (null, 0, null, null);
            state.Bases.Clear();
            if (state.End is not null)
                service.Log.Warning("Backups have moved to history {History} at {Address}.", end.History.Number, bucket.Address);
        }

        (state.End, _draft, _seen) = (end, new SegmentDraft(header), TimeSpan.MinValue);
        return true;
    }

    /// <returns>Null unless this process has restored the group from that point.</returns>
    private LogPoint? StartOf(GroupCut group, RestoreOrigin? parent) =>
        service.Process.Restored.GetValueOrDefault(group.Group.Id) is { } restored
        && (restored.Origin, restored.Cluster) == (parent, group.Leader.Cluster)
            ? restored.Start
            : null;

    private string? WhyBroken(ServiceCut cut)
    {
        var clusters = Draft.Header.Groups.ToDictionary(group => group.Id, group => group.Cluster);
        var recovered = cut.Groups
            .FirstOrDefault(one => clusters.TryGetValue(one.Id, out var id) && id != one.Leader.Cluster.Value);
        return NeedsLost ? $"the object {_loss!.Lost} is missing or has changed"
            : recovered is not null ? $"group {recovered.Id} was recovered"
            : Draft.Header.Current is not null && Draft.IsFarAheadOf(cut) ? "the clock is far behind its newest point"
            : Draft.HasWaitedTooLong && Draft.Header.BaseSets().Any(set => set.Generation == state.Failing)
                ? "its bases keep failing"
            : Draft.Header.BaseSets().Any() ? null
            : "its last object is missing or damaged";
    }

    /// <summary>A restore takes a history for replaced until that has a segment which its successor has not seen.</summary>
    private bool SeemsReplaced() => state is { Audit.Rival: { } rival, End: var (history, header) }
        && rival.EndOf(history.Name) is < long.MaxValue and var seen && header.Number <= seen;

    private void BeginAfterGap(ServiceCut cut, string why)
    {
        if (Draft.Header.Number > 1)
            service.Log.Warning("The archive at {Address} has a gap, because {Reason}. New bases follow.", bucket.Address, why);
        if (NeedsLost && Draft.Header.Current is not null) Draft.Header.Generations[^1].IsDamaged = true;
        Draft.BeginAfterGap(cut);
    }

    /// <returns>False if the step ends here.</returns>
    private async Task<bool> AddAsync(ServiceCut cut, ServiceCut newest, CancellationToken stop)
    {
        var ends = cut.Groups.Join(newest.Groups, one => one.Id, now => now.Id, (one, now) => (one.Last, now));
        foreach (var (last, source) in ends)
        {
            while (Draft[source.Id].Last.Index is var after && after < last.Index.Value)
            {
                if (Draft.IsFull && !await SaveAsync(stop).ConfigureAwait(false)) return false;
                var read = await source.ReadAsync(after, last.Index.Value, stop).ConfigureAwait(false);
                if (read.Previous is null) return await SkipAsync(source.Id, stop).ConfigureAwait(false);
                Draft.Add(source.Id, read.Entries);
            }
        }

        Draft.Cuts.Add(cut);
        return true;
    }

    private async Task<bool> SkipAsync(string group, CancellationToken stop)
    {
        // This also shows whether another leader has archived the entries, after which the nodes may drop them.
        if (!await SaveAsync(stop).ConfigureAwait(false)) return false;
        BeginAfterGap(state.Cuts.Newest!, $"group {group} has dropped entries before they were uploaded");
        await SaveAsync(stop).ConfigureAwait(false);
        return false;
    }

    /// <summary>Adds what shows the next writer whether the history is its own.</summary>
    private async Task AddProofAsync(SegmentDraft draft, CancellationToken stop)
    {
        draft.Header.Writers.Clear();
        draft.Header.Writers.Add(state.Tags.Writers);
        var bare = draft.Header.Groups.Where(log => log.Tail.Count == 0 && draft.Begun.Contains(log.Id));
        foreach (var (log, source) in bare.Join(state.Cuts.Newest!.Groups, log => log.Id, now => now.Id, ValueTuple.Create))
            log.Tail.Add(await source.ReadTailAsync(log.Last.Index, stop).ConfigureAwait(false));
    }

    /// <returns>False if another leader was first. Then, as after a failure, the next step reads the history again.</returns>
    private async Task<bool> SaveAsync(CancellationToken stop)
    {
        (var draft, var history, _draft) = (Draft, state.End!.History, null);
        var (restorable, header) = (draft.Seal(state.UnchangedAt), draft.Header);
        header.Keep = (long?)options.NamedKeep?.TotalMilliseconds ?? header.Keep;
        await AddProofAsync(draft, stop).ConfigureAwait(false);
        if (state.Audit is { Lost: null, Of: { Header.Current: { } intact } of } && of.History.Mark.Equals(history.Mark)
            && intact.Generation == header.Current?.Generation)
            draft.Expire(options.KeepOf(header), service.UtcNow, hasParent: history.Mark.Parent is not null);
        if (!await history.IsThereAsync(stop).ConfigureAwait(false)) return false;
        if (!await history.TryAppendAsync(header, draft.Body, stop).ConfigureAwait(false)) return false;

        if (header.Current is not null && header.Generations[^1].FirstSegment == header.Number)
            service.Log.Info(
                header.Current.Inherits()
                    ? "The backups at {Address} build on the restored point until they have bases."
                    : "New bases at {Address} were read back, and can be restored.",
                bucket.Address);
        (state.End, _draft, _savedAt) = (new ArchiveEnd(history, header), new SegmentDraft(header), _seen);
        if (restorable is not null) state.Cuts.RemoveBefore(state.Restorable = restorable);
        return true;
    }
}
