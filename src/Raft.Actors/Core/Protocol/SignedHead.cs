using System.Globalization;
using System.Text;

namespace Raft.Actors.Protocol;

/// <summary>What a node says about a log that ends with an entry.</summary>
internal enum Claim
{
    /// <summary>The log of the signer had it while the signer led the term.</summary>
    Appended = 1,

    /// <summary>It is committed.</summary>
    Committed = 2,

    /// <summary>The snapshot has the state after it.</summary>
    Snapshot = 3,
}

/// <summary>A statement about the log up to an entry (docs/design/security.md).</summary>
/// <param name="Claim">What the signer says.</param>
/// <param name="Cluster">Its cluster.</param>
/// <param name="Group">Its group.</param>
/// <param name="Signer">The node that says it.</param>
/// <param name="Term">The term that the signer leads, for <see cref="Claim.Appended"/>; otherwise that of the entry.</param>
/// <param name="Last">The entry, with its hash.</param>
/// <param name="State">The hash of a snapshot's bytes; otherwise none.</param>
internal sealed record Head(
    Claim Claim, ClusterId Cluster, GroupId Group, NodeId Signer, Term Term, LogPoint Last, Digest State = default)
{
    /// <summary>The bytes that are signed. They must never change. No name of a signer's has a space.</summary>
    public byte[] ToBytes() => Encoding.UTF8.GetBytes(ToString());

    /// <summary>The statement as one line.</summary>
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"raft.akka/1 {(int)Claim} {Cluster} {Group} {Signer} {Term.Value} {Last.Index.Value} {Last.Term.Value} "
        + $"{Last.Time.Ticks / TimeSpan.TicksPerMillisecond} {Last.Hash} {State}");
}

/// <summary>A statement with the proof of who made it.</summary>
/// <param name="Head">The statement.</param>
/// <param name="Certificate">The signer's certificate, so that the CA alone verifies the signature, even years later.</param>
/// <param name="Signature">The signature.</param>
internal sealed record SignedHead(Head Head, ReadOnlyMemory<byte> Certificate, ReadOnlyMemory<byte> Signature)
{
    /// <summary>All that a third party needs to verify it.</summary>
    public override string ToString() =>
        $"'{Head}', signature {Convert.ToBase64String(Signature.Span)}, certificate {Convert.ToBase64String(Certificate.Span)}";
}

/// <summary>
/// The newest heads that leaders gave a node. Members show them to each other, because a leader can give each follower a log
/// without contradictions. It is no RPC: it changes no term, and wakes no group.
/// </summary>
/// <param name="From">The node.</param>
/// <param name="Heads">One head for each of its last terms.</param>
internal sealed record HeadsSeen(NodeId From, IReadOnlyList<SignedHead> Heads);
