namespace Raft.Actors.Configuration;

// The settings of the state store.
public sealed partial class RaftSettings
{
    /// <summary>Where the node keeps a large state.</summary>
    [Choice<StateStoreMode>("raft.state-store")]
    public StateStoreMode StateStore { get; private init; }

    /// <summary>Size of the state in bytes from which on a durable state store takes it over from the journal.</summary>
    [Bytes("raft.state-store-after-bytes")]
    public int StateStoreAfterBytes { get; private init; }

    /// <summary>
    /// Memory in bytes that all state stores of the process share; 0 for a quarter of what the process may use.
    /// </summary>
    [ManyBytes("raft.state-cache-bytes")]
    public long StateCacheBytes { get; private init; }

    /// <summary>Whether the quota of a durable state store follows the disk, and not <see cref="MaxStateBytes"/>.</summary>
    internal bool IsQuotaAutomatic { get; }
}
