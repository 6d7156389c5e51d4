namespace Raft.Mutants.Catalogues;

/// <summary>An entry of the catalogue. tests/faults/mutants/README.md explains its fields.</summary>
internal sealed record Mutant(int Number, string Name)
{
    public IReadOnlyList<Edit> Edits { get; init; } = [];

    public IReadOnlyList<Addition> Additions { get; init; } = [];

    /// <summary>The checks of the simulation of which one must catch the mutant; none if a test must.</summary>
    public IReadOnlyList<string> Checks { get; init; } = [];

    /// <summary>The options of <c>raft simulate</c>.</summary>
    public string Options { get; init; } = "";

    public long? Seed { get; init; }

    /// <summary>Whether that is a seed of the targeted search.</summary>
    public bool IsTargeted { get; init; }

    /// <summary>The test that must fail, as <c>Class.Method</c>.</summary>
    public string? Test { get; init; }
}

/// <summary>Replaces text in the body of a member, which is named <c>Type.Member</c>.</summary>
internal sealed record Edit(string Member, string Old, string New);

/// <summary>A member that a mutant's edits need. It is there whichever mutant is active.</summary>
internal sealed record Addition(string Type, string Declaration);
