using Raft.Actors.Protocol;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Scenarios;

/// <summary>A leader sends its state to a follower that lacks compacted entries (Raft §7, Figure 13, sender).</summary>
public sealed class SendSnapshotTests : RaftScenario
{
    private const string KeepNone = "raft.snapshot-keep-entries = 0\nraft.snapshot-chunk-bytes = 20";

    private long _term;

    [Fact]
    public void A_follower_gets_a_snapshot_when_it_lacks_the_leaders_first_entry()
    {
        CompactedLeader();
        var first = Lacks(N2);
        Assert.Equal((3, 0, 20), (first.Last.Index.Value, first.Offset, first.Data.Length));
    }

    [Fact]
    public void Parts_follow_each_other_and_then_entries()
    {
        CompactedLeader();
        var (bytes, length) = (0L, long.MaxValue);
        for (var part = Lacks(N2); bytes < length; part = bytes < length ? N2.Expects<InstallSnapshot>() : part)
        {
            Assert.Equal(bytes, part.Offset);
            (bytes, length) = (bytes + part.Data.Length, part.Length);
            Receives(N2, part, bytes);
            Settle();
        }

        N2.ExpectsNothing();
        N2.Accepts(_term, match: 3);
        N2.ExpectsAppend(previous: 3, 4);
    }

    [Fact]
    public void Heartbeats_go_on_and_one_that_is_answered_shows_that_the_first_part_was_lost()
    {
        CompactedLeader();
        var part = Lacks(N2);
        HeartbeatIntervalPasses();
        var heartbeat = N2.Expects<AppendEntries>();
        Assert.Equal((3, 0), (heartbeat.PreviousIndex.Value, heartbeat.Entries.Count));
        N2.ExpectsNothing();
        N2.Rejects(_term, rejected: 3, conflictTerm: null, conflictIndex: 1, heartbeat.Round);
        var again = N2.ExpectsAfterHeartbeats<InstallSnapshot>();
        Assert.Equal((part.Offset, part.Part + 1), (again.Offset, again.Part));
    }

    [Fact]
    public void A_follower_that_has_some_parts_from_before_gets_the_others()
    {
        CompactedLeader();
        Receives(N2, Lacks(N2), 25);
        Assert.Equal(25, N2.ExpectsAfterHeartbeats<InstallSnapshot>().Offset);
    }

    [Fact]
    public void A_follower_that_lost_what_it_had_gets_it_again()
    {
        CompactedLeader();
        var first = Lacks(N2);
        Receives(N2, first, 20);
        N2.TakeAll();
        Receives(N2, first with { Part = first.Part + 1 }, 0);
        Assert.Equal(0, N2.ExpectsAfterHeartbeats<InstallSnapshot>().Offset);
    }

    [Fact]
    public void Entries_after_a_snapshot_that_is_on_its_way_are_not_dropped()
    {
        CompactedLeader();
        var part = Lacks(N2);
        var id = Client.Proposes("x");
        N3.TakeAll();
        N3.Accepts(_term, match: 5);
        Client.ExpectsApplied(id, "5:x");
        N3.Sends(TakeSnapshot.Instance);
        Assert.Equal(5, N3.ExpectsAfterHeartbeats<SnapshotTaken>().Index.Value);
        Assert.Equal([4L, 5L], Log.Select(e => e.Index.Value));
        N2.TakeAll();
        N2.Accepts(_term, match: part.Last.Index.Value);
        N2.ExpectsAppend(previous: 3, 4, 5);
    }

    /// <summary>The scenario of etcd-io/raft pull request 31: the leader's window to the follower is full and stays so.</summary>
    [Fact]
    public void A_follower_whose_messages_are_lost_gets_a_snapshot_when_its_next_entries_are_compacted()
    {
        _term = EstablishedLeader(settings: KeepNone + "\nraft.max-inflight-appends = 2");
        N2.Accepts(_term, match: 1);
        foreach (var command in new[] { "a", "b", "c" })
        {
            var id = Client.Proposes(command);
            Settle();
            N3.Accepts(_term, match: Log[^1].Index.Value);
            Client.ExpectsApplied(id, $"{Log[^1].Index}:{command}");
        }

        N3.Sends(TakeSnapshot.Instance);
        Assert.Equal(4, N3.ExpectsAfterHeartbeats<SnapshotTaken>().Index.Value);
        N2.TakeAll();

        HeartbeatIntervalPasses();
        var heartbeat = N2.Expects<AppendEntries>();
        N2.Rejects(_term, heartbeat.PreviousIndex.Value, conflictTerm: null, conflictIndex: 2, heartbeat.Round);

        Assert.Equal(4, N2.ExpectsAfterHeartbeats<InstallSnapshot>().Last.Index.Value);
        N2.Accepts(_term, match: 4);
        Client.Proposes("d");
        N2.ExpectsAppend(previous: 4, 5);
    }

    /// <summary>After a change of leaders a follower may have installed the snapshot of the leader before.</summary>
    [Fact]
    public void A_follower_that_has_an_older_snapshot_than_the_one_on_its_way_gets_the_entries_after_it()
    {
        CompactedLeader(keep: 1);
        _term = WinElectionAgain();
        N2.Rejects(_term, rejected: 3, conflictTerm: null, conflictIndex: 1);
        N2.ExpectsAppend(previous: 2, 3, 4);
        N2.Rejects(_term, rejected: 2, conflictTerm: null, conflictIndex: 1);
        Assert.Equal(3, N2.ExpectsAfterHeartbeats<InstallSnapshot>().Last.Index.Value);

        N2.Accepts(_term, match: 2);

        N2.ExpectsAppend(previous: 2, 3, 4);
    }

    [Fact]
    public void A_snapshot_is_not_sent_while_a_newer_one_is_about_to_drop_the_entries_after_it()
    {
        CompactedLeader();
        _term = WinElectionAgain();
        N3.Accepts(_term, match: 4);
        Disk.Hold();
        N3.Sends(TakeSnapshot.Instance);
        Settle();

        N2.Rejects(_term, rejected: 3, conflictTerm: null, conflictIndex: 1);
        Settle();
        Assert.DoesNotContain(N2.TakeAll(), message => message is InstallSnapshot);

        DiskCatchesUp();
        HeartbeatIntervalPasses();
        var heartbeat = N2.Expects<AppendEntries>();
        N2.Rejects(_term, heartbeat.PreviousIndex.Value, conflictTerm: null, conflictIndex: 1, heartbeat.Round);
        Assert.Equal(4, N2.ExpectsAfterHeartbeats<InstallSnapshot>().Last.Index.Value);
    }

    [Fact]
    public void A_silent_follower_is_given_up_and_found_again()
    {
        CompactedLeader();
        Lacks(N2);
        Advance(TimeSpan.FromSeconds(2));
        HeartbeatIntervalPasses();
        N2.TakeAll();
        HeartbeatIntervalPasses();
        var heartbeat = N2.Expects<AppendEntries>();
        Assert.Equal(3, heartbeat.PreviousIndex.Value);
        N2.Rejects(_term, rejected: 3, conflictTerm: null, conflictIndex: 1, heartbeat.Round);
        Settle();
        Assert.Equal(0, N2.Expects<InstallSnapshot>().Offset);
    }

    [Fact]
    public void The_requested_page_of_the_log_starts_before_its_first_entry()
    {
        CompactedLeader();
        N3.Sends(new GetLog(new LogIndex(1), Limit: 10));
        var page = N3.ExpectsAfterHeartbeats<LogPage>();
        Assert.Equal((4, 3), (page.FirstIndex.Value, page.LastIndex.Value));
        Assert.Empty(page.Entries);
    }

    /// <summary>A leader of three entries and a snapshot of all, which has replaced them except the newest ones.</summary>
    private void CompactedLeader(int keep = 0)
    {
        _term = EstablishedLeader(Terms(1, 1), settings: $"{KeepNone}\nraft.snapshot-keep-entries = {keep}");
        N3.Sends(TakeSnapshot.Instance);
        Assert.Equal(3, N3.ExpectsAfterHeartbeats<SnapshotTaken>().Index.Value);
        N2.TakeAll();
        N3.TakeAll();
    }

    /// <summary>The follower started over: it lacks everything.</summary>
    private InstallSnapshot Lacks(Peer follower)
    {
        _term = WinElectionAgain();
        follower.Rejects(_term, rejected: 3, conflictTerm: null, conflictIndex: 1);
        Settle();
        return follower.ExpectsAfterHeartbeats<InstallSnapshot>();
    }

    private long WinElectionAgain()
    {
        N3.Heartbeats(_term + 1, (3, _term));
        Settle();
        var term = WinElection();
        foreach (var peer in new[] { N2, N3 }) peer.TakeAll();
        return term;
    }

    private void Receives(Peer follower, InstallSnapshot part, long offset) => follower.Sends(new SnapshotReceived(
        Cluster, follower.Id, new Term(_term), part.Last.Index, offset, part.Part, part.Round));
}
