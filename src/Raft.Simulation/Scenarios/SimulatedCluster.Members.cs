using Akka.Actor;
using Raft.Actors.Bootstrapping;
using Raft.Actors.Protocol;

namespace Raft.Simulation.Scenarios;

/// <summary>Changes of the members (Raft §6).</summary>
public sealed partial class SimulatedCluster
{
    /// <summary>Requests a change of the members.</summary>
    /// <param name="via">The node that receives the request, such as <c>n1</c>. A node that does not lead forwards it.</param>
    /// <param name="change">The change.</param>
    public ScenarioChange ChangeMembers(string via, MembersChange change)
    {
        using var turn = TakeTurn();
        if (Client.AwaitsOperator) throw new InvalidOperationException("Another request of an operator is in progress.");
        var answer = new ScenarioChange(this);
        Client.Operate(Node(via).SupervisorEndpoint, new ChangeMembers(change), reply => answer.Reply = reply);
        Settle();
        return answer;
    }

    /// <summary>
    /// Makes nodes without a cluster announce themselves to all others, as they do every <c>raft.election-timeout-min</c>. The
    /// leader learns in this way that they can be added, and they learn that they were.
    /// </summary>
    /// <param name="nodes">The nodes, such as <c>n4 n5</c>.</param>
    public void Announce(string nodes)
    {
        using var turn = TakeTurn();
        foreach (var node in Nodes(nodes)) node.NodeEndpoint.Actor.Tell(BootstrapTick.Instance, ActorRefs.NoSender);
        Settle();
    }

    /// <summary>Adds a node and lets it catch up and get its vote, with as many heartbeats as that takes.</summary>
    /// <param name="leader">The leader, such as <c>n1</c>.</param>
    /// <param name="node">A node without a cluster, such as <c>n4</c>.</param>
    /// <exception cref="ScenarioException">The node gets no vote.</exception>
    public void Add(string leader, string node)
    {
        using var turn = TakeTurn();
        Announce(node);
        ChangeMembers(leader, MembersChange.Add(new NodeId(node))).ExpectDone();
        Announce(node);
        FinishChange(leader);
        if (!MembersOf(leader).VoterIds.Contains(new NodeId(node)))
            throw Failed($"{node} is expected to have a vote", $"the members are {MembersOf(leader)}");
    }

    /// <summary>Lets the leader finish a change of the members, with as many heartbeats as that takes.</summary>
    /// <param name="leader">The leader, such as <c>n1</c>.</param>
    /// <exception cref="ScenarioException">The change does not end.</exception>
    public void FinishChange(string leader)
    {
        using var turn = TakeTurn();
        for (var beat = 0; beat < MaxAttempts; beat++)
        {
            Heartbeat(leader);
            if (!MembersOf(leader).IsChanging) return;
        }

        throw Failed("the change of the members is expected to end", $"the members are {MembersOf(leader)}");
    }

    /// <summary>Expects these nodes to have these members, according to their logs (Raft §6).</summary>
    /// <param name="nodes">The nodes, such as <c>n1 n2</c>.</param>
    /// <param name="voters">
    /// The voters, such as <c>n1 n2 n3</c>; while the old ones decide, too, followed by them: <c>n1 n2 | n1 n2 n3</c>.
    /// </param>
    /// <param name="learners">The members without a vote.</param>
    /// <exception cref="ScenarioException">The expectation fails.</exception>
    public void ExpectMembers(string nodes, string voters, string learners = "")
    {
        using var turn = TakeTurn();
        SettleToExpect();
        foreach (var node in Nodes(nodes))
        {
            var members = MembersOf(node.Name);
            var deciding = Words(members.VoterIds) + (members.IsJoint ? $" | {Words(members.OutgoingIds)}" : "");
            if (deciding != voters || Words(members.Learners.Select(l => l.Node)) != learners)
                throw Failed(
                    $"{node} is expected to have the members '{voters}' and the learners '{learners}'", $"it has {members}");
        }
    }

    private ClusterConfiguration MembersOf(string node) => Group.Observer.Cluster.MembersOf(Node(node).View);

    private static string Words(IEnumerable<NodeId> nodes) =>
        string.Join(' ', nodes.Select(n => n.Value).Order(StringComparer.Ordinal));
}
