using System.Collections.Concurrent;
using Akka.Actor;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Links;
using Raft.Actors.Membership;
using Raft.Actors.Monitoring;
using Raft.Actors.Nodes;
using Raft.Actors.Protocol;

namespace Raft.Actors.Groups;

/// <summary>Reaches the nodes of a group, and other actors of their processes.</summary>
internal sealed class GroupNodes(ExtendedActorSystem system, GroupId group, NodeDirectory directory, OwnCluster cluster)
{
    private readonly ConcurrentDictionary<NodeId, TimeSpan> _heard = new();
    private readonly ConcurrentDictionary<NodeId, (RaftMember Member, IActorRef Node)> _remote = new();

    /// <summary>The cluster that receives this process's requests.</summary>
    public OwnCluster Cluster => cluster;

    /// <summary>Returns whether a process has a node of the group; null if all have.</summary>
    public Func<NodeId, bool>? Includes { get; init; }

    /// <summary>The group whose diagnostics actors answer for the processes; null for this one.</summary>
    public GroupId? DiagnosedBy { get; init; }

    public GroupId Group => group;

    private IEnumerable<RaftMember> Known => Includes is { } has ? directory.Known.Where(m => has(m.Id)) : directory.Known;

    private TimeSpan Now => system.Scheduler.MonotonicClock;

    public IEnumerable<NodeId> Ids => Known.Select(member => member.Id);

    /// <summary>All nodes, ordered by name.</summary>
    public IEnumerable<IActorRef> All => Known.Select(Reference);

    /// <summary>Returns all nodes except one, ordered by name.</summary>
    public IEnumerable<IActorRef> Others(NodeId self) => Known.Where(m => m.Id != self).Select(Reference);

    /// <summary>Returns whether a node has a known address.</summary>
    public bool IsKnown(NodeId node) => directory.Find(node) is not null;

    /// <summary>Asks a node by its name.</summary>
    /// <typeparam name="T">The expected answer.</typeparam>
    /// <exception cref="RaftGroupException">The node is unknown, silent or down, or it refused.</exception>
    public Task<T> AskAsync<T>(NodeId node, object message, TimeSpan timeout, CancellationToken cancellationToken)
        where T : class =>
        directory.Find(node) is { } member
            ? AskAsync<T>(Reference(member), node, message, timeout, cancellationToken)
            : throw Unknown(node);

    /// <summary>Asks an actor of a node's process.</summary>
    /// <typeparam name="T">The expected answer.</typeparam>
    /// <exception cref="RaftGroupException">The node is silent or down, or it refused.</exception>
    public static async Task<T> AskAsync<T>(
        IActorRef actor, NodeId node, object message, TimeSpan timeout, CancellationToken cancellationToken)
        where T : class
    {
        cancellationToken.ThrowIfCancellationRequested();
        return await actor.TryAskAsync<object>(message, timeout, cancellationToken).ConfigureAwait(false) switch
        {
            T answer => answer,
            NodeDown down => throw new NodeDownException(down),
            TransferRefused refused => throw new TransferRefusedException(refused.Refusal, refused.Reason),
            MembersRefused refused => throw new MembersRefusedException(refused.Refusal, refused.Reason),
            SnapshotRefused refused => throw new SnapshotRefusedException(refused.Reason),
            null => throw new NoAnswerException(
                $"{node} did not answer within {timeout.TotalSeconds} s: it is starting, cut off, or overloaded. "
                + "Try again."),
            _ => throw new NoAnswerException($"{node} gave an answer that this version does not know."),
        };
    }

    /// <summary>Queries all nodes for their status, at the same time.</summary>
    public async Task<IReadOnlyList<NodeView>> AskAllAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return await Task.WhenAll(Known.Select(m => AskAsync(m, timeout, cancellationToken))).ConfigureAwait(false);
    }

    /// <summary>Queries all nodes for a monitor, which does not show those that have left.</summary>
    public async Task<IReadOnlyList<NodeView>> PollAsync(NodeId? self, TimeSpan timeout) =>
        ClusterView.WithoutDeparted(await AskAllAsync(timeout, CancellationToken.None).ConfigureAwait(false), self);

    /// <summary>Returns the diagnostics actor of a node's process.</summary>
    /// <exception cref="NoSuchNodeException">This process knows no address of the node.</exception>
    public IActorRef DiagnosticsActor(NodeId node) => DiagnosticsActorOf(directory.Find(node) ?? throw Unknown(node));

    /// <summary>Returns the diagnostics actors of all nodes' processes except one.</summary>
    public IEnumerable<(NodeId Node, IActorRef DiagnosticsActor)> DiagnosticsActorsBut(NodeId self) =>
        Known.Where(m => m.Id != self).Select(m => (m.Id, DiagnosticsActorOf(m)));

    /// <summary>Returns the actor with this name below <c>/user</c> in a node's process.</summary>
    /// <exception cref="NoSuchNodeException">This process knows no address of the node.</exception>
    public IActorRef ActorNamed(NodeId node, string name) =>
        system.Provider.ResolveActorRef(ProcessPath.Of(system, name, directory.Find(node) ?? throw Unknown(node)));

    /// <summary>Returns the actors with this name below <c>/user</c> in the nodes' processes.</summary>
    public IEnumerable<IActorRef> ActorsNamed(string name) =>
        Known.Select(member => system.Provider.ResolveActorRef(ProcessPath.Of(system, name, member)));

    /// <summary>Diagnoses all nodes' processes, at the same time. The result lacks those that do not answer.</summary>
    public async Task<IReadOnlyList<NodeDiagnostics>> DiagnoseAllAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var answers = Known.Select(m => DiagnosticsActorOf(m)
            .TryAskAsync<object>(GetDiagnostics.Instance, timeout, cancellationToken));
        return [.. (await Task.WhenAll(answers).ConfigureAwait(false)).OfType<NodeDiagnostics>()];
    }

    /// <summary>Queries all nodes and returns as soon as the leader is certain.</summary>
    /// <exception cref="NoAnswerException">No node leads; the message has the answer of each node.</exception>
    public async Task<NodeStatus> FindLeaderAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var seen = new List<NodeView>();
        var answers = Known.Select(m => AskAsync(m, timeout, cancellationToken));
        await foreach (var answer in Task.WhenEach(answers).ConfigureAwait(false))
        {
            seen.Add(await answer.ConfigureAwait(false));
            if (ClusterView.FindLeader(seen, cluster.Id) is not { } leader) continue;
            cluster.Learn(leader.ClusterId);
            return leader;
        }

        throw new NoAnswerException(ClusterView.DescribeMissingLeader(seen));
    }

    /// <summary>Returns a query that a leader answers only after a majority has confirmed it.</summary>
    public static ClientQuery BarrierFor(NodeStatus leader) =>
        new([new Query(RequestId: 1, Payload: default) { IsBarrier = true }], ReadConsistency.Linearizable)
        { Cluster = leader.ClusterId };

    /// <summary>Returns whether a later status of a leader shows that it has led ever since.</summary>
    public static bool StillLeads(NodeStatus leader, NodeStatus now) =>
        (now.Role, now.Term, now.ClusterId) == (RaftRole.Leader, leader.Term, leader.ClusterId);

    /// <summary>
    /// Returns an index at or after every entry that was committed before the call: a majority has confirmed the leader since
    /// then (dissertation §6.4).
    /// </summary>
    /// <exception cref="RaftGroupException">The node does not lead any more, or no majority confirmed it in time.</exception>
    public async Task<LogIndex> ReadIndexAsync(NodeStatus leader, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var query = BarrierFor(leader);
        var answer = await AskAsync<ClientReplies>(leader.NodeId, query, timeout, cancellationToken).ConfigureAwait(false);
        if (answer.Replies is [QueryAnswered answered]) return answered.AppliedIndex;
        throw new NoAnswerException($"{leader.NodeId} has lost leadership, or is overloaded.");
    }

    /// <summary>
    /// Asks the leader to change the members. The own node is not asked to pass the request on: a node that waits to be added, or
    /// that was removed, knows no leader.
    /// </summary>
    /// <exception cref="RaftGroupException">The change was refused, or no answer arrived.</exception>
    public async Task<NodeStatus> ChangeMembersAsync(
        MembersChange change, TimeSpan timeout, CancellationToken cancellationToken)
    {
        NodeStatus leader;
        try
        {
            leader = await FindLeaderAsync(timeout, cancellationToken).ConfigureAwait(false);
        }
        catch (NoAnswerException e)
        {
            throw new MembersRefusedException(MembersRefusal.NoLeader, e.Message);
        }

        var request = new ChangeMembers(change) { Cluster = leader.ClusterId };
        return await AskAsync<NodeStatus>(leader.NodeId, request, timeout, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Finds the leader within the time of a look, and asks it to transfer its leadership.</summary>
    /// <exception cref="RaftGroupException">The transfer was refused, or no answer arrived.</exception>
    public async Task<LeadershipTransferred> TransferLeadershipAsync(
        NodeId? target, TimeSpan look, TimeSpan timeout, CancellationToken cancellationToken)
    {
        NodeStatus leader;
        try
        {
            leader = await FindLeaderAsync(look, cancellationToken).ConfigureAwait(false);
        }
        catch (NoAnswerException e)
        {
            throw new TransferRefusedException(TransferRefusal.NoLeader, e.Message);
        }

        var request = new TransferLeadership(target) { Cluster = cluster.Id };
        return await AskAsync<LeadershipTransferred>(leader.NodeId, request, timeout, cancellationToken).ConfigureAwait(false);
    }

    private NoSuchNodeException Unknown(NodeId node)
    {
        var names = string.Join(", ", Known.Select(m => m.Id));
        var known = names.Length > 0 ? $"Known nodes: {names}." : "No nodes are known.";
        return new NoSuchNodeException($"No address is known for node {node}. {known}");
    }

    private async Task<NodeView> AskAsync(RaftMember member, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var seen = new NodeView(new MemberStatus(member.Id, member.Address), Status: null, Down: null);
        var node = Reference(member);
        var answer = await node.TryAskAsync<object>(GetStatus.Instance, timeout, cancellationToken).ConfigureAwait(false);
        if (answer is null || IsOfSuccessor(answer, member.Id)) return Silent(seen);
        _heard[member.Id] = Now;
        return seen with { Status = answer as NodeStatus, Down = answer as NodeDown, LastHeard = TimeSpan.Zero };
    }

    /// <summary>Whether another node has answered at a node's address. One of another cluster is shown, as a mistake.</summary>
    private bool IsOfSuccessor(object answer, NodeId node) =>
        (answer is NodeDown down && down.NodeId != node)
        || (answer is NodeStatus status && status.NodeId != node && status.ClusterId == cluster.Id);

    private NodeView Silent(NodeView seen) =>
        seen with { LastHeard = _heard.TryGetValue(seen.Node.NodeId, out var at) ? Now - at : null };

    private IActorRef DiagnosticsActorOf(RaftMember member) =>
        system.Provider.ResolveActorRef(ProcessPath.Of(system, ProcessPath.DiagnosticsName(DiagnosedBy ?? group), member));

    /// <summary>
    /// Keeps remote references, because the paths of many groups overflow the cache of Akka.Remote. This process's own address
    /// resolves to a local reference, which ends with its actor.
    /// </summary>
    private IActorRef Reference(RaftMember member)
    {
        if (_remote.TryGetValue(member.Id, out var known) && known.Member == member) return known.Node;
        var node = system.Provider.ResolveActorRef(RaftNodeSupervisor.PathOf(system, group, member));
        if (node is IActorRefScope { IsLocal: false }) _remote[member.Id] = (member, node);
        return node;
    }
}
