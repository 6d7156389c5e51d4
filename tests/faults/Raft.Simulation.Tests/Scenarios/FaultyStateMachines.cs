using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Simulation.Checks.Applying;
using Raft.Simulation.Checks.Clients;
using Raft.Simulation.Checks.Liveness;
using Raft.Simulation.Checks.Sessions;
using Raft.Simulation.Clusters;
using Raft.Simulation.Scenarios;

namespace Raft.Simulation.Tests.Scenarios;

/// <summary>
/// The verbs of a scenario whose state machines diverge, throw or skip commands. The checks that assume sound state machines are
/// off; those of Raft itself stay on.
/// </summary>
internal sealed class FaultyStateMachines
{
    private readonly SimulatedCluster _cluster;
    private readonly SimulatedGroup _group;
    private readonly ScenarioClient _client;

    public FaultyStateMachines(SimulatedCluster cluster, SimulatedGroup group, ScenarioClient client)
    {
        (_cluster, _group, _client) = (cluster, group, client);
        group.Observer.EndChecks(check =>
            check is NoFalseAlarm or AppliedPrefixes or AnsweredResults or SessionsFollowTheLog or NoUnexplainedFailure);
        group.Observer.Replay.IsOff = true;
    }

    /// <summary>Returns the user's state machine of a running node.</summary>
    public IStateMachine Of(string node) => ((ObservedStateMachine)_group.NodeOf(new NodeId(node)).View.Machine!).Inner;

    /// <summary>Returns the status of a running node that the network reaches.</summary>
    public NodeStatus StatusOf(string node)
    {
        NodeStatus? status = null;
        var endpoint = _group.NodeOf(new NodeId(node)).SupervisorEndpoint;
        _client.Operate(endpoint, GetStatus.Instance, reply => status = reply as NodeStatus);
        _cluster.Settle();
        return status ?? throw _cluster.Failed($"{node} is expected to report its status", "it does not");
    }

    /// <summary>Restarts nodes with these settings in place of the scenario's, and with election timers.</summary>
    public void RestartWith(string nodes, string hocon)
    {
        _cluster.Crash(nodes);
        foreach (var node in nodes.Split(' ').Select(name => _group.NodeOf(new NodeId(name))))
            node.Reconfigure(SimulatedSettings.Of(_group.Nodes.Count, hocon)[node.Number]);
        _cluster.Start(nodes);
    }
}
