using Raft.Actors.Protocol;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>A node with few entries in memory reads the others from its journal.</summary>
public sealed class LogCacheTests : RaftScenario
{
    private const string Small = "raft.log-cache-bytes = 1\nraft.max-append-entries = 2";

    private long _term;

    [Fact]
    public void A_follower_that_is_far_behind_gets_entries_that_are_no_longer_in_memory()
    {
        LeaderWithFiveCommands();

        N2.Rejects(_term, rejected: 5, conflictTerm: null, conflictIndex: 2);
        N2.ExpectsAppend(previous: 1, 2, 3);
        N2.Accepts(_term, match: 3);
        N2.ExpectsAppend(previous: 3, 4, 5);
    }

    [Fact]
    public void Events_are_not_deleted_while_they_are_read()
    {
        LeaderWithFiveCommands();
        Disk.HoldReads();
        N2.Rejects(_term, rejected: 5, conflictTerm: null, conflictIndex: 2);
        N3.Sends(TakeSnapshot.Instance);
        N3.ExpectsAfterHeartbeats<SnapshotTaken>();
        DeletionIsDue();

        Disk.ReleaseReads();

        Assert.Equal(RaftRole.Leader, Status().Role);
        DeletionIsDue();
        Assert.True(Disk.Deleted > 0);
    }

    [Fact]
    public void A_page_of_the_log_begins_with_entries_that_are_no_longer_in_memory()
    {
        LeaderWithFiveCommands();

        N2.Sends(new GetLog(new LogIndex(1), Limit: 10));

        Assert.Equal([1L, 2L], N2.ExpectsAfterHeartbeats<LogPage>().Entries.Select(entry => entry.Index.Value));
    }

    [Fact]
    public void A_restarted_node_applies_committed_entries_that_are_not_in_memory()
    {
        LeaderWithFiveCommands();

        CrashAndRestart();

        Assert.Equal(["2:c0", "3:c1", "4:c2", "5:c3"], Applied.Take(4));
    }

    private void LeaderWithFiveCommands()
    {
        _term = EstablishedLeader(settings: Small);
        for (var i = 0; i < 5; i++)
        {
            var command = Client.Proposes($"c{i}");
            Settle();
            N3.Accepts(_term, match: i + 2);
            Client.ExpectsApplied(command, $"{i + 2}:c{i}");
        }

        Settle();
        N2.TakeAll();
    }
}
