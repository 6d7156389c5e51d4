using System.Text;
using Raft.Actors.Events;
using Raft.Actors.Protocol;

namespace Raft.Actors.Tests.Serialization;

/// <summary>
/// At least one message of every type that leaves the process. The first of a type has no field at its default, so that a
/// forgotten field is noticed; the others show what may be absent.
/// </summary>
internal static partial class Samples
{
    private static readonly ClusterId Cluster = new("c-81677e08");
    private static readonly NodeId N1 = new("n1");
    private static readonly NodeId N2 = new("n2");
    private static readonly Term Term7 = new(7);

    private static readonly BootstrapPlan Plan = new(Cluster, [new Incarnation(N1, 1L << 50), new Incarnation(N2, 7)]);

    private static readonly ClusterConfiguration Members = new(
        [new ConfiguredMember(N1, 1L << 50, "127.0.0.1:4053") { WillVote = true, Replaces = N2, IsSpare = true }],
        [new ConfiguredMember(N2, 7, "127.0.0.1:4054") { WillVote = true, Replaces = N1, IsSpare = true }],
        [new ConfiguredMember(new NodeId("n3"), 8, "127.0.0.1:4055") { WillVote = true, Replaces = N1, IsSpare = true }]);

    private static readonly LogPoint Last = new(new LogIndex(300), new Term(6), TimeSpan.FromMilliseconds(5000));

    private static readonly ClusterFormed Formed = new(Cluster, new GroupId("orders"), N1, [N1, N2, new NodeId("n3")]);

    private static readonly ClusterFormed Changed = Formed with { Participants = Plan.Participants, Members = Members };

    private static readonly LogEntry[] Entries =
    [
        new(new LogIndex(300), new Term(6), EntryKind.Command, Bytes("red")),
        new(new LogIndex(301), Term7, EntryKind.NoOp, default),
        new(new LogIndex(302), Term7, EntryKind.Command, Bytes("blue")),
    ];

    private static readonly LogEntry[] EntriesOfSessions =
    [
        new(new LogIndex(300), new Term(6), EntryKind.Command, Bytes("red"))
        {
            Time = TimeSpan.FromMilliseconds(5000),
            Origin = new SessionCommand(new SessionId(250), Sequence: 9, Acknowledged: 7),
        },
        new(new LogIndex(301), Term7, EntryKind.NoOp, default) { Time = TimeSpan.FromMilliseconds(5000) },
        new(new LogIndex(302), Term7, EntryKind.OpenSession, Bytes("limits")) { Time = TimeSpan.FromMilliseconds(5100) },
        new(new LogIndex(303), Term7, EntryKind.Command, Bytes("blue"))
        {
            Time = TimeSpan.FromMilliseconds(5200),
            Origin = new KeyedCommand(new IdempotencyKey("order 17")),
        },
    ];

    private static readonly TraceParent Trace = new("00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01");

    private static readonly JournalStamp Journal = new(1L << 51, Position: 812, AwaitsReadmission: true);

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private static readonly Propose Repeated = new(
    [
        new Proposal(1, Bytes("put"))
        {
            Origin = new SessionCommand(new SessionId(250), Sequence: 9, Acknowledged: 7),
            Trace = Trace,
            IsRepeated = true,
        },
    ])
    {
        Cluster = Cluster,
    };

    public static IReadOnlyList<object> All { get; } = WithHistories(WithRelease(WithDispute(WithKeyLifetime(WithLending(
        WithStores(WithVersions(WithMoves(WithClientMessages(WithRecoveryNumbers(
    [
        new BootstrapPresence(Plan.Participants[0], Expect: 3) { Joins = true, IsAbandoned = true },
        new LeaderIs(IsSelf: true, Path: "a", Term7) { Cluster = Cluster, Voters = 3, LogTime = 1.5 * Second },
        Repeated with
        {
            Proposals =
                [Repeated.Proposals[0] with { WasSent = true, AgeMilliseconds = 1500, NewsAt = -Second, Metadata = Bytes("m") }],
        },
        Repeated with
        {
            Proposals = [Repeated.Proposals[0] with { WasSent = true, AgeMilliseconds = 1500, NewsAt = -Second }],
        },
        new RecoveryRepeated(Cluster, N2),
        new RpcRefused(Cluster, N2, Term7, "x") { Journal = Journal, IsRemoved = true, IsAlone = true, HasSeveralVoters = true },
        Repeated with { Proposals = [Repeated.Proposals[0] with { WasSent = true }] },
        Repeated,
        WithSignatures().OfType<SnapshotBytes>().First() with { JournalCluster = Cluster },
        new ClientQuery([new Query(2, Bytes("get")) { IsBarrier = true }], ReadConsistency.Stale) { Cluster = Cluster },
        .. WithDecisions(),
        .. WithComparisons(),
        .. WithJournals(WithRemovals()),
        WithSignatures().OfType<NodeStatus>().First() with { RoleReason = "n2 leads", PreVoteRounds = 2, Host = "3f2a9c1b7d0e" },
        WithSignatures().OfType<NodeStatus>().First() with { RoleReason = "n2 leads", PreVoteRounds = 2 },
        .. WithJournals(WithSignatures()),
        .. WithJournals(WithAlarms()),
        .. WithJournals(WithHibernation()),
        .. WithFullDisks(),
        .. WithJournals(WithHashes()),
        .. WithJournals(WithMembers()),
        .. WithJournals(BetweenNodes()),
        .. WithoutACluster(),
        .. ForOneCluster(),
        .. WithClients(),
        .. OfMembers(),
        .. OfFollowersAndPeers(),
        .. OfSnapshots(),
        .. OfNodes(),
        .. OfTheMonitor(),
        .. OfProcesses(),
        .. InTheJournal(),
        new GetChanges(Cluster, new GroupId("orders"), new LogIndex(300), Offset: 512),
        new ChangesPage(new LogIndex(300), new LogIndex(302), Bytes("changes")),
        new HoldEffects("n1", Milliseconds: 100) { Freezes = true },
        new EffectsHeld(WasHeld: true) { CoversCalls = true, Obstacle = "x", WaitMilliseconds = 5 },
        new GetProcessReport(Bytes("?")),
        new GetProcessReport(),
        new ProcessReported(Bytes("{}")),
        new RecoverSystemGroup(new ClusterId("c"), IndexFloor: 7, TermFloor: 8),
    ]))))))))));

    public static IEnumerable<RaftEvent> Events => All.OfType<RaftEvent>();

    /// <summary>Every RPC contains the sender's journal; those of older versions don't.</summary>
    private static IEnumerable<object> WithJournals(IEnumerable<object> samples)
    {
        var types = new HashSet<Type>();
        foreach (var sample in samples)
        {
            if (sample is RaftRpc rpc && types.Add(rpc.GetType())) yield return rpc with { Journal = Journal };
            yield return sample;
        }
    }

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);
}
