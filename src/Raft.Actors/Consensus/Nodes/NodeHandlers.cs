using Akka.Actor;
using Akka.Event;
using Raft.Actors.Admission;
using Raft.Actors.Applying;
using Raft.Actors.Bootstrapping;
using Raft.Actors.Deciding;
using Raft.Actors.Events;
using Raft.Actors.Hibernation;
using Raft.Actors.Inspection;
using Raft.Actors.Links;
using Raft.Actors.Protocol;
using Raft.Actors.Quorums;
using Raft.Actors.Readmission;
using Raft.Actors.Reads;
using Raft.Actors.Reconfiguration;
using Raft.Actors.Runtime;
using Raft.Actors.SignedLogs;
using Raft.Actors.Snapshots;
using Raft.Actors.State;
using Raft.Actors.StateMachines;
using Raft.Actors.Storage;
using Raft.Actors.Transfers;

namespace Raft.Actors.Nodes;

/// <summary>
/// The objects that do what Figure 2 does not describe, in any role. This class connects them, each to what it needs and no more,
/// and passes their messages on. <see cref="Leadership"/> does the same for one term of a leader.
/// </summary>
internal sealed class NodeHandlers
{
    private readonly SnapshotRequests _snapshotRequests;

    /// <param name="parts">The parts of the node that Figure 2 needs, too.</param>
    /// <param name="roles">Changes the node's role.</param>
    /// <param name="serve">Makes the node a follower of the cluster that it has forced.</param>
    /// <param name="turn">When the node may take a snapshot.</param>
    /// <param name="events">The event stream of the ActorSystem.</param>
    public NodeHandlers(NodeParts parts, IRoleChanges roles, Action serve, SnapshotTurn turn, EventStream events)
    {
        Parts = parts;
        var (node, state, journal, send, election, machine, shared) = parts;
        Announcer = new RoleAnnouncer(node, state, events);
        Signed = node.Settings.Keys is { } keys ? new SignedLog(node, state, keys) : null;
        Transfer = new LeadershipTransfer(node.Settings, () => machine.IsUnfit);
        TransferHandler = new TransferHandler(node, state, Transfer);
        Readmission = new NodeReadmission(node, state, journal, send, roles);
        Reader = new LogReader(node, state.Log, journal, Signed);
        Snapshots = new NodeSnapshots(
            node.Settings, node.Telemetry,
            () => machine.WriteSnapshot(isWhole: state is { DueRecovery: not null, RenumberedTo: null }),
            turn, node.Parent, machine.Store);
        Forgotten = new ForgottenEntries(state, machine, Snapshots, Signed);
        Archive = new ArchiveRequests(node, state, machine, Reader, Signed);
        Compaction = new LogCompaction(node, state, journal, machine, Snapshots, Signed, Archive);
        Installer = new SnapshotInstaller(node, state, journal, send, machine, Snapshots, Compaction, Readmission, Signed);
        Store = new StoreHandler(node, state, journal, machine, Snapshots, Installer);
        _snapshotRequests = new SnapshotRequests(node, state, journal, Snapshots);
        Borrower = new StateBorrower(node, state, send, machine, Snapshots, Reader, Installer);
        Lender = new StateLender(node, state, journal, send, Snapshots, _snapshotRequests);
        Queries = new QueryIntake(node, machine);
        Hibernation = new NodeHibernation(node, state, journal, send, election, Snapshots, Transfer);
        Growth = new FirstGrowth(node, state);
        MissingVoters = new MissingVoters(node, shared.MissingVoters);
        Inspector = new NodeInspector(node, state, journal, machine, election, Snapshots, Reader, Transfer, Signed)
        {
            WhyGrowthWaits = () => Growth.WhyWaits,
            Backup = () => Archive.Status,
        };
        Membership = new OwnMembership(node, state, send, roles);
        Bootstrap = new Bootstrapper(node, state, journal, send, roles, Readmission, shared.Bootstraps);
        Names = new NameConflicts(node, state, send);
        NewCluster = new ForcedNewCluster(node, state, machine, Snapshots, Compaction, serve);
        Compaction.BeginNewLog = NewCluster.BeginNewLog;
        Repetition = new RepeatedRecovery(node, state, journal, roles);
        Admission = new RpcAdmission(node, state, Bootstrap, Membership, Names, Readmission, Hibernation, Repetition, Signed);
    }

    public NodeParts Parts { get; }

    public RpcAdmission Admission { get; }

    public RoleAnnouncer Announcer { get; }

    /// <summary>Null if the log is not signed.</summary>
    public SignedLog? Signed { get; }

    public LeadershipTransfer Transfer { get; }

    public TransferHandler TransferHandler { get; }

    public NodeReadmission Readmission { get; }

    public LogReader Reader { get; }

    public NodeSnapshots Snapshots { get; }

    public ForgottenEntries Forgotten { get; }

    public ArchiveRequests Archive { get; }

    public StoreHandler Store { get; }

    public LogCompaction Compaction { get; }

    public SnapshotInstaller Installer { get; }

    public StateBorrower Borrower { get; }

    public StateLender Lender { get; }

    public QueryIntake Queries { get; }

    public NodeHibernation Hibernation { get; }

    public NodeInspector Inspector { get; }

    public OwnMembership Membership { get; }

    public FirstGrowth Growth { get; }

    public MissingVoters MissingVoters { get; }

    public Bootstrapper Bootstrap { get; }

    public NameConflicts Names { get; }

    public ForcedNewCluster NewCluster { get; }

    public RepeatedRecovery Repetition { get; }

    /// <summary>The reads of a node that becomes a follower.</summary>
    public FollowerReader NewFollowerReader() => new(Parts.Context, Parts.State, Parts.Send, Parts.Machine, Queries);

    /// <summary>Handles a message that neither the node's role nor the rules of Figure 2 have taken.</summary>
    /// <returns>False for an unknown message.</returns>
    public bool Receive(object message)
    {
        switch (message)
        {
            case JournalForgot forgot: Readmission.OnJournalForgot(forgot); return true;
            case FindLeader: Announcer.OnFindLeader(); return true;
            case ClientQuery query: Queries.OnClientQuery(query); return true;
            case ChangeMembers request: Membership.PassOn(request); return true;
            case ClusterExists exists: OnClusterExists(exists); return true;
            case RequestCommitted request: Borrower.OnRequestCommitted(request); return true;
            case RequestState { Ahead: { } ahead }: Borrower.Confirm(ahead); return true;
            case StateLent lent: Borrower.OnStateLent(lent); return true;
            case SnapshotReceived reply: Lender.OnReceived(reply); return true;
            case RaftRpc or BootstrapDropped or WakeUp or Decided or AppendLeaderCommand: return true;
            case BootstrapMessage bootstrap: OnBootstrapMessage(bootstrap); return true;
            case LeaseLeadership: Parts.Context.Answer(LeadershipLease.None); return true;
            case TakeEffects: Parts.Context.Answer(new DueEffects([], NextIn: null)); return true;
            case GetStatus: Parts.Context.Sender.Tell(Inspector.Status()); return true;
            case ClusterRecovers news: OnClusterRecovers(news.Cluster); return true;
            case GetLog page: Inspector.OnGetLog(page); return true;
            case GetCommitPosition get: Archive.OnGetPosition(get); return true;
            case ReadCommitted read: Archive.OnRead(read); return true;
            case CommitHoldEnded: return true;
            case HeadsSeen seen: Signed?.OnHeadsSeen(seen); return true;
            default: return TransferHandler.Receive(message) || _snapshotRequests.Receive(message);
        }
    }

    public void OnStopping()
    {
        TransferHandler.EndTransfer(isStopping: true);
        Snapshots.OnStopping();
        Archive.OnStopping();
        Hibernation.OnStopping();
        Bootstrap.OnStopping();
    }

    private void OnClusterRecovers(ClusterId successor)
    {
        var (members, asker) = (Parts.State.Members, Parts.Context.Sender);
        if (successor.Supersedes(members.Successor ?? members.Cluster))
        {
            members.Successor = successor;
            Parts.Journal.Append(new SuccessorNamed(successor));
        }

        Parts.Send.WhenDurable(asker, Inspector.Status());
    }

    private void OnBootstrapMessage(BootstrapMessage message)
    {
        if (message is BootstrapPresence presence) Growth.OnPresence(presence);
        Bootstrap.AnswerAsMember(message);
    }

    private void OnClusterExists(ClusterExists exists)
    {
        Growth.OnClusterExists(exists);
        Membership.OnClusterExists(exists);
        Names.OnClusterExists(exists);
    }
}

/// <summary>The parts of a node from which its handlers are built. No handler gets this record.</summary>
internal sealed record NodeParts(
    NodeContext Context, RaftState State, DurableJournal Journal, DurableSender Send, ElectionTimer Election,
    StateMachineLink Machine, SharedByNodes Shared);
