using System.IO.Hashing;
using System.Text;
using Google.Protobuf;

namespace Raft.ReplicatedActors.Protocol;

/// <summary>Names the record of a handler.</summary>
internal static class RecordIds
{
    /// <param name="identity">What all runs of the command have in common.</param>
    /// <param name="actor">The key of its actor.</param>
    public static ByteString Of(string identity, string actor) => Hash($"{identity} {actor}");

    /// <summary>Returns the identity of an awaited command, from the id of its first attempt.</summary>
    public static string IdentityOf(ByteString id) => new Guid(id.Span, bigEndian: true).ToString();

    public static ByteString Hash(string text) => UnsafeByteOperations.UnsafeWrap(XxHash128.Hash(Encoding.UTF8.GetBytes(text)));
}
