using Raft.Actors.Protocol;

namespace Raft.Actors.Tests.Serialization;

/// <summary>Samples of the requests of clients and operators, and of their answers.</summary>
internal static partial class Samples
{
    private static IEnumerable<object> ForOneCluster() =>
    [
        new Propose(
        [
            new Proposal(1, Bytes("put"))
            {
                Origin = new SessionCommand(new SessionId(250), Sequence: 9, Acknowledged: 7),
                Trace = Trace,
            },
        ])
        {
            Cluster = Cluster,
        },
        new ClientQuery([new Query(2, Bytes("get"))], ReadConsistency.Stale) { Cluster = Cluster },
        new FindLeader { Cluster = Cluster },
        new LeaderIs(IsSelf: true, Path: "akka.tcp://raft@127.0.0.1:4053/user/raft-default/node", Term7)
        {
            Cluster = Cluster,
            Voters = 3,
        },
        new TransferLeadership(N2) { Cluster = Cluster },
        new TakeSnapshot { Cluster = Cluster },
        new GetLog(new LogIndex(300), Limit: 20) { Cluster = Cluster },
    ];

    private static IEnumerable<object> WithClients() =>
    [
        new Propose(
        [
            new Proposal(1, Bytes("put"))
            {
                Origin = new SessionCommand(new SessionId(250), Sequence: 9, Acknowledged: 7),
                Trace = Trace,
            },
        ]),
        new Propose(
        [
            new Proposal(1, Bytes("put")) { Origin = new SessionCommand(new SessionId(250), Sequence: 9, Acknowledged: 7) },
            new Proposal(2, default) { Kind = EntryKind.OpenSession },
            new Proposal(3, Bytes("put")) { Origin = new KeyedCommand(new IdempotencyKey("order 17")) },
        ]),
        new Propose([new Proposal(1, Bytes("put")), new Proposal(1L << 40, Bytes("delete"))]),
        new ClientQuery([new Query(2, Bytes("get"))], ReadConsistency.Stale),
        new ClientQuery([new Query(3, Bytes("range"))], ReadConsistency.Linearizable),
        new ClientReplies(
        [
            new CommandApplied(1, new LogIndex(302), Term7, Bytes("done")),
            new QueryAnswered(2, new LogIndex(301), Bytes("red")),
            new NotLeader(3),
            new Overloaded(4),
            new RequestRefused(5, "The command is too large."),
            new OutcomeUnknown(6, "The leader of term 7 lost its office."),
        ]),
        new ClientReplies(
        [
            new SessionOpened(1, new SessionId(302)),
            new SessionExpired(2),
            new OutcomeUnknown(3, "The result is too large.") { IsFinal = true },
        ]),
        FindLeader.Instance,
        new LeaderIs(IsSelf: true, Path: "akka.tcp://raft@127.0.0.1:4053/user/raft-default/node", Term7),
        new LeaderIs(IsSelf: false, Path: null, Term.Zero),
        new TransferLeadership(N2),
        new TransferLeadership(Target: null),
        new LeadershipTransferred(N1, N2, Term7),
        new TransferRefused(TransferRefusal.TimedOut, "n2 did not take over in time."),
    ];

    private static IEnumerable<object> OfSnapshots() =>
    [
        TakeSnapshot.Instance,
        new SnapshotTaken(N1, new LogIndex(300), Bytes: 1000),
        new SnapshotRefused("n1 is down."),
    ];

    private static IEnumerable<object> OfMembers() =>
    [
        new ChangeMembers(MembersChange.Replace(N1, N2) with { IsForced = true }) { Cluster = Cluster },
        new ChangeMembers(MembersChange.Add(N2)),
        new ChangeMembers(MembersChange.Add(N2) with { IfVoters = "n1" }),
        new MembersRefused(MembersRefusal.NoQuorum, "n3 does not answer."),
        WholeStatus,
    ];
}
