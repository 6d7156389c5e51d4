using System.ComponentModel;
using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization;
using Raft.Actors.Signing;

namespace Raft.Actors.AspNetCore.Answers;

/// <summary>Proves to whoever has the CA that nodes call an entry committed. The signatures cover all of its fields.</summary>
internal sealed record Receipt(
    string ClusterId,
    string GroupId,
    long Index,
    [property: Description("The entry and the hash before it: the message `Entries` of raft.proto, in Base64.")] byte[] Entry,
    IReadOnlyList<ReceiptSignature> Signatures)
{
    public static Receipt Of(LogEntry entry, IReadOnlyList<SignedHead> signatures) => new(
        signatures[0].Head.Cluster.Value,
        signatures[0].Head.Group.Value,
        entry.Index.Value,
        EntriesCodec.Encode([entry]).ToByteArray(),
        [.. signatures.Select(s => new ReceiptSignature(s.Head.Signer.Value, s.Certificate.ToArray(), s.Signature.ToArray()))]);

    /// <summary>Returns the entry if all signatures are valid.</summary>
    /// <exception cref="InvalidDataException">The receipt proves nothing.</exception>
    public LogEntry Verify(INodeKeys keys)
    {
        if (Decode() is not [{ Link: not null } entry] || entry.Index.Value != Index) throw Fails($"it lacks entry {Index}");
        if (Signatures.Count == 0 || Signatures.Contains(null) || Signatures.DistinctBy(s => s.NodeId).Count() < Signatures.Count)
            throw Fails("it needs signatures, each from a different node");
        foreach (var (node, certificate, signature) in Signatures)
        {
            var head = new Head(Claim.Committed, new(ClusterId), new(GroupId), new(node), entry.Term, entry.Point);
            if (LogAuthenticator.ProblemOf(new SignedHead(head, certificate, signature), keys) is { } problem)
                throw Fails(problem);
        }

        return entry;
    }

    private static InvalidDataException Fails(string problem) => new($"The receipt fails verification: {problem}.");

    private IReadOnlyList<LogEntry> Decode()
    {
        try
        {
            return EntriesCodec.Decode(ByteString.CopyFrom(Entry));
        }
        catch (Exception e) when (e is FormatException or InvalidProtocolBufferException)
        {
            return [];
        }
    }
}

/// <summary>The signature of one node, with its certificate.</summary>
internal sealed record ReceiptSignature(string NodeId, byte[] Certificate, byte[] Signature);
