using Google.Protobuf;

namespace Raft.ReplicatedActors.Protocol;

/// <summary>The key of an actor: its kind and its name.</summary>
internal static class ActorKey
{
    private const char Separator = '/';

    public static string Of(string kind, string name) => $"{kind}{Separator}{name}";

    public static (string Kind, string Name) Parse(string key) =>
        key.IndexOf(Separator, StringComparison.Ordinal) is var at ? (key[..at], key[(at + 1)..]) : default;

    /// <summary>An id of an effect, as in messages and snapshots.</summary>
    public static ByteString Bytes(Guid id) => ByteString.CopyFrom(id.ToByteArray(bigEndian: true));
}
