using Raft.Actors.Protocol;

namespace Raft.Actors.Clients;

/// <summary>A client that can send <see cref="Proposal.Metadata"/>.</summary>
internal interface IMetadataClient
{
    /// <summary>Proposes a command with a key. Metadata that does not fit into a message beside it is left out.</summary>
    Task<Applied<ReadOnlyMemory<byte>>> ProposeAsync(
        ReadOnlyMemory<byte> command, IdempotencyKey key, ReadOnlyMemory<byte> metadata, CancellationToken cancellationToken);
}
