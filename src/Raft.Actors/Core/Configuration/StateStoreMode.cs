namespace Raft.Actors.Configuration;

/// <summary>Where a replica keeps a large state (docs/design/state-store.md).</summary>
public enum StateStoreMode
{
    /// <summary><see cref="Durable"/> beside a SQLite journal whose log is not signed; otherwise <see cref="Cache"/>.</summary>
    Auto = 0,

    /// <summary>
    /// In a state store in the journal's folder, which must last as long as the journal. A start only opens the store.
    /// </summary>
    Durable = 1,

    /// <summary>In the journal's snapshots. What does not fit into memory is in a state store that each start rebuilds.</summary>
    Cache = 2,

    /// <summary>In memory and in the journal's snapshots.</summary>
    Off = 3,
}
