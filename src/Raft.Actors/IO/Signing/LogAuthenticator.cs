using Raft.Actors.Log;
using Raft.Actors.Protocol;

namespace Raft.Actors.Signing;

/// <summary>
/// Signs the log of a node, and compares what others send with it (docs/design/security.md). It names a culprit only for what
/// that node has sent over its proven connection, or has signed. Pure.
/// </summary>
internal sealed partial class LogAuthenticator(NodeId self, GroupId group, INodeKeys keys, RaftLog log)
{
    /// <summary>The heads of so many terms are kept in memory.</summary>
    private const int MaxTerms = 4;
    private const int MaxFindings = 16;

    private readonly List<SignedHead> _heads = [];
    private readonly List<Tampering> _findings = [];

    /// <summary>Heartbeats repeat a head, and each signature costs tens of microseconds.</summary>
    private SignedHead? _signed;
    private SignedHead? _verified;
    private TimeSpan _shareAt;

    /// <summary>The head with which the newest entries came.</summary>
    public SignedHead? Newest { get; private set; }

    /// <summary>The first finding about each culprit, and the first of each kind without one.</summary>
    public IReadOnlyList<Tampering> Findings => _findings;

    /// <summary>Signs a statement of this node.</summary>
    public SignedHead Sign(Claim claim, ClusterId cluster, Term term, LogPoint last, Digest state = default)
    {
        var head = new Head(claim, cluster, group, self, term, last, state);
        return Newest?.Head == head ? Newest : _signed?.Head == head ? _signed : _signed = keys.Sign(head);
    }

    /// <summary>The log now ends at this head.</summary>
    public void Keep(SignedHead signed)
    {
        if (Newest?.Head.Term == signed.Head.Term && _heads.Count > 0) _heads.RemoveAt(_heads.Count - 1);
        if (_heads.Count == MaxTerms) _heads.RemoveAt(0);
        _heads.Add(Newest = signed);
    }

    /// <summary>Returns the heads to show to the other members; null if that was done within the interval.</summary>
    public HeadsSeen? Share(TimeSpan now, TimeSpan interval)
    {
        if (now < _shareAt || _heads.Count == 0) return null;
        _shareAt = now + interval;
        return new HeadsSeen(self, [.. _heads]);
    }

    /// <summary>Records a finding.</summary>
    /// <returns>Whether it is new.</returns>
    public bool Record(Tampering finding)
    {
        if (_findings.Count == MaxFindings
            || _findings.Any(known => known.Culprit == finding.Culprit && known.MayBeMistake == finding.MayBeMistake))
            return false;
        _findings.Add(finding);
        return true;
    }

    /// <summary>Checks an append before the follower uses anything in it.</summary>
    public Tampering? Check(AppendEntries append)
    {
        var entries = append.Entries;

        // A heartbeat for a follower that is far behind has no head: the leader does not have that entry in memory.
        if (append.Head is not { } signed) return entries.Count == 0 ? null : Unsigned(append.From);
        var last = entries.Count > 0
            ? entries[^1].Point
            : signed.Head.Last with { Index = append.PreviousIndex, Term = append.PreviousTerm };
        if (signed.Head != new Head(Claim.Appended, append.Cluster, group, append.From, append.Term, last)
            || entries is [{ Link: null }, ..])
            return new Tampering(append.From, $"{append.From} sent entry {last.Index} with another entry's signature.", signed);

        var previous = entries.Count > 0 ? entries[0].Link!.Previous : last.Hash;
        var found = Verify(signed, append.From) ?? Compare(signed, append.PreviousIndex, append.PreviousTerm, previous);
        for (var i = 0; found is null && i < entries.Count && entries[i].Index <= log.LastIndex; i++)
            found = Compare(signed, entries[i].Point);
        return found;
    }

    /// <summary>
    /// Checks a part of a snapshot. Any node may have signed it, also in the cluster that this one was recovered from.
    /// </summary>
    public Tampering? Check(InstallSnapshot part) =>
        part.Signature is not { } signed ? Unsigned(part.From)
        : !IsSnapshot(signed.Head, part.Last) ? ForgedSnapshot(part.From, signed)
        : Verify(signed, part.From) ?? Compare(signed, part.Last);

    /// <summary>Compares the heads of another member with this log. Only one that differs is worth verifying.</summary>
    public IEnumerable<Tampering> Check(HeadsSeen seen, ClusterId cluster)
    {
        foreach (var signed in seen.Heads.Take(MaxTerms))
        {
            if (signed.Head.Cluster == cluster && signed.Head.Group == group && Compare(signed, signed.Head.Last) is { } found)
                yield return Verify(signed, seen.From) ?? SecondHand(found, signed, seen.From);
        }
    }

    /// <summary>The finding about a snapshot that is not what its signature says.</summary>
    public static Tampering ForgedSnapshot(NodeId sender, SignedHead signed) =>
        new(sender, $"{sender} sent a snapshot that differs from the signed one of entry {signed.Head.Last.Index}.", signed);

    private static Tampering Unsigned(NodeId sender) =>
        Mistake($"{sender} sends its log without signatures. Either all nodes sign their logs, or none.");

    private static Tampering Mistake(string text, params SignedHead[] evidence) =>
        new(null, text, evidence) { MayBeMistake = true };

    /// <summary>Another node may have the former key of the signer.</summary>
    private Tampering SecondHand(Tampering found, SignedHead signed, NodeId from) => keys.Verify(signed) == SignatureCheck.Retired
        ? found with { Culprit = null, Text = $"{from} shows another log, signed with a retired key of {signed.Head.Signer}." }
        : found;

    private bool IsSnapshot(Head head, LogPoint last) => head.Claim == Claim.Snapshot && head.Group == group && head.Last == last;

    private Tampering? Verify(SignedHead signed, NodeId sender)
    {
        if (signed.Head == _verified?.Head && signed.Signature.Span.SequenceEqual(_verified.Signature.Span)
            && signed.Certificate.Span.SequenceEqual(_verified.Certificate.Span)) return null;
        switch (keys.Verify(signed))
        {
            case SignatureCheck.Valid or SignatureCheck.Retired:
                _verified = signed;
                return null;
            case SignatureCheck.UnknownIssuer:
                return Mistake($"{sender} sent a signature whose CA is not in the ca.pem of {self}.", signed);
            default:
                return new Tampering(sender, $"{sender} sent a forged signature for entry {signed.Head.Last.Index}.", signed);
        }
    }

    private Tampering? Compare(SignedHead signed, LogPoint entry) => Compare(signed, entry.Index, entry.Term, entry.Hash);

    /// <summary>
    /// Compares an entry that a head covers with this log. A leader never changes its log (Raft, Figure 3), and two logs with the
    /// same term at an index are equal up to there.
    /// </summary>
    private Tampering? Compare(SignedHead signed, LogIndex index, Term term, Digest hash)
    {
        var (head, own) = (signed.Head, log.HashAt(index));
        foreach (var kept in _heads)
        {
            var last = kept.Head.Last;
            if (kept.Head with { Last = head.Last } != head) continue;
            var promised = last.Index == index ? last.Hash
                : last.Index > index && log.HashAt(last.Index) == last.Hash ? own
                : null;
            if (promised is not null && promised != hash)
                return new Tampering(
                    head.Signer,
                    $"{head.Signer} signed two logs in term {head.Term} that differ at or before entry {index}.",
                    kept,
                    signed);
        }

        // Either signer may have got its entries from an earlier leader that lied.
        return own is null || own == hash || !log.Contains(index, term)
            ? null
            : new Tampering(
                null,
                $"The log of {self}, signed by {Newest?.Head.Signer ?? self}, differs at or before entry {index} from one that "
                + $"{head.Signer} signed. One of them, or an earlier leader, has lied.",
                [.. _heads.TakeLast(1), signed]);
    }
}
