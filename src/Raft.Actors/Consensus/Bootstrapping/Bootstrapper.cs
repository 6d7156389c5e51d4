using Akka.Actor;
using Akka.Event;
using Raft.Actors.Events;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Actors.Readmission;
using Raft.Actors.Runtime;
using Raft.Actors.State;
using Raft.Actors.Storage;

namespace Raft.Actors.Bootstrapping;

/// <summary>
/// A node without a cluster discovers other such nodes and bootstraps a cluster with them: with as many as
/// <c>raft.bootstrap-expect</c> says, or with all of <c>raft.members</c>. <see cref="BootstrapNegotiation"/> has the rules; this
/// class connects them to the journal and the network. Every promise, and every message about a plan's fate, is sent only when
/// the event behind it is on disk.
/// </summary>
internal sealed class Bootstrapper(
    NodeContext node, IRaftState state, DurableJournal journal, DurableSender send, IRoleChanges roles,
    NodeReadmission readmission, BootstrapPace pace)
{
    /// <summary>For how many of its announcements a node without a cluster waits for the others.</summary>
    private const int TimeoutAnnouncements = 6;

    private readonly AddressHints _hints = new(node);

    /// <summary>The negotiation of a node without a cluster; null in a journal from before there was one.</summary>
    private BootstrapNegotiation? _negotiation;

    public bool IsNegotiating => _negotiation is not null && !state.Members.IsFormed;

    /// <summary>The planner of the plan that this node has promised to join, if there is one.</summary>
    public NodeId? Planner => _negotiation?.Plan?.Planner.Node;

    /// <summary>Members that have lost their leader are silent for up to an election timeout.</summary>
    private TimeSpan BootstrapDelay => node.Settings.BootstrapDelay == TimeSpan.Zero
        ? TimeSpan.Zero
        : TimeSpan.FromTicks(Math.Max(node.Settings.BootstrapDelay.Ticks, 2 * node.Settings.ElectionTimeoutMax.Ticks));

    public void BeginNegotiation()
    {
        if (_negotiation is null || node.Settings.JournalLoss is not null)
        {
            var isSuccessor = node.Settings.JournalLoss is not null;
            BeginJournal(new Incarnation(node.Id, node.Numbers.Next() + 1), isSuccessor);
            journal.Append(new JournalBegun(node.Settings.Group, state.Members.Self, isSuccessor));
        }

        if (_negotiation!.Plan is { } plan && !Rule(isSuccessor: false).MayBe(plan.Voters))
            throw new NodeHaltedException(
                $"the node has promised to bootstrap {plan}, but raft.members names {string.Join(", ", state.Members.Voters)}. "
                + "Start it with the members of the plan until the cluster is bootstrapped.");
    }

    /// <summary>Sets this journal's incarnation and starts the negotiation in its name.</summary>
    public void BeginJournal(Incarnation self, bool isSuccessor)
    {
        state.Members.Become(self);
        _negotiation = new BootstrapNegotiation(self, Rule(isSuccessor), TimeoutAnnouncements * node.Settings.ElectionTimeoutMin);
    }

    /// <summary>Replays a promise, or its withdrawal.</summary>
    /// <returns>False if the event can't follow the events before it.</returns>
    public bool TryReplay(RaftEvent e)
    {
        switch (e)
        {
            case BootstrapPromised promised when IsNegotiating: _negotiation!.Promise(promised.Plan, node.Now); return true;
            case BootstrapWithdrawn withdrawn when IsNegotiating && _negotiation!.Plan?.Cluster == withdrawn.Cluster:
                _negotiation.Drop();
                return true;
            default: return false;
        }
    }

    /// <summary>Handles a message to a node that has no cluster yet.</summary>
    public void Receive(object message)
    {
        switch (message)
        {
            case BootstrapTick: OnBootstrapTick(); break;
            case BootstrapPresence other: OnBootstrapPresence(other); break;
            case ProposeBootstrap proposal: OnProposal(proposal.Plan); break;
            case BootstrapPromise promise: OnPromise(promise); break;
            case BootstrapDropped dropped: OnDropped(dropped.Cluster); break;
            case ClusterExists cluster: OnClusterExists(cluster); break;
            case RaftRpc rpc: OnRpcOfCluster(rpc); break;
            default: UnavailableNode.Answer(message, node.Sender, node.Parent, node.Id, WaitsForCluster()); break;
        }
    }

    /// <summary>Answers a node that looks for a cluster, once this one has one.</summary>
    public void AnswerAsMember(BootstrapMessage message)
    {
        if (message is BootstrapPromise { Plan: var plan } && plan.Cluster != state.Cluster && plan.Planner == _negotiation?.Self)
        {
            TellDropped(plan);
            return;
        }

        var exists = Existence.Of(state);
        send.WhenDurable(node.Sender, exists with { Addresses = AddressHints.Of(exists.Members, node.Peers) });
    }

    public void OnStopping() => pace.End(node.Settings.Group);

    private void EndNegotiation()
    {
        node.Timers.Cancel(BootstrapTick.Instance);
        pace.End(node.Settings.Group);
    }

    private BootstrapRule Rule(bool isSuccessor) => node.Settings.Members.Count > 0
        ? new BootstrapRule(node.Settings.Members.Count, [.. node.Settings.Members.Select(m => m.Id)], isSuccessor)
        : new BootstrapRule(node.Settings.BootstrapExpect, [], isSuccessor);

    private string WaitsForCluster() =>
        $"it has no cluster yet: {WhyNoPlan() ?? _negotiation!.WaitsFor(node.Now)}{_hints.Missing()}";

    private string? WhyNoPlan() =>
        _negotiation is { Plan: null, Existing: null } ? WhyAbandoned() ?? node.Settings.Attached.WhyNoBootstrap() : null;

    /// <summary>Only its recovery begins an abandoned group again. A bootstrap would lower its fencing tokens.</summary>
    private string? WhyAbandoned() => node.Settings.Recovery is { BeginsEmpty: true, Refusal: { } why }
        ? $"the group was abandoned, and its recovery does not begin because {why}; recover the service again"
        : null;

    private void OnBootstrapTick()
    {
        var negotiation = _negotiation!;
        var interval = pace.Next(node.Settings.Group, node.Settings.ElectionTimeoutMin);
        node.Schedule(BootstrapTick.Instance, interval);
        negotiation.ExtendTimeout(TimeoutAnnouncements * interval);
        negotiation.Listen(node.Peers.Discovery, BootstrapDelay, isHeldBack: journal.IsWriting, node.Now);
        if (negotiation.IsPlanHopeless(node.Now)) Withdraw($"{negotiation.WaitsFor(node.Now)}, without success");
        if (negotiation.IsPlanLost) Withdraw("its planner lost its journal before the cluster was bootstrapped");
        if (node.Settings.Attached.WhyNoBootstrap() is null && WhyAbandoned() is null
            && negotiation.Participants(node.Now) is { } participants)
            PromiseTo(new BootstrapPlan(node.Settings.ConfiguredClusterId ?? node.Numbers.NextClusterId(), participants));
        if (negotiation.IsComplete) CompletePlan();
        else Announce(negotiation);
    }

    /// <summary>
    /// Sends this node's presence, plan or promise to the other nodes. Lost messages are repeated at the next tick.
    /// </summary>
    private void Announce(BootstrapNegotiation negotiation)
    {
        var presence = new BootstrapPresence(negotiation.Self, negotiation.Expect)
        {
            Joins = node.Settings.IsJoinOn,
            IsAbandoned = WhyAbandoned() is not null,
            OtherData = node.Settings.Attached.OtherData(),
        };
        object announcement = negotiation.Plan is not { } plan ? presence
            : negotiation.IsPlanner ? new ProposeBootstrap(plan)
            : new BootstrapPromise(plan, negotiation.Self);
        var receivers = negotiation.Plan is { } promised ? promised.Voters : node.Peers.Known;
        var others = receivers.Where(peer => peer != node.Id).ToArray();

        // The participants may all be new. Only other nodes can then tell the planner of their cluster.
        NodeId[] asked = negotiation.IsPlanner && node.Settings.Members.Count == 0 ? [.. node.Peers.Known.Except(receivers)] : [];
        var leader = _hints.TakeLeader();
        journal.WhenDurable(() =>
        {
            leader?.Tell(presence);
            foreach (var other in others) node.Peers[other].Tell(announcement);
            foreach (var other in asked) node.Peers[other].Tell(presence);
        });

        if (negotiation.News(node.Now, _hints.Missing()) is { } waitsFor)
            node.Logger.Info("{Node} has no cluster yet: {Reason}", node.Id, WhyNoPlan() ?? waitsFor);
    }

    private void OnBootstrapPresence(BootstrapPresence other)
    {
        if (other.From.Node != node.Id) _negotiation!.Record(other, node.Now);
        else if (other.From.Journal != _negotiation!.Self.Journal)
            node.WarnOnce($"Another node has this node's name, {node.Id}.");
    }

    private void OnProposal(BootstrapPlan plan)
    {
        if (BootstrapGuard.Problem(plan) is { } problem)
        {
            node.WarnOnce($"A plan to bootstrap {plan} was refused: {problem}.");
            return;
        }

        var negotiation = _negotiation!;
        if (WhyAbandoned() is not null || !negotiation.MayPromise(plan)) return;
        if (negotiation.Plan != plan) PromiseTo(plan);
        var promise = new BootstrapPromise(plan, negotiation.Self);
        var planner = node.Sender;
        journal.WhenDurable(() => planner.Tell(promise));
    }

    private void PromiseTo(BootstrapPlan plan)
    {
        node.Logger.Info("{Node} promises to join {Plan}, planned by {Planner}", node.Id, plan, plan.Planner);
        _negotiation!.Promise(plan, node.Now);
        journal.Append(new BootstrapPromised(plan));
    }

    private void OnPromise(BootstrapPromise promise)
    {
        var negotiation = _negotiation!;
        negotiation.Record(promise);
        if (promise.Plan.Planner == negotiation.Self && promise.Plan != negotiation.Plan) TellDropped(promise.Plan);
        if (negotiation.IsComplete) CompletePlan();
    }

    private void TellDropped(BootstrapPlan plan) => send.WhenDurable(node.Sender, new BootstrapDropped(plan.Cluster));

    private void OnDropped(ClusterId cluster)
    {
        if (_negotiation!.Plan?.Cluster == cluster && !_negotiation.IsPlanner) Withdraw("its planner dropped it");
    }

    private void Withdraw(string why)
    {
        var plan = _negotiation!.Plan!;
        node.Logger.Info("{Node} drops its promise to join {Plan}: {Reason}", node.Id, plan, why);
        _negotiation.Drop();
        journal.Append(new BootstrapWithdrawn(plan.Cluster));
    }

    private void OnClusterExists(ClusterExists cluster)
    {
        if (!_hints.OnReport(cluster)) return;
        switch (_negotiation!.Record(cluster))
        {
            case Standing.Participant: CompletePlan(); break;
            case Standing.Added: Join(cluster); break;
            case Standing.MemberWithoutJournal: Rejoin(cluster); break;

            // Its settings name none of the members that it has to ask.
            case Standing.NonMember when _negotiation.Expect == 1 && cluster.Members?.Contains(node.Id) == true:
                node.LearnAddresses(cluster.Members);
                break;

            // Only the leader can add it, and that may be a member which its settings don't name.
            case Standing.NonMember when node.Settings.IsJoinOn && cluster.Members?.Contains(node.Id) == false:
                node.LearnAddresses(cluster.Members);
                break;
            default: break;
        }
    }

    /// <summary>
    /// The cluster has added this node, with its journal. The node has no vote, and gets the log from the leader. If the log
    /// does not name the journals of all members, some nodes may still count this node's former journal. So it takes part
    /// only after a readmission.
    /// </summary>
    private void Join(ClusterExists cluster)
    {
        EndNegotiation();
        node.Logger.Info("{Node} was added to cluster {Cluster} of {Members}", node.Id, cluster.Cluster, cluster.Members);
        state.Members.Form(cluster.Cluster, cluster.Members!, cluster.RecoveryNumber);
        if (state.Members.Current.All.Any(member => member.Journal == 0))
            readmission.Seek("it is blank, and may have been a member before");
        else
            journal.Append(state.Formed());

        roles.StartFollowing();
    }

    /// <summary>
    /// The node was a member and lost its journal. It follows its cluster with a new journal and waits for readmission.
    /// </summary>
    private void Rejoin(ClusterExists cluster)
    {
        EndNegotiation();
        state.Members.Form(
            cluster.Cluster, cluster.Members ?? ClusterConfiguration.First(cluster.Voters, []), cluster.RecoveryNumber);
        readmission.Seek($"cluster {cluster.Cluster} has this node as a member, but this journal has no data from it");
        roles.StartFollowing();
    }

    /// <summary>Only members of a cluster send RPCs, so a node that has promised to join it now belongs to it.</summary>
    private void OnRpcOfCluster(RaftRpc rpc)
    {
        if (_negotiation!.Plan is { } plan && plan.Cluster == rpc.Cluster)
        {
            CompletePlan().Invoke(rpc);
            return;
        }

        _negotiation.Record(rpc, node.Now);
        _hints.OnRpc(rpc);
        var reason = $"{rpc.GetType().Name} from {rpc.From} was refused by {node.Id}: {WaitsForCluster()}.";
        node.Sender.Tell(new RpcRefused(rpc.Cluster, node.Id, Term.Zero, reason) { IsAlone = _negotiation.Expect == 1 });
    }

    /// <summary>
    /// Records that the cluster is bootstrapped: as its planner, or because another participant's message shows it. No RPC is
    /// sent before the event is on disk, because a receiver takes an RPC as proof that the cluster exists.
    /// </summary>
    /// <returns>The follower's behaviour.</returns>
    private UntypedReceive CompletePlan()
    {
        var (cluster, participants) = _negotiation!.Plan!;
        EndNegotiation();
        node.Logger.Info("{Node} bootstraps cluster {Cluster} of {Members}", node.Id, cluster, string.Join(", ", participants));
        state.Members.Form(cluster, ClusterConfiguration.First(participants.Select(p => p.Node), participants));
        journal.Append(state.Formed() with { Participants = participants });
        var follower = roles.StartFollowing();
        foreach (var voter in state.Members.OtherVoters) send.WhenDurable(node.Peers[voter], Existence.Of(state));
        return follower;
    }
}

/// <summary>A node without a cluster has to announce itself again.</summary>
internal sealed record BootstrapTick
{
    public static readonly BootstrapTick Instance = new();
}
