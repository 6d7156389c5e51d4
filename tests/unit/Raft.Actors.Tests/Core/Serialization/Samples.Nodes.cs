using Raft.Actors.Protocol;

namespace Raft.Actors.Tests.Serialization;

/// <summary>Samples of what nodes send each other.</summary>
internal static partial class Samples
{
    private static IEnumerable<object> BetweenNodes() =>
    [
        new RequestVote(Cluster, N1, Term7, new LogIndex(300), new Term(6), isTransfer: true),
        new RequestVote(Cluster, N1, Term7, new LogIndex(300), new Term(6)),
        new RequestPreVote(Cluster, N1, Term7, attempt: 1L << 50, new LogIndex(300), new Term(6)),
        new PreVoteGranted(Cluster, N2, Term7, attempt: 1L << 50),
        new PreVoteDenied(Cluster, N2, Term7, attempt: 1L << 50, VoteDenial.LeaderIsKnown),
        new TimeoutNow(Cluster, N1, Term7),
        new RequestReadIndex(Cluster, N2, Term7, ReadId: 1L << 50),
        new ReadIndexGranted(Cluster, N1, Term7, ReadId: 1L << 50, new LogIndex(300)),
        new VoteGranted(Cluster, N2, Term7),
        new VoteDenied(Cluster, N2, Term7, VoteDenial.LogNotUpToDate),
        new VoteDenied(Cluster, N2, Term7, VoteDenial.StaleTerm),
        new AppendEntries(
            Cluster, N1, Term7, new LogIndex(299), new Term(6), EntriesOfSessions, new LogIndex(298), round: 41)
        {
            Traces = [new EntryTrace(new LogIndex(300), Trace)],
        },
        new AppendEntries(
            Cluster, N1, Term7, new LogIndex(299), new Term(6), EntriesOfSessions, new LogIndex(298), round: 41),
        new AppendEntries(Cluster, N1, Term7, new LogIndex(299), new Term(6), Entries, new LogIndex(298), round: 41),
        new AppendEntries(Cluster, N1, new Term(1), LogIndex.Zero, Term.Zero, [], LogIndex.Zero, round: 0),
        new AppendAccepted(Cluster, N2, Term7, new LogIndex(302), round: 41, LeadershipPreference.Avoid),
        new AppendAccepted(Cluster, N2, Term7, new LogIndex(302), round: 41),
        new AppendRejected(Cluster, N2, Term7, new LogIndex(299), new Term(5), new LogIndex(250), round: 41),
        new AppendRejected(Cluster, N2, Term7, new LogIndex(299), null, new LogIndex(250), round: 41),
        new AppendOutdated(Cluster, N2, new Term(8)),
        new InstallSnapshot(Cluster, N1, Term7, Last, length: 1000, offset: 512, Bytes("state"), part: 3, round: 41)
        {
            Incarnations = Plan.Participants,
        },
        new InstallSnapshot(Cluster, N1, Term7, Last, length: 1000, offset: 512, Bytes("state"), part: 3, round: 41),
        new InstallSnapshot(
            Cluster, N1, Term7, Last with { Time = TimeSpan.Zero }, length: 1000, offset: 1000, default, part: 4, round: 41),
        new SnapshotReceived(Cluster, N2, Term7, new LogIndex(300), Offset: 517, Part: 3, Round: 41),
        new RpcRefused(Cluster, N2, Term7, "n1 is no member of this group"),
        new JournalForgot(Cluster, N2, Term7, Number: 1L << 51, Position: 900),
        new NodeDown(N1, "the journal is damaged", IsHalted: true),
    ];

    private static IEnumerable<object> WithoutACluster() =>
    [
        new BootstrapPresence(Plan.Participants[0], Expect: 3),
        new ProposeBootstrap(Plan),
        new BootstrapPromise(Plan, Plan.Participants[1]),
        new BootstrapDropped(Cluster),
        new ClusterExists(Cluster, N1, [N1, N2, new NodeId("n3")]) { Incarnations = Plan.Participants },
        new ClusterExists(Cluster, N1, [N1, N2, new NodeId("n3")]),
    ];
}
