namespace Raft.Simulation.Attacks;

/// <summary>What an adversary does with one member of a signed log.</summary>
internal enum Attack
{
    /// <summary>A leader changes an entry after it has signed it.</summary>
    ForgedEntry,

    /// <summary>A leader sends entries with a signature that nobody could hold against it.</summary>
    ForgedSignature,

    /// <summary>A leader sends entries with a genuine signature of earlier ones.</summary>
    Replay,

    /// <summary>A leader gives one follower another log, which has a valid chain and valid signatures.</summary>
    Equivocation,

    /// <summary>A leader changes a snapshot after it was signed.</summary>
    ForgedSnapshot,

    /// <summary>A follower makes up a head in the name of its leader.</summary>
    Slander,

    /// <summary>Somebody changes one entry on a disk.</summary>
    RewrittenEntry,

    /// <summary>Somebody changes an entry on a disk, and the hashes of all later ones.</summary>
    RewrittenLog,

    /// <summary>Somebody does that, and signs the result with the key of this node.</summary>
    ResignedLog,

    /// <summary>Somebody changes a snapshot on a disk.</summary>
    RewrittenSnapshot,
}
