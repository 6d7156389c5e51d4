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

    /// <summary>Returns the same settings with the quota of a state on a disk of this size, if no other is set.</summary>
    internal RaftSettings WithQuotaFor(long diskBytes)
    {
        // While it is replaced, a state is there three times: in the old store, in the journal, and in the new store.
        const int Copies = 3;
        var copy = (RaftSettings)MemberwiseClone();
        if (_isQuotaAutomatic) copy.MaxStateBytes = Math.Max(MaxStateBytes, diskBytes / Copies);
        return copy;
    }
}
