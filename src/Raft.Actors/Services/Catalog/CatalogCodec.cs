using System.Buffers;
using Raft.Actors.Clients;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Catalog;

/// <summary>The catalogue's messages and its snapshot are JSON, whose readers ignore what a newer version adds.</summary>
internal static class CatalogCodec
{
    public static JsonRaftCodec Json { get; } = new(CatalogJson.Default);

    /// <summary>The same, without the comparison that a state machine and its client make for JSON.</summary>
    public static IRaftCodec Lenient { get; } = new Unchecked();

    /// <summary>Sends typed commands and queries to the catalogue.</summary>
    public static RaftClient<CatalogCommand, CatalogResult, CatalogQuery, CatalogPage> Typed(IRaftClient client) =>
        new(client, Lenient);

    /// <summary>Reads the entries that the catalogue published.</summary>
    public static CatalogPage Read(ReadOnlyMemory<byte> change) => Json.Read<CatalogPage>(new ReadOnlySequence<byte>(change));

    private sealed class Unchecked : IRaftCodec
    {
        public void Write<T>(IBufferWriter<byte> bytes, T value) => Json.Write(bytes, value);

        T IRaftCodec.Read<T>(ReadOnlySequence<byte> bytes) => Json.Read<T>(bytes);
    }
}
