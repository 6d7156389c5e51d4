namespace Raft.Actors.Clients;

/// <summary>A client whose process may have a replica of the group.</summary>
internal interface IReplicaClient
{
    /// <summary>
    /// Asks a linearizable query that any replica can answer: that of this process while it keeps up, and otherwise the leader.
    /// </summary>
    Task<Answered<ReadOnlyMemory<byte>>> QueryNearbyAsync(ReadOnlyMemory<byte> query, CancellationToken cancellationToken);
}
