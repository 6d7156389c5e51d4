using Akka.Event;
using Raft.Actors.Applying;
using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Storage;
using Raft.Actors.Telemetry;
using Raft.Actors.Tests.Configuration;
using Raft.Actors.Tests.Fixtures;
using Raft.Actors.Tests.Log;
using Raft.Actors.Tests.Storage;
using Raft.Actors.Watching;
using Xunit;

namespace Raft.Actors.Tests.Nodes;

public sealed class StateMachineLinkTests
{
    [Fact]
    public void The_journal_keeps_all_events_until_the_entries_that_it_has_to_read_from_them_are_applied()
    {
        var owner = new JournalOwner();
        var limits = new JournalLimits(100, 10_000, 100, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(30));
        var journal = new DurableJournal(owner, limits);
        journal.Append(new EntriesAppended(Logs.Entries(after: 0, 1, 1, 1)));
        journal.Flush();
        owner.FinishWrite();
        using var telemetry = new NodeTelemetry(new GroupId("default"), new NodeId("n1"), new StandingClock());
        var recovery = new RecoveryLog(new NodeId("n1"), NoLogger.Instance, () => TimeSpan.Zero);
        var link = new StateMachineLink(
            TestSettings.With(""), telemetry, journal, () => new TextMachine(), recovery, new ChangeLog(maxBytes: 1),
            new TestGuards().Integrity, new ReplicaStore(TestSettings.With(""), state: null!, folder: null, NoLogger.Instance));

        link.Reapply(new LogIndex(1), new LogIndex(3), _ => new Term(1), _ => { });
        link.OnApplied(new EntriesApplied(new LogIndex(2)));
        Assert.Equal(0, link.NeedsEventsAfter);

        link.OnApplied(new EntriesApplied(new LogIndex(3)));
        Assert.Equal(long.MaxValue, link.NeedsEventsAfter);
    }
}
