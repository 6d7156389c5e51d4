namespace Raft.Architecture.Tests.Folders;

/// <summary>Which folder of Raft.Simulation may use which. Files beside the folders run simulations and may use all.</summary>
internal static class SimulationArrows
{
    public static readonly Arrows Table = Arrows.Of("src/Raft.Simulation",
    [
        ("Engine", []),
        ("Traces", []),
        ("Histories", []),
        ("Network", ["Engine", "Traces"]),
        ("Disks", ["Engine"]),
        ("Faults", ["Engine"]),
        ("Workloads", ["Histories"]),
        ("Checks", ["Workloads"]),
        ("Clusters", ["Engine", "Traces", "Network", "Disks", "Faults", "Workloads", "Checks"]),
        ("Scenarios", ["Engine", "Traces", "Network", "Disks", "Workloads", "Checks", "Clusters"]),
        ("Attacks", ["Engine", "Network", "Disks", "Workloads", "Checks", "Clusters"]),
        ("Catalog", ["Engine", "Network", "Disks", "Faults", "Workloads", "Checks", "Clusters"]),
        ("Leasing", ["Engine", "Network", "Histories", "Workloads", "Checks", "Clusters"]),
        ("Placing", ["Engine", "Network", "Disks", "Faults", "Workloads", "Checks", "Clusters", "Catalog"]),
        ("Handlers", ["Engine", "Network", "Workloads", "Checks", "Clusters"]),
        ("Testing", ["Engine", "Network", "Workloads", "Checks", "Clusters", "Scenarios", "Handlers"]),
        ("News", ["Engine", "Workloads", "Clusters"]),
        ("Banking", ["Engine", "Network", "Faults", "Workloads", "Checks", "Clusters", "Handlers", "News"]),
        ("Moving", ["Engine", "Network", "Workloads", "Checks", "Clusters", "Handlers", "Banking", "News"]),
        ("Backups", ["Engine", "Network", "Workloads", "Checks", "Clusters", "Handlers", "News"]),
        ("Archiving", ["Engine", "Network", "Workloads", "Clusters", "Handlers", "Moving", "Backups"]),
        ("Connecting", ["Engine", "Network", "Clusters"]),
        ("Counting", ["Engine", "Network", "Workloads", "Checks", "Clusters", "Handlers"]),
        ("Shelving", ["Engine", "Workloads", "Checks", "Clusters", "Handlers", "Moving", "Backups"]),
        ("Transacting", ["Engine", "Workloads", "Clusters", "Handlers"]),
        ("Travelling", ["Engine", "Network", "Workloads", "Clusters", "Handlers", "Moving", "Backups"]),
        ("Publishing", ["Engine", "Network", "Workloads", "Clusters", "Handlers", "Moving", "Backups"]),
        ("Everything", ["Engine", "Workloads", "Banking", "Checks", "Clusters", "Handlers", "Moving", "Backups"]),
        (Arrows.Root,
        [
            "Engine", "Traces", "Faults", "Workloads", "Checks", "Clusters", "Attacks", "Catalog", "Handlers", "Banking",
            "Backups", "Moving", "Placing", "Leasing", "Connecting", "Counting", "Everything", "Scenarios", "Testing", "News",
            "Shelving", "Archiving", "Transacting", "Travelling", "Publishing",
        ]),
    ]) with
    {
        // The workloads of raft simulate.
        Areas = ["BuiltIn"],
    };

    /// <summary>The folders of the checks: a subject sees what all checks share, and no other subject.</summary>
    public static readonly Arrows Checks = Arrows.Of("src/Raft.Simulation/Checks",
    [
        (Arrows.Root, []),
        .. Subjects.Select(subject => (subject, (string[])[Arrows.Root])),
    ]);

    private static IEnumerable<string> Subjects =>
    [
        "Applying", "Bootstrap", "Clients", "Commitment", "Durability", "Effects", "Elections", "Leadership", "Limits",
        "Liveness",
        "LostJournals", "Membership", "PreVotes", "Reads", "Replication", "Sessions", "Snapshots",
    ];
}
