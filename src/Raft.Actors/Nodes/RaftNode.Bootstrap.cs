using Akka.Actor;
using Akka.Event;
using Raft.Actors.Events;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Actors.Nodes;

/// <summary>
/// A node without a cluster discovers other such nodes and bootstraps a cluster with them: with as many as
/// <c>raft.bootstrap-expect</c> says, or with all of <c>raft.members</c>. <see cref="BootstrapNegotiation"/> has the rules; this
/// file connects them to the journal and the network. Every promise, and every message about a plan's fate, is sent only when the
/// event behind it is on disk.
/// </summary>
internal sealed partial class RaftNode
{
    /// <summary>For how many of its announcements a node without a cluster waits for the others.</summary>
    private const int BootstrapPatience = 6;

    /// <summary>Members that have lost their leader are silent for up to an election timeout.</summary>
    private TimeSpan BootstrapDelay => _settings.BootstrapDelay == TimeSpan.Zero
        ? TimeSpan.Zero
        : TimeSpan.FromTicks(Math.Max(_settings.BootstrapDelay.Ticks, 2 * _settings.ElectionTimeoutMax.Ticks));

    private void BeginNegotiation()
    {
        if (_negotiation is null || _settings.JournalLoss is not null)
        {
            var isSuccessor = _settings.JournalLoss is not null;
            BeginJournal(new Incarnation(Id, _numbers.Next() + 1), isSuccessor);
            _journal.Append(new JournalBegun(_settings.Group, _members.Self, isSuccessor));
        }

        if (_negotiation!.Plan is { } plan && !Rule(isSuccessor: false).MayBe(plan.Voters))
            throw new NodeHaltedException(
                $"the node has promised to bootstrap {plan}, but raft.members names {string.Join(", ", _members.Voters)}. "
                + "Start it with the members of the plan until the cluster is bootstrapped.");
        Become(UnlessForged(Negotiating));
        OnBootstrapTick();
        _journal.Flush();
    }

    private void EndNegotiation()
    {
        Timers.Cancel(BootstrapTick.Instance);
        _shared.Bootstraps.End(_settings.Group);
    }

    /// <summary>Sets this journal's incarnation and starts the negotiation in its name.</summary>
    private void BeginJournal(Incarnation self, bool isSuccessor)
    {
        _members.Become(self);
        _negotiation = new BootstrapNegotiation(self, Rule(isSuccessor), BootstrapPatience * _settings.ElectionTimeoutMin);
    }

    private BootstrapRule Rule(bool isSuccessor) => _settings.Members.Count > 0
        ? new BootstrapRule(_settings.Members.Count, [.. _settings.Members.Select(m => m.Id)], isSuccessor)
        : new BootstrapRule(_settings.BootstrapExpect, [], isSuccessor);

    private void Negotiating(object message)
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
            case JournalDeadline deadline: _journal.OnDeadline(deadline); break;
            case Terminated: throw _machine.Failure();
            default: UnavailableNode.Answer(message, Sender, Context.Parent, Id, WaitsForCluster()); break;
        }

        _journal.Flush();
    }

    private string WaitsForCluster() =>
        _negotiation is { Plan: null, Existing: null } && _settings.WhyNoBootstrap() is { } why
            ? $"it has no cluster yet: {why}"
            : $"it has no cluster yet: {_negotiation!.WaitsFor(Now)}";

    private void OnBootstrapTick()
    {
        var negotiation = _negotiation!;
        var interval = _shared.Bootstraps.Next(_settings.Group, _settings.ElectionTimeoutMin);
        Timers.StartSingleTimer(BootstrapTick.Instance, BootstrapTick.Instance, interval);
        negotiation.ExtendPatience(BootstrapPatience * interval);
        negotiation.Listen(_peers.Discovery, BootstrapDelay, isHeldBack: _journal.IsWriting, Now);
        if (negotiation.IsPlanHopeless(Now)) Withdraw($"{negotiation.WaitsFor(Now)}, without success");
        if (negotiation.IsPlanLost) Withdraw("its planner lost its journal before the cluster was bootstrapped");
        if (_settings.WhyNoBootstrap() is null && negotiation.Participants(Now) is { } participants)
            PromiseTo(new BootstrapPlan(_settings.ConfiguredClusterId ?? _numbers.NextClusterId(), participants));
        if (negotiation.IsComplete) CompletePlan();
        else Announce(negotiation);
    }

    /// <summary>
    /// Sends this node's presence, plan or promise to the other nodes. Lost messages are repeated at the next tick.
    /// </summary>
    private void Announce(BootstrapNegotiation negotiation)
    {
        var presence = new BootstrapPresence(negotiation.Self, negotiation.Expect) { Joins = _settings.IsJoinOn };
        object announcement = negotiation.Plan is not { } plan ? presence
            : negotiation.IsPlanner ? new ProposeBootstrap(plan)
            : new BootstrapPromise(plan, negotiation.Self);
        var receivers = negotiation.Plan is { } promised ? promised.Voters : _peers.Known;
        var others = receivers.Where(node => node != Id).ToArray();

        // The participants may all be new. Only other nodes can then tell the planner of their cluster.
        NodeId[] asked = negotiation.IsPlanner && _settings.Members.Count == 0 ? [.. _peers.Known.Except(receivers)] : [];
        _journal.WhenDurable(() =>
        {
            foreach (var other in others) _peers[other].Tell(announcement);
            foreach (var other in asked) _peers[other].Tell(presence);
        });

        if (negotiation.News(Now) is { } waitsFor) Log.Info("{Node} has no cluster yet: {Reason}", Id, waitsFor);
    }

    private void OnBootstrapPresence(BootstrapPresence other)
    {
        if (other.From.Node != Id) _negotiation!.Record(other, Now);
        else if (other.From.Journal != _negotiation!.Self.Journal) WarnOnce($"Another node has this node's name, {Id}.");
    }

    private void OnProposal(BootstrapPlan plan)
    {
        if (BootstrapGuard.Problem(plan) is { } problem)
        {
            WarnOnce($"A plan to bootstrap {plan} was refused: {problem}.");
            return;
        }

        var negotiation = _negotiation!;
        if (!negotiation.MayPromise(plan)) return;
        if (negotiation.Plan != plan) PromiseTo(plan);
        var promise = new BootstrapPromise(plan, negotiation.Self);
        var planner = Sender;
        _journal.WhenDurable(() => planner.Tell(promise));
    }

    private void PromiseTo(BootstrapPlan plan)
    {
        Log.Info("{Node} promises to join {Plan}, planned by {Planner}", Id, plan, plan.Planner);
        _negotiation!.Promise(plan, Now);
        _journal.Append(new BootstrapPromised(plan));
    }

    private void OnPromise(BootstrapPromise promise)
    {
        var negotiation = _negotiation!;
        negotiation.Record(promise);
        if (promise.Plan.Planner == negotiation.Self && promise.Plan != negotiation.Plan) TellDropped(promise.Plan);
        if (negotiation.IsComplete) CompletePlan();
    }

    private UntypedReceive CompletePlan() => CompleteBootstrap(_negotiation!.Plan!.Cluster, _negotiation.Plan.Participants);

    private void TellDropped(BootstrapPlan plan) => SendWhenDurable(Sender, new BootstrapDropped(plan.Cluster));

    private void OnDropped(ClusterId cluster)
    {
        if (_negotiation!.Plan?.Cluster == cluster && !_negotiation.IsPlanner) Withdraw("its planner dropped it");
    }

    private void Withdraw(string why)
    {
        var plan = _negotiation!.Plan!;
        Log.Info("{Node} drops its promise to join {Plan}: {Reason}", Id, plan, why);
        _negotiation.Drop();
        _journal.Append(new BootstrapWithdrawn(plan.Cluster));
    }

    private void OnClusterExists(ClusterExists cluster)
    {
        switch (_negotiation!.Record(cluster))
        {
            case Standing.Participant: CompletePlan(); break;
            case Standing.Added: Join(cluster); break;
            case Standing.MemberWithoutJournal: Rejoin(cluster); break;

            // Its settings name none of the members that it has to ask.
            case Standing.Outsider when _negotiation.Expect == 1 && cluster.Members?.Contains(Id) == true:
                LearnAddresses(cluster.Members);
                break;
            default: break;
        }
    }

    /// <summary>
    /// The node was a member and lost its journal. It follows its cluster with a new journal and waits for readmission.
    /// </summary>
    private void Rejoin(ClusterExists cluster)
    {
        EndNegotiation();
        _members.Form(cluster.Cluster, cluster.Members ?? ClusterConfiguration.First(cluster.Voters, []));
        SeekReadmission($"cluster {cluster.Cluster} has this node as a member, but this journal has no data from it");
        StartFollowing();
    }

    /// <summary>Only members of a cluster send RPCs, so a node that has promised to join it now belongs to it.</summary>
    private void OnRpcOfCluster(RaftRpc rpc)
    {
        if (_negotiation!.Plan is { } plan && plan.Cluster == rpc.Cluster)
        {
            CompletePlan().Invoke(rpc);
            return;
        }

        _negotiation.Record(rpc, Now);
        var reason = $"{rpc.GetType().Name} from {rpc.From} was refused by {Id}: {WaitsForCluster()}.";
        Sender.Tell(new RpcRefused(rpc.Cluster, Id, Term.Zero, reason) { IsAlone = _negotiation.Expect == 1 });
    }

    /// <summary>
    /// Records that the cluster is bootstrapped: as its planner, or because another participant's message shows it. No RPC is
    /// sent before the event is on disk, because a receiver takes an RPC as proof that the cluster exists.
    /// </summary>
    /// <returns>The follower's behaviour.</returns>
    private UntypedReceive CompleteBootstrap(ClusterId cluster, IReadOnlyList<Incarnation> participants)
    {
        EndNegotiation();
        Log.Info("{Node} bootstraps cluster {Cluster} of {Members}", Id, cluster, string.Join(", ", participants));
        _members.Form(cluster, ClusterConfiguration.First(participants.Select(p => p.Node), participants));
        _journal.Append(Formed() with { Participants = participants });
        var follower = StartFollowing();
        foreach (var voter in Others) SendWhenDurable(_peers[voter], Existence());
        return follower;
    }

    /// <summary>
    /// Names the committed members, as far as this node knows them: a node that learns from it that it was added can rely on it.
    /// </summary>
    private ClusterExists Existence()
    {
        var members = _members.History.AsOf(_commitIndex);
        return new ClusterExists(Cluster, Id, members.VoterIds)
        {
            Incarnations = _members.Current.Incarnations,
            Members = members.IfChanged(),
            IsFromLeader = Role == RaftRole.Leader,
        };
    }

    /// <summary>Answers nodes that look for a cluster.</summary>
    private void OnBootstrapMessage(BootstrapMessage message)
    {
        if (message is ClusterExists { IsFromLeader: true, Members: { } members } exists && exists.Cluster == Cluster
            && _leader is null && !members.Contains(Id))
            OnToldRemoved();
        if (message is ClusterExists { NameTakenAt: { Length: > 0 } address } taken && taken.Cluster == Cluster)
            OnNameTaken(address);
        if (message is ClusterExists { IsFromLeader: true } other && IsRival(other)) GiveWayTo(other);
        if (message is ClusterExists or BootstrapDropped) return;
        if (message is BootstrapPromise { Plan: var plan } && plan.Cluster != Cluster && plan.Planner == _negotiation?.Self)
            TellDropped(plan);
        else
            SendWhenDurable(Sender, Existence());
    }
}
