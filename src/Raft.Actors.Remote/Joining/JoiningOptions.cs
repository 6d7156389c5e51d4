using Raft.Actors.Remote.Addresses;

namespace Raft.Actors.Remote.Joining;

/// <summary>What a process knows about other processes before it joins.</summary>
internal sealed record JoiningOptions
{
    /// <summary>The seed nodes as configured. The first one may form the Akka cluster if none replies.</summary>
    public required IReadOnlyList<HostPort> Seeds { get; init; }

    /// <summary>The processes of a service, which take the place of seed nodes; null for a process that has those.</summary>
    public DiscoveredProcesses? Discovered { get; init; }

    /// <summary>
    /// Addresses that members advertise exactly like this, possibly with names, which are therefore not resolved. Any other name
    /// stands for all of its addresses. A process must never be contacted under two names: Akka.Remote would take the second
    /// connection for a successor of the first, and stop reading the first.
    /// </summary>
    public IReadOnlyCollection<HostPort> Advertised { get; init; } = [];

    /// <summary>
    /// Addresses of processes that this process knew before a restart. They are contacted after the seed nodes.
    /// </summary>
    public Func<IReadOnlyList<HostPort>> Known { get; init; } = () => [];

    /// <summary>Learns what the names resolve to, after each look-up; null if the process stores no addresses.</summary>
    public KnownNames? Names { get; init; }

    /// <summary>
    /// Returns the id of the Raft cluster of this process's node; null if it has no node, or a node without a cluster. A process
    /// does not join before it knows this, because it must not join processes of another cluster.
    /// </summary>
    public Func<Task<string?>> RaftCluster { get; init; } = () => Task.FromResult<string?>(null);

    /// <summary>How long a process that could only join itself waits for another one to ask it first.</summary>
    public int TicksOfListening { get; init; } = 2;

    /// <summary>The moves of this process to other Akka clusters, across all its ActorSystems.</summary>
    public Moves Moves { get; init; } = new(TimeProvider.System);

    /// <summary>Processes of the cluster for which the previous ActorSystem was replaced. They are contacted first.</summary>
    public IReadOnlyList<HostPort> Through { get; init; } = [];

    /// <summary>Returns the current addresses of the processes to join through.</summary>
    public async Task<IReadOnlyList<Seed>> LookUpAsync()
    {
        var seeds = await (Discovered?.LookUpAsync() ?? Seed.LookUpAsync(Seeds, Advertised)).ConfigureAwait(false);
        Names?.OnLookedUp(Discovered is null ? seeds : [new Seed(new HostPort(Discovered.Name, 0), Seed.InOrder(seeds))]);
        return seeds;
    }
}
