using Raft.Actors.Applying;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.SignedLogs;
using Raft.Actors.State;

namespace Raft.Actors.Snapshots;

/// <summary>
/// Gives the archive a node's committed entries, and keeps its news for the node's status (docs/design/archive.md).
/// </summary>
internal sealed class ArchiveRequests(
    NodeContext node, IRaftState state, StateMachineLink machine, LogReader reader, SignedLog? signed)
{
    private readonly UnarchivedEntries? _entries = node.Settings.Attached.Archiving?.Budget is { } budget ? new(budget) : null;
    private (TimeSpan At, DateTimeOffset? Oldest) _restorable = (node.Now, null);
    private BackupStatus? _news;
    private LogIndex _archived;
    private SignedHead? _receipt;

    /// <inheritdoc cref="NodeStatus.Backup"/>
    public BackupStatus? Status => state.Cluster.IsDrill() ? null : node.Settings.Attached switch
    {
        // While the backups fail, each node would repeat the reason.
        { Archiving: { } process } when process.FirstGroup == node.Settings.Group =>
            StatusOf(process.Address, _news?.Problem is null ? process.Warning : null),
        { FormerBackups: { } former } when former.FirstGroup == node.Settings.Group => StatusOf(former.Address, former.Warning),
        _ => null,
    };

    /// <summary>Whether the archive needs entries that only the log still has.</summary>
    public bool LagsBehind =>
        _archived > LogIndex.Zero && _archived >= state.Log.Start.Index && _entries?.HasAllAfter(_archived) == false;

    private TimeSpan Age => TimeSpan.FromSeconds((long)(node.Now - _restorable.At).TotalSeconds);

    public void OnCommitted(IReadOnlyList<LogEntry> entries)
    {
        if (_entries is null || state.Cluster.IsDrill()) return;
        _entries.Add(state.Log.PointAt(entries[0].Index.Previous()), entries);
    }

    public void OnStopping() => _entries?.RemoveTo(new LogIndex(long.MaxValue));

    public void OnGetPosition(GetCommitPosition get)
    {
        _entries?.RemoveTo(_archived = LogIndex.Max(_archived, get.Archived));
        _news = get.Status ?? _news;
        if (get.History is not null) node.Settings.Attached.Archiving?.News = get;
        if (get.Status is { Oldest: { } oldest, Age: var age }) _restorable = (node.Now - age, oldest);
        var position = new CommitPosition(node.Id, state.Cluster, state.Term, Last: null)
        {
            IsArchived = _entries is not null,
            HasBackupKey = node.Settings.Attached.Archiving?.HasKey == true,
            AwaitsFormat = _entries is not null && machine.AwaitsFormat,
            HasEntries = state.Log.LastIndex > LogIndex.Zero,
            AwaitsReadmission = state.Members.AwaitsReadmission,
            HasDiverged = machine.HasDiverged,
            RestorableAge = _restorable.Oldest is null ? null : node.Now - _restorable.At,
            Tags = node.Settings.Attached.Archiving?.Tags.Add(get.Tags) ?? [],
        };

        // A new leader knows the commit index only when it has committed an entry of its term (Raft §8).
        var isCertain = state.Role == RaftRole.Leader && state.Log.TermAt(state.CommitIndex) == state.Term;
        node.Answer(isCertain ? OfLeader(position, state.Log.PointAt(state.CommitIndex)) : position);
    }

    public void OnRead(ReadCommitted read)
    {
        var (after, log, requester) = (read.After, state.Log, node.Sender);
        if (after < LogIndex.Zero || after > read.To || read.To > state.CommitIndex)
        {
            node.Answer(new SnapshotRefused($"{node.Id} has not committed entry {read.To}."));
            return;
        }

        var count = (int)Math.Min(read.To - after, node.Settings.MaxAppendEntries);
        if (after >= log.InMemoryAfter.Index) Answer(log.PointAt(after), log.Range(after.Next(), after + count));
        else if (_entries?.After(after, count) is { } kept) Answer(kept.Previous, kept.Entries);
        else if (after < log.Start.Index) Answer(previous: null, []);
        else if (after == log.Start.Index) ReadAfter(log.Start);
        else reader.Read(after, OnFound);

        void OnFound(IReadOnlyList<LogEntry> found)
        {
            if (found is [var only] && log.Start.Index <= after) ReadAfter(only.Point);
            else Answer(found is [var first, _, ..] ? first.Point : null, [.. found.Skip(1).Take(count)]);
        }

        void ReadAfter(LogPoint previous) =>
            reader.Read(after.Next(), found => Answer(found.Count > 0 ? previous : null, [.. found.Take(count)]));

        void Answer(LogPoint? previous, IReadOnlyList<LogEntry> entries) =>
            requester.Tell(new CommittedEntries(previous, reader.Fitting(entries)), node.Parent);
    }

    private BackupStatus StatusOf(string address, string? warning) =>
        new(address, Age, _restorable.Oldest, _news?.Problem) { Warning = warning ?? _news?.Warning };

    private CommitPosition OfLeader(CommitPosition position, LogPoint last) => position with
    {
        Last = last,
        Voters = [.. state.Members.Current.Voters.Select(voter => new Incarnation(voter.Node, voter.Journal))],
        Outgoing = [.. state.Members.Current.Outgoing.Select(voter => new Incarnation(voter.Node, voter.Journal))],
        Receipt = _receipt?.Head.Last == last ? _receipt : _receipt = signed?.ReceiptOf(last),
        ApplyBuild = machine.ApplyBuild,
    };
}
