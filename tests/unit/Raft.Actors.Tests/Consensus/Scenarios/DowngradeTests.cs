using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Actors.Tests.Fixtures;
using Raft.Actors.Tests.Serialization;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>A node that is started with an earlier release must not misread its own journal.</summary>
public sealed class DowngradeTests : RaftScenario
{
    [Theory]
    [InlineData(EntryKind.Upgrade, "")]
    [InlineData(EntryKind.SecondUpgrade, "-needs-newer-release")]
    [InlineData(EntryKind.KeyLifetime, "-needs-release-0.6")]
    public void Only_events_that_the_last_release_would_misread_have_a_manifest_that_it_rejects(EntryKind kind, string suffix)
    {
        var entries = EndingWith(kind);
        RaftEvent[] events = [new EntriesAppended(entries), new SnapshotEntriesSaved(new LogIndex(1), entries)];

        Assert.Equal([$"E3{suffix}", $"EC{suffix}"], events.Select(Bytes.Serializer.Manifest));
        Assert.Equal(entries, Assert.IsType<EntriesAppended>(Bytes.RoundTrip(events[0])).Entries);
        Assert.Equal(entries, Assert.IsType<SnapshotEntriesSaved>(Bytes.RoundTrip(events[1])).Entries);
    }

    [Fact]
    public void A_node_halts_at_an_entry_of_a_later_release_in_its_journal()
    {
        Disk.Store(
            new ClusterFormed(Cluster, new GroupId("default"), N1, [N1, N2.Id, N3.Id]),
            new TermStarted(new Term(1), null),
            new EntriesAppended(EndingWith((EntryKind)99)));

        Start();

        Assert.Contains("entry 2 of its journal needs a newer release", HaltReason(), StringComparison.Ordinal);
    }

    private static LogEntry[] EndingWith(EntryKind kind) =>
        [new(new LogIndex(1), new Term(1), EntryKind.NoOp, default), new(new LogIndex(2), new Term(1), kind, default)];
}
