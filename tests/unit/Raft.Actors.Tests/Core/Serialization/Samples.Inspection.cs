using Raft.Actors.Protocol;

namespace Raft.Actors.Tests.Serialization;

/// <summary>Samples of what nodes and processes report about themselves.</summary>
internal static partial class Samples
{
    private static IEnumerable<object> OfNodes() =>
    [
        GetStatus.Instance,
        new NodeStatus(
            N1,
            Cluster,
            new GroupId("orders"),
            RaftRole.Candidate,
            Term7,
            N1,
            N2,
            new LogIndex(298),
            new LogIndex(297),
            new LogIndex(302),
            new Term(6),
            new LogIndex(100),
            new LogIndex(301),
            [new MemberStatus(N1, "127.0.0.1:4053")],
            new LogIndex(90),
            TimeSpan.FromMilliseconds(731),
            TimeSpan.FromMilliseconds(302),
            AwaitsReadmission: true),
        new NodeStatus(
            N1,
            Cluster,
            new GroupId("orders"),
            RaftRole.Candidate,
            Term7,
            N1,
            N2,
            new LogIndex(298),
            new LogIndex(297),
            new LogIndex(302),
            new Term(6),
            new LogIndex(100),
            new LogIndex(301),
            [new MemberStatus(N1, "127.0.0.1:4053")],
            new LogIndex(90),
            TimeSpan.FromMilliseconds(731),
            TimeSpan.FromMilliseconds(302)),
        new NodeStatus(
            N1,
            Cluster,
            new GroupId("orders"),
            RaftRole.Leader,
            Term7,
            N1,
            N2,
            new LogIndex(298),
            new LogIndex(297),
            new LogIndex(302),
            new Term(6),
            new LogIndex(100),
            new LogIndex(301),
            [new MemberStatus(N1, "127.0.0.1:4053"), new MemberStatus(N2, "127.0.0.2:4053")],
            new LogIndex(1)),
        new NodeStatus(
            N1,
            Cluster,
            new GroupId("orders"),
            RaftRole.Follower,
            Term.Zero,
            null,
            null,
            LogIndex.Zero,
            LogIndex.Zero,
            LogIndex.Zero,
            Term.Zero,
            LogIndex.Zero,
            LogIndex.Zero,
            [],
            new LogIndex(1)),
    ];

    private static IEnumerable<object> OfTheMonitor() =>
    [
        new MonitoringRequested(IsWatched: true) { Group = new GroupId("orders") },
        new MonitoringRequested(IsWatched: true),
        new MonitoringRequested(IsWatched: false),
        new LeaderActivity(N1, Term7, 1234.5, TimeSpan.FromMicroseconds(950), TimeSpan.FromMicroseconds(5800)),
        new LeaderActivity(N1, Term7, 0, null, null),
    ];

    private static IEnumerable<object> OfProcesses() =>
    [
        new GetLog(new LogIndex(300), Limit: 20),
        new LogPage(EntriesOfSessions, new LogIndex(301), new LogIndex(300), new LogIndex(302)),
        new LogPage(EntriesOfSessions, new LogIndex(301), new LogIndex(300), new LogIndex(302))
        {
            FirstIndex = new LogIndex(300),
        },
        new GetActors("/user/raft-orders", Depth: 3, Limit: 20),
        new ActorTree(
            "akka.tcp://raft@127.0.0.1:4053",
            [
                new ActorView("/user/raft-orders", "RaftNodeSupervisor", Queued: 7, Children: 1),
                new ActorView("/temp/$a", "FutureActorRef<Object>", null, 0),
            ],
            IsCut: true),
        GetDiagnostics.Instance,
        new NodeDiagnostics(
            N1,
            [new NamedText("raft.pre-vote", "on")],
            [new NamedText("Akka.NET", "1.5.74")],
            [new PeerView(N2, 850, -1200, 40) { LinkRenewals = 3, LinkRenewedMillisecondsAgo = 7000 }],
            new DiskDiagnostics("/data", 1L << 40, 1L << 41, 1 << 20, "wal, synchronous 2", [900, 1100], "The disk is full.")),
        new NodeDiagnostics(
            N1,
            [new NamedText("raft.pre-vote", "on")],
            [new NamedText("Akka.NET", "1.5.74")],
            [new PeerView(N2, 850, -1200, 40), new PeerView(N1, null, null, null)],
            new DiskDiagnostics("/data", 1L << 40, 1L << 41, 1 << 20, "wal, synchronous 2", [900, 1100], "The disk is full.")),
        new NodeDiagnostics(N1, [], [], [], Disk: null),
        new NodeDiagnostics(N1, [], [], [], new DiskDiagnostics("/data", 1, 2, 3, "wal", [4], null) { JournalLogBytes = 5 }),
        new DiagnosticsPing(N1),
        new DiagnosticsPong(1_700_000_000_000),
        new LinkProbe(N1, HearsNothing: true),
        new LinkProbe(N1, HearsNothing: false),
        new ProcessSignal(N1, Epoch: 1L << 40),
        new AppendEntries(Cluster, N1, Term7, new LogIndex(299), new Term(6), [], new LogIndex(299), round: 41)
        {
            HibernationEpoch = 1L << 40,
        },
        new AppendAccepted(Cluster, N2, Term7, new LogIndex(299), round: 41) { HibernationEpoch = 1L << 41 },
        new RpcBatch([new GroupMessage(new GroupId("orders"), new VoteGranted(Cluster, N2, Term7) { Journal = Journal })])
        {
            IsUrgent = true,
        },
        new RpcBatch([new GroupMessage(new GroupId("orders"), new VoteGranted(Cluster, N2, Term7) { Journal = Journal })]),
        new RpcBatch([]),
    ];

    private static NodeStatus WholeStatus => new NodeStatus(
        N1,
        Cluster,
        new GroupId("orders"),
        RaftRole.Leader,
        Term7,
        N1,
        N1,
        new LogIndex(298),
        new LogIndex(297),
        new LogIndex(302),
        new Term(6),
        new LogIndex(100),
        new LogIndex(301),
        [new MemberStatus(N1, "127.0.0.1:4053") { Phase = MemberPhase.Leaving }],
        new LogIndex(90),
        TimeSpan.FromMilliseconds(731),
        TimeSpan.FromMilliseconds(302),
        AwaitsReadmission: true)
    {
        Followers = [new FollowerStatus(N2, IsReached: true, new LogIndex(17), TimeSpan.FromSeconds(3))],
        Learners =
        [
            new LearnerStatus(N2, "127.0.0.2:4053")
            {
                WillVote = true,
                Replaces = N1,
                IsReached = true,
                CaughtUpPercent = 40,
            },
            new LearnerStatus(N2, ""),
        ],
        IsChangingMembers = true,
        IsRemoved = true,
    };

    private static IEnumerable<object> OfFollowersAndPeers() =>
    [
        new NodeStatus(
            N1,
            Cluster,
            new GroupId("orders"),
            RaftRole.Leader,
            Term7,
            N1,
            N1,
            new LogIndex(298),
            new LogIndex(297),
            new LogIndex(302),
            new Term(6),
            new LogIndex(100),
            new LogIndex(301),
            [new MemberStatus(N1, "127.0.0.1:4053"), new MemberStatus(N2, "127.0.0.2:4053")],
            new LogIndex(90),
            TimeSpan.FromMilliseconds(731),
            TimeSpan.FromMilliseconds(302),
            AwaitsReadmission: true)
        {
            Followers = [new FollowerStatus(N2, IsReached: true, new LogIndex(17), TimeSpan.FromSeconds(3))],
        },
        new NodeDiagnostics(
            N1,
            [new NamedText("raft.pre-vote", "on")],
            [new NamedText("Akka.NET", "1.5.74")],
            [
                new PeerView(N2, 850, 2, 40)
                {
                    LinkRenewals = 3,
                    LinkRenewedMillisecondsAgo = 9_000,
                    Hears = [new HeardNode(N1, 12)],
                },
            ],
            new DiskDiagnostics("/data", 1L << 40, 1L << 41, 1 << 20, "wal, synchronous 2", [900, 1100], "The disk is full.")
            {
                JournalLogBytes = 1 << 22,
                JournalDamage = "event 7 has changed",
            }),
        new DiagnosticsPing(N1, AsksOn: true),
        new DiagnosticsPong(1_700_000_000_000) { Heard = [new HeardNode(N2, 7)] },
    ];
}
