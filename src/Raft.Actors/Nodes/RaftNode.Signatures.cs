using Akka.Actor;
using Akka.Event;
using Raft.Actors.Protocol;
using Raft.Actors.Signing;
using Raft.Actors.Storage;

namespace Raft.Actors.Nodes;

/// <summary>
/// The node's part in a signed log (docs/design/security.md). It detects a member that lies, and raises an alarm; it does not
/// tolerate one. A node without keys has no <see cref="LogWitness"/>.
/// </summary>
internal sealed partial class RaftNode
{
    /// <summary>The tampering that this node has found.</summary>
    public IReadOnlyList<Tampering> Findings => _witness?.Findings ?? [];

    /// <summary>Appends entries that this node has made.</summary>
    /// <returns>Whether they change the members.</returns>
    private bool AppendOwn(IReadOnlyList<LogEntry> entries)
    {
        if (_witness is null) return AppendToLog(entries, head: null);
        var chained = new EntryBatch(ChainLink.Chain(entries, _log.Last.Hash));
        return AppendToLog(chained, HeadOf(chained, _log.LastIndex));
    }

    /// <summary>A leader signs where each append ends, also for entries that it has inherited.</summary>
    private SignedHead? HeadOf(IReadOnlyList<LogEntry> entries, LogIndex previous) =>
        _witness is null || (entries.Count == 0 && previous < _log.InMemoryAfter.Index)
            ? null
            : _witness.Sign(Claim.Appended, Cluster, _term, entries.Count > 0 ? entries[^1].Point : _log.PointAt(previous));

    /// <summary>Signs that the last of these entries is committed, if it is.</summary>
    private SignedHead? ReceiptOf(IReadOnlyList<LogEntry> entries) => entries is [.., var last] && last.Index <= _commitIndex
        ? _witness?.Sign(Claim.Committed, Cluster, last.Term, last.Point)
        : null;

    private StoredSnapshot Signed(StoredSnapshot snapshot) => snapshot with
    {
        Signature = _witness?.Sign(Claim.Snapshot, Cluster, snapshot.Last.Term, snapshot.Last, snapshot.Parts.Digest),
    };

    private bool IsGenuine(AppendEntries append)
    {
        if (_witness is null)
            return IsUnsigned(append.From, append.Head is not null || append.Entries is [{ Link: not null }, ..]);
        ShareHeads();
        return Passes(_witness.Check(append));
    }

    private bool IsGenuine(InstallSnapshot part) =>
        _witness is null ? IsUnsigned(part.From, part.Signature is not null) : Passes(_witness.Check(part));

    private bool IsGenuine(StoredSnapshot received, NodeId sender) => received.Signature is not { } signed
        || signed.Head.State == received.Parts.Digest
        || Passes(LogWitness.ForgedSnapshot(sender, signed));

    private bool IsUnsigned(NodeId leader, bool isSigned)
    {
        if (isSigned) WarnOnce($"{Id} can't follow {leader}, which signs its log. Start {Id} with RAFT_SIGN_LOG=1.");
        return !isSigned;
    }

    private void ShareHeads()
    {
        if (_witness?.Share(Now, _settings.ElectionTimeoutMax) is not { } seen) return;
        foreach (var member in _members.Current.All.Where(member => member.Node != Id)) _peers[member.Node].Tell(seen);
    }

    private void OnHeadsSeen(HeadsSeen seen)
    {
        if (!_members.Current.Contains(seen.From)) return;
        foreach (var finding in _witness?.Check(seen, Cluster) ?? []) Passes(finding);
    }

    /// <summary>Raises the alarm if a check has found something.</summary>
    private bool Passes(Tampering? finding)
    {
        if (finding is not null && _witness!.Record(finding))
            Log.Error("{Node} found tampering: {Finding} Evidence: {Evidence}",
                Id, finding.Text, string.Join("; ", finding.Evidence).ReplaceLineEndings(" "));
        return finding is null;
    }

    /// <summary>Halts a node whose journal is not what was signed.</summary>
    private void RequireGenuine(string? problem)
    {
        if (problem is not null)
            throw new NodeHaltedException(
                $"the journal of {Id} fails verification: {problem}. Nothing was changed. Keep its files, and see "
                + "docs/signed-log.md.");
    }

    /// <summary>Without keys, a node would continue a signed log with entries that nobody can verify.</summary>
    private void RequireKeys(bool isSigned)
    {
        if (isSigned && _witness is null && !_settings.OnlyReports)
            throw new NodeHaltedException("its journal is signed. Set RAFT_SIGN_LOG=1 and RAFT_CERTS; nothing was changed.");
    }

    /// <summary>The node applies, sends and signs entries from its journal only if they have the known hashes.</summary>
    private Action<IReadOnlyList<LogEntry>> Verifying(Func<LogIndex, Digest?> hashAt, Action<IReadOnlyList<LogEntry>> use) =>
        _witness is null ? use : entries =>
        {
            if (entries.FirstOrDefault(entry => entry.Point.Hash != hashAt(entry.Index)) is { } changed)
                RequireGenuine($"entry {changed.Index} is not the one that was signed");
            use(entries);
        };

    private void ReadEntries(LogIndex from, Action<IReadOnlyList<LogEntry>> use) =>
        _journal.ReadEntries(from, _log.TermAt, Verifying(_log.HashAt, use));

    /// <summary>A node that only verifies its journal says what it has found there, and writes nothing.</summary>
    private void OnlyReport(object message)
    {
        if (message is not GetStatus) return;
        var newest = _log.Last == (_replay.Snapshot?.Last ?? LogPoint.Zero) ? null : _witness?.Newest;
        var signers = new[] { _replay.Snapshot?.Signature, newest }.OfType<SignedHead>().Select(s => s.Head);
        Sender.Tell(_members.IsFormed
            ? Status() with { Verified = [.. signers] }
            : new NodeDown(Id, "its journal belongs to no cluster yet, so nothing in it is signed.", IsHalted: true));
    }
}
