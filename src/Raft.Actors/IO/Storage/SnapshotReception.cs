using Raft.Actors.Events;
using Raft.Actors.Protocol;

namespace Raft.Actors.Storage;

/// <summary>
/// The leader's snapshot while its parts arrive and go to the journal (Raft §7, Figure 13). It outlives the leader: another one
/// that has the same snapshot continues where the last one stopped. Pure.
/// </summary>
/// <param name="first">The first part that arrived.</param>
/// <param name="lastSequenceNr">Sequence number of the journal's newest event.</param>
/// <param name="began">When it began; null if nothing measures.</param>
internal sealed class SnapshotReception(InstallSnapshot first, long lastSequenceNr, TimeSpan? began)
{
    /// <summary>The last entry that the snapshot replaces.</summary>
    public LogPoint Last { get; } = first.Last;

    /// <summary>The hash of the whole snapshot; null if the leader's version sends none, or it has yet to come.</summary>
    public UInt128? Hash { get; private set; } = first.Hash;

    /// <summary>The signature of the snapshot; null in a log that is not signed.</summary>
    public SignedHead? Signature { get; } = first.Signature;

    /// <summary>The leader that sent the first part. In a signed log it sends all, and so answers for them.</summary>
    public NodeId Sender { get; } = first.From;

    /// <summary>The incarnations of the members according to the replaced log.</summary>
    public IReadOnlyList<Incarnation> Incarnations { get; } = first.Incarnations;

    /// <summary>The members according to the replaced log; null if they are those with which the cluster was formed.</summary>
    public ClusterConfiguration? Members { get; } = first.Members;

    /// <summary>
    /// The last event before its first part. Once the snapshot is complete, the journal no longer needs the events up to it.
    /// </summary>
    public long ReplacedTo { get; } = lastSequenceNr;

    /// <summary>When it began; null if nothing measures.</summary>
    public TimeSpan? Began { get; } = began;

    /// <summary>The id of the state store into which the parts go; 0 if they go to the journal.</summary>
    public long Store { get; init; }

    /// <summary>The first byte that is missing.</summary>
    public long Wanted { get; private set; }

    /// <summary>Whether all bytes were passed on.</summary>
    public bool IsWhole => Wanted == first.Length;

    /// <summary>Whether a part is of the same snapshot, whoever sent it.</summary>
    public bool IsOf(InstallSnapshot part) => part.Last == Last && part.Length == first.Length && part.Hash == first.Hash
        && ((first.Hash is not null && Signature is null) || (part.From == first.From && part.Term == first.Term));

    /// <summary>Takes the next part. A duplicate or early part has no effect.</summary>
    /// <returns>The event to write; null if there is none.</returns>
    public SnapshotPartSaved? Take(InstallSnapshot part)
    {
        if (part.Offset != Wanted || part.Data.IsEmpty) return null;
        Wanted += part.Data.Length;
        Hash ??= part.LateHash;
        return new SnapshotPartSaved(Last.Index, part.Offset, part.Data);
    }
}
