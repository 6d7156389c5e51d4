using Raft.Simulation.Scenarios;

namespace Raft.Simulation.Tests.Scenarios;

/// <summary>Clusters with the Raft of the paper: no pre-vote, no check-quorum, and no timeout that ever ends.</summary>
internal static class Paper
{
    private const string Settings = """
        raft.election-timeout-min = 12h
        raft.election-timeout-max = 24h
        raft.pre-vote = off
        raft.check-quorum = off
        """;

    public static SimulatedCluster Cluster(int nodes, long seed = 1, ScenarioOptions? options = null)
    {
        options ??= new ScenarioOptions();
        return new SimulatedCluster(nodes, seed, options with { Settings = $"{Settings}\n{options.Settings}" });
    }
}
