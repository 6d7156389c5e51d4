using System.Buffers;
using Raft.Actors.Clients;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Catalog;

/// <summary>The catalogue's messages and its snapshot are JSON, whose readers ignore what a newer version adds.</summary>
internal static class CatalogCodec
{
    public static JsonRaftCodec Json { get; } = new(CatalogJson.Default);

    /// <summary>Sends typed commands and queries to the catalogue.</summary>
    public static RaftClient<CatalogCommand, CatalogResult, CatalogQuery, CatalogPage> Typed(IRaftClient client) =>
        new(client, Json);

    /// <summary>Reads the entries that the catalogue published.</summary>
    public static CatalogPage Read(ReadOnlyMemory<byte> change) => Json.Read<CatalogPage>(new ReadOnlySequence<byte>(change));
}
