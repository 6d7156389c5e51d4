using Raft.Faults.Cluster;

namespace Raft.Faults.Faults;

/// <summary>A fault: what happens to the cluster, from the first injection until the last effect is removed.</summary>
/// <param name="Name">Its name on the command line and in the table.</param>
/// <param name="Elections">
/// The leader changes that it justifies. All others are needless; if it justifies none, so is every new term.
/// </param>
/// <param name="StrikeAsync">Injects the fault and ends it.</param>
internal sealed record Fault(string Name, int Elections, Func<Scene, Task> StrikeAsync)
{
    /// <summary>Returns why the fault can't be injected here; null if it can.</summary>
    public Func<string?> WhyNot { get; init; } = () => null;

    /// <summary>Whether the nodes have a <see cref="PowerDisk"/> of their own.</summary>
    public bool NeedsPowerDisk { get; init; }

    /// <summary>Whether the state is in state stores from the first write on.</summary>
    public bool NeedsStores { get; init; }

    /// <summary>Whether the nodes have <c>raft.lease-reads = all</c>.</summary>
    public bool NeedsReadLeases { get; init; }

    /// <summary>Whether it strikes the lighthouse.</summary>
    public bool NeedsLighthouse { get; init; }

    /// <summary>Whether acknowledged writes must be lost, which shows that a similar fault would find a loss.</summary>
    public bool MustLose { get; init; }

    /// <summary>Whether it takes so long that it runs only on request.</summary>
    public bool IsLong { get; init; }

    /// <summary>The number of nodes that bootstrap the cluster.</summary>
    public int Members { get; init; } = 5;

    /// <summary>The number of clients that write each key once.</summary>
    public int Writers { get; init; } = 3;

    /// <summary>How long the clients write and read before the fault.</summary>
    public TimeSpan Steady { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Whether the table compares the latency of writes before and during the fault.</summary>
    public bool IsTimed { get; init; }

    /// <summary>Starts the nodes that the fault needs in addition to the members, before the clients begin.</summary>
    public Func<FaultCluster, CancellationToken, Task> PrepareAsync { get; init; } = (_, _) => Task.CompletedTask;

    /// <summary>How soon every node must serve after the fault has ended.</summary>
    public TimeSpan ServesWithin { get; init; } = TimeSpan.FromSeconds(30);
}
