using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue.Leases;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Raft.Coordination;
using Xunit;
using static Raft.Simulation.Tests.Scenarios.StoreScenario;

namespace Raft.Simulation.Tests.Scenarios;

/// <summary>The store's leases and locks, together with what else happens to a group (docs/design/store.md).</summary>
public sealed class StoreScenarioTests
{
    private const string Hibernating = "raft.hibernate-after = 2s";

    private static readonly Command Grant = new() { GrantLease = 60_000 };

    /// <summary>In etcd-io/etcd#15247 a leader whose disk stood still revoked leases that its successor had renewed.</summary>
    [Theory]
    [InlineData("disk")]
    [InlineData("process")]
    [InlineData("network")]
    public void A_leader_that_was_stuck_does_not_end_a_lease_that_its_successor_renews(string stuck)
    {
        using var store = new StoreScenario();
        var (cluster, former, lease) = (store.Cluster, store.Leader, store.Contend(seconds: 6));
        if (stuck == "process") cluster.Pause(former);
        else if (stuck == "network") cluster.Isolate(former);
        else cluster.HoldDisk(former);
        if (stuck == "disk") store.Propose(Grant);
        store.AwaitSuccessor();
        KeepAlive(store, lease, seconds: 10);

        if (stuck == "process") cluster.Resume(former);
        else if (stuck == "network") cluster.Heal();
        else cluster.ReleaseDisk(former);
        KeepAlive(store, lease, seconds: 2);
        cluster.Transfer(store.Leader, former);
        store.AwaitSuccessor();

        Assert.Equal(former, store.Leader);
        KeepAlive(store, lease, seconds: 2);
    }

    [Fact]
    public void An_expiry_that_only_a_deposed_leader_has_in_its_log_ends_nothing()
    {
        using var store = new StoreScenario();
        var (former, lease) = (store.Leader, store.Contend(seconds: 2));
        store.Pass(1.9);
        store.Cluster.Isolate(former);
        store.AwaitSuccessor();
        Assert.Contains(
            store.Cluster.Sent<AppendEntries>(former).SelectMany(append => append.Entries),
            entry => entry.Kind == EntryKind.Command && Command.Parser.ParseFrom(entry.Command.Span).TimeRecord is not null);
        KeepAlive(store, lease, seconds: 1);

        store.Cluster.Heal();

        KeepAlive(store, lease, seconds: 3);
        store.Cluster.ExpectConverged();
    }

    [Fact]
    public void A_limited_client_does_not_revoke_a_lease_that_gets_another_key_while_its_request_is_under_way()
    {
        using var store = new StoreScenario();
        var shop = new Scope { Prefixes = { "shop/" } };
        var lease = ResultOf(store.Propose(new Command(Grant) { Scope = shop })).Lease;
        var followers = store.Cluster.Others(store.Leader);
        store.Cluster.HoldDisk(followers);
        store.Propose(new Command { Lock = new Contender { Name = "bank", Lease = lease } }).ExpectUnderWay();
        var revoke = store.Propose(new Command { RevokeLease = lease, Scope = shop });
        revoke.ExpectUnderWay();

        store.Cluster.ReleaseDisk(followers);

        Assert.Equal(StoreOutcome.LeaseOutOfScope, ResultOf(revoke).Outcome);
        store.Cluster.Isolate(store.Leader);
        store.AwaitSuccessor();
        Assert.Equal(StoreOutcome.LeaseOutOfScope, ResultOf(store.Ask(new KeyQuery { KeepAlive = lease, Scope = shop })).Outcome);
        Assert.True(store.KeepAlive(lease));
    }

    [Fact]
    public void A_lease_expires_in_a_group_that_hibernates_and_its_lock_passes_to_the_waiter()
    {
        using var store = new StoreScenario(Hibernating);
        var (_, next) = (store.Contend(seconds: 10), store.Contend(seconds: 600));
        var wait = store.Wait(next, via: "c1");
        AssertHibernates(store, after: 4, seconds: 5);
        wait.ExpectUnderWay();

        store.Pass(2);

        Assert.Equal(next, ResultOf(wait).Holder.Lease);
        AssertHibernates(store, after: 4, seconds: 20);
    }

    [Fact]
    public void A_key_expires_in_a_group_that_hibernates()
    {
        using var store = new StoreScenario(Hibernating);
        var put = new TxnOperation { Kind = (int)KeyOperationKind.Put, Key = "a", TimeToLive = 10_000 };
        store.Propose(new Command { ExpiringTxn = new Txn { Then = { put } } }).ExpectDone();
        AssertHibernates(store, after: 8, seconds: 2);

        AssertHibernates(store, after: 6, seconds: 20);

        var read = new TxnOperation { Kind = (int)KeyOperationKind.Get, Key = "a" };
        Assert.Empty(ResultOf(store.Ask(new KeyQuery { Txn = new Txn { Then = { read } } })).Results[0].Entries);
    }

    /// <summary>A new leader reads only the leases that end next.</summary>
    [Fact]
    public void More_keys_with_a_time_to_live_than_a_leader_keeps_in_memory_expire_on_time()
    {
        using var store = new StoreScenario();
        void Put(string prefix, int seconds, int count)
        {
            foreach (var keys in Enumerable.Range(0, count).Chunk(100))
            {
                var puts = keys.Select(key =>
                    new TxnOperation { Kind = (int)KeyOperationKind.Put, Key = $"{prefix}{key}", TimeToLive = seconds * 1000 });
                store.Propose(new Command { ExpiringTxn = new Txn { Then = { puts } } }).ExpectDone();
            }
        }

        RangeResult Left(string prefix) =>
            RangeResult.Parser.ParseFrom(store.Ask(new KeyQuery { Range = new() { Prefix = prefix, Limit = 1 } }).Result.Span);
        int[] Kinds() => [Left("early").Keys.Count, Left("many").Keys.Count, Left("late").Keys.Count];
        Put("late", seconds: 40, count: 1);
        Put("many", seconds: 20, count: DistantLeases.Few + 500);
        store.Cluster.Transfer(store.Leader, store.Follower);
        store.AwaitSuccessor();
        Put("early", seconds: 3, count: 1);

        Assert.Equal([1, 1, 1], Kinds());
        store.Pass(5);
        Assert.Equal([0, 1, 1], Kinds());
        store.Pass(20);
        Assert.Equal([0, 0, 1], Kinds());
        store.Pass(20);
        Assert.Equal([0, 0, 0], Kinds());
    }

    [Fact]
    public void A_waiter_follows_the_leadership_out_of_a_group_that_hibernates()
    {
        using var store = new StoreScenario(Hibernating);
        var (_, next) = (store.Contend(seconds: 10), store.Contend(seconds: 600));
        var wait = store.Wait(next, via: "c1");
        AssertHibernates(store, after: 4, seconds: 1);

        store.Cluster.Crash(store.Leader);
        store.AwaitSuccessor();
        store.Pass(8);
        wait.ExpectUnderWay();
        store.Pass(3);

        Assert.Equal(next, ResultOf(wait).Holder.Lease);
    }

    [Fact]
    public void A_node_that_has_its_leases_from_a_snapshot_ends_them_when_it_leads()
    {
        using var store = new StoreScenario("raft.snapshot-keep-entries = 0");
        var (cluster, late, revoked) = (store.Cluster, store.Follower, store.Contend(seconds: 600));
        cluster.Isolate(late);
        var (_, next) = (store.Contend(seconds: 5), store.Contend(seconds: 600));
        store.Propose(new Command { RevokeLease = revoked }).ExpectDone();
        cluster.TakeSnapshot(cluster.Others(late));
        cluster.Heal();
        store.Pass(2);
        Assert.NotEmpty(cluster.Sent<InstallSnapshot>(store.Leader, late));

        cluster.Transfer(store.Leader, late);
        store.Leader = late;
        var wait = store.Wait(next);
        store.Pass(4);
        wait.ExpectUnderWay();
        store.Pass(2);

        Assert.Equal(next, ResultOf(wait).Holder.Lease);
        Assert.False(store.KeepAlive(revoked));
    }

    [Fact]
    public void Over_the_quota_leases_are_renewed_by_a_new_leader_and_expire_which_makes_room()
    {
        using var store = new StoreScenario("raft.max-state-bytes = 2KiB");
        var (kept, silent) = (store.Contend(seconds: 5), store.Grant(seconds: 5));
        var put = new TxnOperation { Kind = 2, Key = "large", Value = ByteString.CopyFrom(new byte[4096]), Lease = silent };
        store.Propose(new Command { Txn = new Txn { Then = { put } } }).ExpectDone();
        store.Cluster.Crash(store.Leader);
        store.AwaitSuccessor();
        Assert.True(store.Propose(Grant).ExpectReply<ReadOnly>().LacksSpace);

        KeepAlive(store, kept, seconds: 6);

        store.Propose(Grant).ExpectDone();
    }

    [Fact]
    public void A_holder_renews_its_lease_although_the_leader_has_no_room_for_more_waiters()
    {
        using var store = new StoreScenario("raft.max-pending-reads = 1");
        var (holder, next) = (store.Contend(seconds: 2), store.Contend(seconds: 60));
        for (var i = 0; i < 4; i++) store.Wait(next).ExpectUnderWay();

        store.Wait(next).ExpectReply<Overloaded>();

        KeepAlive(store, holder, seconds: 4);
    }

    [Fact]
    public void The_first_lease_is_granted_although_the_leader_that_heard_all_members_is_gone()
    {
        using var store = new StoreScenario();

        store.Cluster.Crash(store.Leader);
        store.AwaitSuccessor();

        store.Propose(Grant).ExpectDone();
    }

    [Fact]
    public void The_first_lease_is_granted_although_no_running_node_has_heard_a_member()
    {
        using var store = new StoreScenario();
        var (cluster, absent) = (store.Cluster, store.Leader);
        cluster.Crash("n1 n2 n3");
        cluster.Restart(cluster.Others(absent));
        store.AwaitSuccessor();

        store.Propose(Grant).ExpectDone();
    }

    private static void KeepAlive(StoreScenario store, long lease, int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            Assert.True(store.KeepAlive(lease));
            store.Pass(1);
        }
    }

    private static void AssertHibernates(StoreScenario store, int after, int seconds)
    {
        store.Pass(after);
        store.Cluster.ForgetSent();
        store.Pass(seconds);
        Assert.Empty(store.Cluster.Sent<RaftRpc>());
    }
}
