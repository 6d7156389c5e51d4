namespace Raft.Actors.Planning;

/// <summary>All that a plan depends on.</summary>
/// <param name="Processes">The processes.</param>
/// <param name="Groups">The groups.</param>
/// <param name="Tolerance">The difference between two processes that remains, as a fraction of a fair share.</param>
internal sealed record Layout(IReadOnlyList<PlannedProcess> Processes, IReadOnlyList<PlannedGroup> Groups, double Tolerance = 0);

/// <summary>A process, as far as a plan is concerned.</summary>
/// <param name="Node">The name of its nodes.</param>
internal sealed record PlannedProcess(string Node)
{
    /// <summary>Its zone; empty for none.</summary>
    public string Zone { get; init; } = "";

    /// <summary>Its machine; empty if that is unknown.</summary>
    public string Machine { get; init; } = "";

    /// <summary>Whether it does not answer.</summary>
    public bool IsSilent { get; init; }

    /// <summary>Whether it has been silent for so long that its replicas are rebuilt.</summary>
    public bool IsDead { get; init; }

    /// <summary>Whether it is to have no replicas.</summary>
    public bool IsDraining { get; init; }

    /// <summary>Whether it keeps its replicas, and gets no more.</summary>
    public bool IsFull { get; init; }

    /// <summary>The kinds of groups that its program can run; null for all.</summary>
    public IReadOnlyList<string>? Kinds { get; init; }

    /// <summary>Whether it runs and is going to stay.</summary>
    public bool Stays => !IsSilent && !IsDead && !IsDraining;
}

/// <summary>A group, as far as a plan is concerned.</summary>
/// <param name="Name">The group's name.</param>
/// <param name="Voters">Its voters, after the move that is under way.</param>
/// <param name="Replicas">How many it should have.</param>
internal sealed record PlannedGroup(string Name, IReadOnlyList<string> Voters, int Replicas)
{
    /// <summary>The kind of its state machine; null if every process can run it.</summary>
    public string? Kind { get; init; }

    /// <summary>What a replica costs; 1 for an empty group, and 0 for one that is not moved for balance.</summary>
    public double Weight { get; init; } = 1;

    /// <summary>Whether its voters can't change now: they are changing, or it has no leader.</summary>
    public bool IsFixed { get; init; }

    /// <summary>The voters that its leader can't count on.</summary>
    public IReadOnlyList<string> Absent { get; init; } = [];

    /// <summary>Those of them that have been absent for so long that they are rebuilt.</summary>
    public IReadOnlyList<string> Lost { get; init; } = [];

    /// <summary>The processes that have yet to delete a former journal of it.</summary>
    public IReadOnlyList<string> Excluded { get; init; } = [];
}
