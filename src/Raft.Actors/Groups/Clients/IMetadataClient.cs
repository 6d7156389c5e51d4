using Raft.Actors.Protocol;

namespace Raft.Actors.Clients;

/// <summary>A client that can send <see cref="Proposal.Metadata"/>.</summary>
internal interface IMetadataClient
{
    /// <summary>Proposes a command with a key.</summary>
    Task<Applied<ReadOnlyMemory<byte>>> ProposeAsync(
        ReadOnlyMemory<byte> command, IdempotencyKey key, Metadata metadata, CancellationToken cancellationToken);
}

/// <summary>What a command has beside its bytes.</summary>
/// <param name="Bytes">The content.</param>
/// <param name="IsRequired">If it does not fit into a message, the command is refused; otherwise it is left out.</param>
internal readonly record struct Metadata(ReadOnlyMemory<byte> Bytes, bool IsRequired);
