using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Actors.Signing;

/// <summary>
/// Verifies a journal while it is replayed. The hash chain ties all entries to the last one, so two signatures are enough: that
/// of the snapshot, and the newest head. Each method returns the problem as a clause, or null.
/// </summary>
internal sealed partial class LogAuthenticator
{
    private const string NoSignatures = "it has no signatures: its node did not sign its log, or somebody removed them";

    /// <summary>The last entry that the newest snapshot replaces. The log that the snapshot keeps must lead to it.</summary>
    private LogPoint _snapshot;

    /// <summary>Checks that entries continue a chain.</summary>
    private static string? ProblemOf(IReadOnlyList<LogEntry> entries, Digest previous)
    {
        foreach (var entry in entries)
        {
            if (entry.Link is not { } link) return NoSignatures;
            if (link.Previous != previous) return $"the hash chain breaks before entry {entry.Index}";
            previous = link.Hash;
        }

        return null;
    }

    /// <summary>Checks that a signature is valid for a snapshot or a backup.</summary>
    public static string? ProblemOf(SignedHead? signed, LogPoint last, Digest state, INodeKeys keys) =>
        signed is not { Head: var head } ? NoSignatures
        : head.Claim != Claim.Snapshot || head.Last != last || head.State != state
            ? $"its snapshot is not the one that {head.Signer} signed for entry {head.Last.Index}"
        : ProblemOf(signed, keys);

    /// <summary>Checks a signature that was stored.</summary>
    public static string? ProblemOf(SignedHead signed, INodeKeys keys) => keys.Verify(signed) switch
    {
        SignatureCheck.Valid or SignatureCheck.Retired => null,
        SignatureCheck.UnknownIssuer =>
            $"the certificate of {signed.Head.Signer} belongs to another cluster, or its CA is missing from ca.pem",
        _ => $"the signature of {signed.Head.Signer} for entry {signed.Head.Last.Index} is forged",
    };

    /// <summary>The log has started again at a snapshot, or before it.</summary>
    public string? OnSnapshotReplayed(LogPoint last)
    {
        _snapshot = last;
        return ProblemOf(log.Start);
    }

    /// <summary>Checks entries before they are appended.</summary>
    public string? OnEntriesReplayed(IReadOnlyList<LogEntry> entries) =>
        ProblemOf(entries, log.Last.Hash) ?? entries.Select(e => ProblemOf(e.Point)).FirstOrDefault(p => p is not null);

    /// <summary>All events are replayed.</summary>
    public string? OnRecovered(StoredSnapshot? snapshot, ClusterId cluster)
    {
        // Whoever passes on a forged head is taken for its author.
        _heads.RemoveAll(signed => signed.Head.Claim != Claim.Appended || keys.Verify(signed) != SignatureCheck.Valid);
        if (snapshot is not null && ProblemOf(snapshot.Signature, snapshot.Last, snapshot.Parts.Digest, keys) is { } problem)
            return problem;
        return log.Last == _snapshot ? null
            : Newest is not { Head: var head } ? NoSignatures
            : head.Last != log.Last || head.Cluster != cluster || head.Group != group
                ? $"its log up to entry {log.LastIndex} is not the one that {head.Signer} signed in term {head.Term}"
            : ProblemOf(Newest, keys);
    }

    private string? ProblemOf(LogPoint entry) =>
        entry.Index == _snapshot.Index && entry != _snapshot ? $"its log and its snapshot differ at entry {entry.Index}" : null;
}
