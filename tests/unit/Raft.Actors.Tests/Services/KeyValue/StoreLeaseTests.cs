using Raft.Actors.Clients.KeyValue;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Raft.Coordination;
using Xunit;

namespace Raft.Actors.Tests.StateMachines.KeyValue;

public sealed class StoreLeaseTests
{
    private readonly LedStore _store = new();

    [Fact]
    public void The_keys_of_a_lease_end_with_it_in_one_revision_after_the_margin_for_drift()
    {
        var lease = _store.Grant(10);
        Run(KeyOperation.Put("a", default, lease), KeyOperation.Put("b", default, lease), KeyOperation.Put("c", default, lease));
        Run(KeyOperation.Put("c", default));

        _store.Pass(10.4);
        Assert.Empty(_store.Deletions);
        _store.Pass(0.1);

        Assert.Equal([(4, "a"), (4, "b")], _store.Deletions);
    }

    [Fact]
    public void Keep_alives_need_no_entry_and_bind_the_next_leader()
    {
        var lease = _store.Grant(10);
        _store.Pass(9);
        Assert.Equal(StoreOutcome.Done, _store.KeepAlive(lease));
        _store.Pass(9);
        Assert.Equal(StoreOutcome.Done, _store.KeepAlive(lease));
        Assert.Equal(TimeSpan.Zero, _store.RecordedTime);
        Run(KeyOperation.Delete("other"));

        _store.Elect();
        _store.Pass(10);

        Assert.Equal(StoreOutcome.NeedsEntry, _store.KeepAlive(lease));
    }

    [Fact]
    public void A_lease_ends_although_every_term_is_short_and_forgets_its_idle_time()
    {
        var lease = _store.Grant(10);

        for (var term = 0; term < 20; term++)
        {
            _store.Elect();
            _store.Pass(1);
        }

        Assert.False(_store.Has(lease));
    }

    [Fact]
    public void A_keep_alive_goes_through_the_log_while_an_expiry_is_under_way_and_voids_it_if_it_comes_first()
    {
        var lease = _store.Grant(1);
        _store.Pass(2, commits: false);
        Assert.Equal(StoreOutcome.NeedsEntry, _store.KeepAlive(lease));

        _store.Apply(new Command { RenewLease = lease });
        _store.Commit();

        Assert.Equal(StoreOutcome.Done, _store.KeepAlive(lease));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(Term.HistoryGap, true)]
    [InlineData(1, false, 200_000_000_000)]
    [InlineData(100, true, 200_000_000_000)]
    public void A_closed_lease_counts_anew_only_after_a_restore(long terms, bool lasts, long before = 1)
    {
        _store.Elect(before);
        var lease = _store.Grant(200);
        _store.Pass(190);

        _store.Elect(terms);
        _store.Pass(100);

        Assert.Equal(lasts, _store.Has(lease));
    }

    [Fact]
    public void A_lock_passes_to_the_oldest_waiter_and_wakes_no_other()
    {
        long[] leases = [_store.Grant(1), _store.Grant(60), _store.Grant(60)];
        long[] order = [leases[0], leases[2], leases[1]];
        foreach (var lease in order) _store.Apply(new Command { Lock = new Contender { Name = "job", Lease = lease } });
        _store.Elect();
        var (next, last) = (Wait(order[1]), Wait(order[2]));

        _store.Pass(2);

        Assert.Equal((order[1], 5), (Assert.Single(next).Holder.Lease, next[0].Token));
        Assert.Empty(last);
    }

    [Fact]
    public void A_lock_leaves_the_numbered_keys_below_its_name_alone()
    {
        var lease = _store.Grant(10);
        Run(KeyOperation.Put($"orders/{lease}", "tea"u8.ToArray()));

        _store.Apply(new Command { Lock = new Contender { Name = "orders", Lease = lease } });
        _store.Apply(new Command { RevokeLease = lease });

        var order = Assert.Single(Run(KeyOperation.Get($"orders/{lease}")).Results[0].Entries);
        Assert.Equal("tea", order.Value.ToStringUtf8());
    }

    [Fact]
    public void A_key_that_ends_with_the_number_of_its_lease_holds_no_lock()
    {
        var lease = _store.Grant(10);

        Run(KeyOperation.Put($"workers/{lease}", default, lease));

        Assert.Equal(0, _store.Counts.Locks);
    }

    [Fact]
    public void Leases_locks_and_waiters_are_counted_also_after_a_snapshot()
    {
        long[] leases = [_store.Grant(1), _store.Grant(60), _store.Grant(60), _store.Grant(60)];
        foreach (var lease in leases) _store.Apply(new Command { Lock = new Contender { Name = "job", Lease = lease } });
        _store.Apply(new Command { Lock = new Contender { Name = "other", Lease = leases[0] } });
        _store.Apply(new Command { Proclaim = new Contender { Name = "job", Lease = leases[0] } });
        (int, int, int, long) Counts() =>
            (_store.Counts.Leases, _store.Counts.Locks, _store.Counts.Waiters, _store.Counts.Expired);
        Assert.Equal((4, 2, 3, 0), Counts());

        _store.Elect();
        _store.Apply(new Command { RevokeLease = leases[3] });
        _store.Pass(2);

        Assert.Equal((2, 1, 1, 1), Counts());
    }

    [Fact]
    public void A_refused_transaction_changes_nothing()
    {
        Run(KeyOperation.Put("a", "1"u8.ToArray(), _store.Grant(10)));
        var before = _store.Snapshot();

        var result = Run(KeyOperation.Delete("a"), KeyOperation.Put("b", default), KeyOperation.Put("c", default, lease: 99));

        Assert.Equal(StoreOutcome.LeaseNotFound, result.Outcome);
        Assert.Equal(before, _store.Snapshot());
        Assert.Empty(_store.Deletions);
    }

    [Fact]
    public void Without_a_mark_the_store_answers_and_writes_snapshots_as_earlier_releases_did()
    {
        var put = new Command { Put = new Put { Key = "a" } };
        _store.Apply(put, version: 0);
        _store.Apply(put, version: 0);

        Assert.Equal(new StoreResult { Outcome = StoreOutcome.Invalid }, _store.Apply(new Command { GrantLease = 1000 }, 0));
        Assert.Equal("050000000A01611802", Convert.ToHexString(_store.Snapshot()));
    }

    private List<StoreResult> Wait(long lease) =>
        _store.Ask(new KeyQuery { Wait = new LockWait { Name = "job", Lease = lease, Milliseconds = 20_000 } });

    private StoreResult Run(params KeyOperation[] operations) =>
        _store.Apply(new Command { Txn = TransactionCodec.ToProto(new Transaction { Then = operations }) });
}
