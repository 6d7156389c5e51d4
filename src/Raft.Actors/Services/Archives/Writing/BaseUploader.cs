using Raft.Actors.Archives.Layout;
using Raft.Actors.Backups;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;

namespace Raft.Actors.Archives.Writing;

/// <summary>
/// Streams the snapshots that a set of bases lacks to the store, and reads them back. They need not fit together, because the
/// archived log leads from each to a common point. So no handler, effect or election stands in their way.
/// </summary>
/// <param name="service">The groups.</param>
/// <param name="state">Gets the bases.</param>
/// <param name="setOf">Chooses the set. Each has its own uploader, so that a new group does not wait for a large one.</param>
internal sealed class BaseUploader(IArchivedService service, ArchiveState state, Func<SegmentHeader, BaseSet?> setOf)
{
    private const int FailingAfter = 3;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private int _attempts;

    public bool IsBusy { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    public async Task StepAsync(CancellationToken stop)
    {
        while (state is { End: { } end, Cuts.Newest: { } cut } && setOf(end.Header) is { } set
            && end.Header.LackedBy(set).FirstOrDefault(one => state.FindBase(end, set, one) is null) is { } group
            && cut.Groups.FirstOrDefault(one => one.Id == group.Id) is { } source)
        {
            try
            {
                (IsBusy, var key) = (true, (end.History.Number, set.Generation, group.Id));
                var backup = await OpenAsync(source, group, stop).ConfigureAwait(false);
                state.Bases[key] = await UploadAsync(end.History.Bucket, backup, key, stop).ConfigureAwait(false);
                _attempts = 0;
                if (state.Failing == set.Generation) state.Failing = 0;
            }
            catch (Exception) when (!IsWanted((end.History.Number, set.Generation, group.Id)))
            {
                // Another leader was faster, or a gap has made it useless.
            }
            catch (Exception) when (_attempts >= FailingAfter)
            {
                state.Failing = set.Generation;
                throw;
            }
            finally
            {
                IsBusy = false;
            }
        }

        foreach (var key in state.Bases.Keys.Where(key => !IsWanted(key))) state.Bases.TryRemove(key, out _);
    }

    private bool IsWanted((int History, long Generation, string Group) key) => state.End is var (history, header)
        && history.Number == key.History
        && header.BaseSets().Any(set => set.Generation == key.Generation
            && (set.Bases.All(one => one.Group != key.Group) || header.LackedBy(set).Any(group => group.Id == key.Group)));

    /// <summary>This process's replica needs no network. After a failure, the voters take turns.</summary>
    private async Task<RaftBackup> OpenAsync(GroupCut source, ArchivedGroup log, CancellationToken stop)
    {
        NodeId[] voters = [.. source.Leader.Voters.Select(voter => voter.Node).OrderBy(voter => voter != service.Self)];
        var (group, node, cluster) = (source.Group, voters[_attempts++ % voters.Length], new ClusterId(log.Cluster));
        var position = await group.AskAsync<CommitPosition>(node, new GetCommitPosition(), Timeout, stop).ConfigureAwait(false);
        if (position.HasDiverged) throw new SnapshotRefusedException($"The state of {node} differs from that of the majority.");

        // A snapshot that outlasts the question is found by a later attempt.
        var newest = await group.TryAskAsync<SnapshotBytes>(node, new ReadSnapshot(LogIndex.Zero, 0), stop).ConfigureAwait(false);
        if (!(newest?.Last.Index.Value >= log.BaseFrom))
            await group.AskAsync<SnapshotTaken>(node, new TakeSnapshot { Cluster = cluster }, Timeout, stop)
                .ConfigureAwait(false);
        var backup = await RaftBackup.OpenAsync(ReadAsync, stop).ConfigureAwait(false);
        return backup.Cluster == cluster && backup.Index.Value >= log.BaseFrom
            ? backup
            : throw new SnapshotRefusedException($"{node} is behind in group {group.Id}.");

        Task<SnapshotBytes> ReadAsync(ReadSnapshot read, CancellationToken cancelled) =>
            group.AskAsync<SnapshotBytes>(node, read with { Cluster = cluster }, Timeout, cancelled);
    }

    private async Task<ArchivedBase> UploadAsync(
        Bucket bucket, RaftBackup backup, (int History, long Generation, string Group) key, CancellationToken stop)
    {
        var name = ObjectNames.Base(key.History, key.Generation, key.Group, service.NewTag());
        var stored = new ArchivedBase { Group = key.Group, Name = name, Index = backup.Index.Value };
        (stored.Length, stored.HeaderHash) = (bucket.StoredLength(backup.Length), backup.HeaderHash);
        var parts = backup.ReadPartsAsync(stop).Select(part => IsWanted(key) ? part : throw new OperationCanceledException());
        try
        {
            await bucket.CreateAsync(name, parts, backup.Length, stop).ConfigureAwait(false);
            await bucket.ReadAsync(name, VerifyAsync, stop).ConfigureAwait(false);
            return stored;
        }
        catch (Exception) when (!stop.IsCancellationRequested)
        {
            // No header names it, and repeated attempts must not fill the store.
            await bucket.DeleteAsync(name, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        async Task<Digest> VerifyAsync(Stream content)
        {
            var header = await stored.ReadHeaderAsync(content, stop).ConfigureAwait(false);
            return (await RaftBackup.ReadBytesAsync(content, header, _ => Task.CompletedTask, stop).ConfigureAwait(false)).State;
        }
    }
}
