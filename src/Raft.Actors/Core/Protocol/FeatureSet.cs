namespace Raft.Actors.Protocol;

/// <summary>What a replica can apply beyond changes of the members. A leader uses a feature once all members have it.</summary>
/// <param name="Flags">The features that have no version.</param>
/// <param name="Version">The newest version of commands, or format of decisions, of its state machine; 0 for none.</param>
internal readonly record struct FeatureSet(Features Flags, int Version)
{
    public bool Has(Features features) => (Flags & features) == features;

    public FeatureSet Intersect(FeatureSet other) => new(Flags & other.Flags, Math.Min(Version, other.Version));
}

[Flags]
internal enum Features
{
    None = 0,

    /// <summary>Decisions in place of commands. Only a leader of release 0.5 asks for it, and for the next.</summary>
    Decisions = 1,

    /// <summary>The entries that move actors to another group.</summary>
    Moves = 2,

    /// <summary>The entry <see cref="EntryKind.KeyLifetime"/>.</summary>
    KeyLifetime = 4,
}
