using System.IO.Hashing;
using System.Text;
using Raft.Actors.Protocol;

namespace Raft.Simulation.Clusters;

/// <summary>
/// The key of a node. Real signatures are random, so a run with them could not be repeated. These are hashes with the name of the
/// key's owner, and the adversary uses only the key of its own node.
/// </summary>
internal sealed class SimulatedKeys(NodeId owner) : INodeKeys
{
    public bool CanSign => true;

    public SignedHead Sign(Head head) => new(head, Certificate: default, SignatureOf(owner, head));

    public SignatureCheck Verify(SignedHead signed) =>
        signed.Signature.Span.SequenceEqual(SignatureOf(signed.Head.Signer, signed.Head))
            ? SignatureCheck.Valid
            : SignatureCheck.Forged;

    private static byte[] SignatureOf(NodeId key, Head head) =>
        XxHash128.Hash([.. Encoding.UTF8.GetBytes(key.Value), .. head.ToBytes()]);
}
