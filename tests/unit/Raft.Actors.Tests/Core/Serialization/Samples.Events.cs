using Raft.Actors.Events;
using Raft.Actors.Protocol;

namespace Raft.Actors.Tests.Serialization;

/// <summary>Samples of the events in the journal.</summary>
internal static partial class Samples
{
    private static IEnumerable<object> InTheJournal() =>
    [
        Formed with { Participants = Plan.Participants },
        Formed,
        new TermStarted(Term7, N2),
        new TermStarted(Term7, null),
        new EntriesAppended(EntriesOfSessions) { Committed = new LogIndex(298) },
        new EntriesAppended(EntriesOfSessions),
        new EntriesAppended(Entries),
        new LogTruncated(new LogIndex(300)),
        new JournalBegun(new GroupId("orders"), Plan.Participants[0], IsSuccessor: true),
        new JournalBegun(new GroupId("orders"), Plan.Participants[0]),
        new ReadmissionSought(Formed with { Participants = Plan.Participants }, Plan.Participants[0]),
        new Readmitted(new LogIndex(300)),
        new BootstrapPromised(Plan),
        new BootstrapWithdrawn(Cluster),
        new SnapshotPartSaved(new LogIndex(300), Offset: 512, Bytes("state")),
        new SnapshotEntriesSaved(new LogIndex(301), EntriesOfSessions),
        new SnapshotSaved(
            Formed with { Participants = Plan.Participants },
            Plan.Participants[0],
            Term7,
            N2,
            new LogPoint(new LogIndex(301), Term7, TimeSpan.FromMilliseconds(5000)),
            Bytes: 1000,
            new LogPoint(new LogIndex(299), new Term(6), TimeSpan.FromMilliseconds(4900)),
            EntriesOfSessions)
        {
            Kept = 3,
            Incarnations = Plan.Participants,
            AwaitsReadmission = true,
        },
        new SnapshotSaved(
            Formed with { Participants = Plan.Participants },
            Plan.Participants[0],
            Term7,
            N2,
            new LogPoint(new LogIndex(301), Term7, TimeSpan.FromMilliseconds(5000)),
            Bytes: 1000,
            new LogPoint(new LogIndex(299), new Term(6), TimeSpan.FromMilliseconds(4900)),
            EntriesOfSessions)
        {
            Incarnations = Plan.Participants,
            AwaitsReadmission = true,
        },
        new SnapshotSaved(
            Formed,
            Plan.Participants[0],
            Term7,
            N2,
            new LogPoint(new LogIndex(301), Term7, TimeSpan.FromMilliseconds(5000)),
            Bytes: 1000,
            new LogPoint(new LogIndex(299), new Term(6), TimeSpan.FromMilliseconds(4900)),
            EntriesOfSessions),
        new SnapshotSaved(
            Formed,
            Self: null,
            Term7,
            VotedFor: null,
            Last with { Time = TimeSpan.Zero },
            Bytes: 5,
            Last with { Time = TimeSpan.Zero },
            Entries: []),
    ];
}
