using Raft.Actors.Protocol;

namespace Raft.Simulation.Scenarios;

/// <summary>A change of the members of a scenario. Each expectation first lets the cluster settle.</summary>
public sealed class ScenarioChange
{
    private readonly SimulatedCluster _cluster;

    internal ScenarioChange(SimulatedCluster cluster) => _cluster = cluster;

    /// <summary>
    /// The reply: the leader's <see cref="NodeStatus"/> when the first entry of the change is committed, or a refusal; null
    /// before it arrives.
    /// </summary>
    public object? Reply { get; internal set; }

    /// <summary>Expects that the change has begun: its first entry is committed.</summary>
    /// <returns>The leader's status at that moment.</returns>
    /// <exception cref="ScenarioException">It has not.</exception>
    public NodeStatus ExpectDone()
    {
        _cluster.SettleToExpect();
        return Reply as NodeStatus ?? throw _cluster.Failed("the members are expected to change", $"the answer is {Show()}");
    }

    /// <summary>Expects that the change was refused.</summary>
    /// <param name="refusal">The expected kind of reason.</param>
    /// <exception cref="ScenarioException">It was not refused, or for another reason.</exception>
    public void ExpectRefused(MembersRefusal refusal)
    {
        _cluster.SettleToExpect();
        if ((Reply as MembersRefused)?.Refusal != refusal)
            throw _cluster.Failed($"the change is expected to be refused: {refusal}", $"the answer is {Show()}");
    }

    /// <summary>Expects that the first entry of the change is not committed yet.</summary>
    /// <exception cref="ScenarioException">There is an answer.</exception>
    public void ExpectUnderWay()
    {
        _cluster.SettleToExpect();
        if (Reply is not null) throw _cluster.Failed("the change is expected to be in progress", $"the answer is {Show()}");
    }

    private string Show() => Reply?.ToString() ?? "none";
}
