using Google.Protobuf;
using Raft.Actors.Clients.KeyValue;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Raft.Coordination;
using Xunit;

namespace Raft.Actors.Tests.StateMachines.KeyValue;

public sealed class ExpiringKeyTests
{
    private readonly LedStore _store = new();

    private string Deleted => string.Concat(_store.Deletions.Select(deletion => deletion.Key));

    [Fact]
    public void Each_key_of_a_transaction_expires_after_its_own_time_whoever_leads()
    {
        Apply(Put("c", 30), Put("a", 10), Put("d", 40));
        Apply(Put("e", 50), Put("b", 20));

        foreach (var deleted in new[] { "", "a", "ab", "abc", "abcd", "abcde" })
        {
            _store.Pass(9.5);
            Assert.Equal(deleted, Deleted);
            Apply();
            _store.Elect();
        }

        Assert.Equal(0, _store.StateBytes);
    }

    [Fact]
    public void A_key_that_is_put_again_counts_anew_and_needs_neither_more_space_nor_a_granted_lease()
    {
        for (var i = 0; i < 5; i++)
        {
            Apply(Put("a", 10));
            _store.Pass(6);
        }

        Assert.Equal((10_000, 4000), (_store.Get("a").TimeToLive, _store.Get("a").Remaining));
        Assert.Equal(("", 0, 1 + (3 * 128)), (Deleted, _store.Counts.Leases, _store.StateBytes));
        Assert.Empty(_store.Ask(new KeyQuery { Leases = new LeaseRange() })[0].Leases);
    }

    [Fact]
    public void The_time_to_live_ends_when_its_key_is_overwritten_or_deleted()
    {
        Apply(Put("a", 1), Put("b", 1), Put("c", 1), Put("d", 1));

        _store.Apply(new Command { Put = new Put { Key = "a" } });
        _store.Apply(new Command { Delete = new Delete { Key = "b" } });
        Apply(KeyOperation.Put("c", default), KeyOperation.DeletePrefix("d"));

        Assert.Equal(2 * (1 + 128), _store.StateBytes);
        _store.Pass(5);
        Assert.Equal("bd", Deleted);
    }

    [Fact]
    public void A_transaction_that_fails_or_is_refused_leaves_the_state_as_it_was()
    {
        Apply(Put("a", 10));
        var before = _store.Snapshot();

        var failed = _store.Apply(CommandOf(SinglePut.Of(Put("a", 20), WriteCondition.Absent)));
        var refused = Apply(Put("a", 20), Put("b", 20), KeyOperation.Put("c", default, lease: 99));

        Assert.Equal((StoreOutcome.ConditionFailed, StoreOutcome.LeaseNotFound), (failed.Outcome, refused.Outcome));
        Assert.Equal(before, _store.Snapshot());
    }

    [Fact]
    public void A_client_reaches_the_lease_of_the_first_put_of_an_entry_and_no_other()
    {
        Apply(Put("a", 10), Put("b", 10));
        _store.Pass(8);

        Assert.Equal((1, 0), (_store.Get("a").Lease, _store.Get("b").Lease));
        Assert.Equal(StoreOutcome.LeaseNotFound, _store.Apply(new Command { RenewLease = -1 }).Outcome);
        _store.Apply(new Command { RenewLease = 1 });
        _store.Pass(8);
        Assert.Equal("b", Deleted);
    }

    [Fact]
    public void After_a_restore_the_time_counts_anew()
    {
        Apply(Put("a", 10), Put("b", 11));
        _store.Pass(8);

        _store.Elect(Term.HistoryGap);

        _store.Pass(9);
        Assert.Equal("", Deleted);
        _store.Pass(3);
        Assert.Equal("ab", Deleted);
    }

    [Fact]
    public void Before_its_version_the_store_treats_a_time_to_live_as_earlier_releases_do()
    {
        var command = CommandOf(new Transaction { Then = [Put("a", 1)] });

        Assert.Equal(new StoreResult { Outcome = StoreOutcome.Invalid }, _store.Apply(command));
        _store.Apply(new Command { Txn = command.ExpiringTxn });
        Assert.True(_store.Get("a") is { HasValue: true, TimeToLive: 0 });
    }

    [Theory]
    [InlineData(0)]
    [InlineData(-1)]
    [InlineData(long.MaxValue)]
    public void A_time_out_of_range_is_invalid(long milliseconds)
    {
        var command = CommandOf(new Transaction { Then = [Put("a", 1)] });
        command.ExpiringTxn.Then[0].TimeToLive = milliseconds;

        Assert.Equal(StoreOutcome.Invalid, _store.Apply(command, StoreVersions.ExpiresKeys).Outcome);
    }

    [Fact]
    public void Only_a_time_to_live_or_its_mark_needs_the_second_version()
    {
        Command[] commands =
        [
            new() { Put = new Put() }, new() { GrantLease = 1000 }, new() { Txn = new Txn(), Scope = new Scope() },
            new() { Txn = new Txn(), Scope = new Scope(), Version = 2 }, new() { ExpiringTxn = new Txn(), Scope = new Scope() },
        ];

        Assert.Equal([0, 1, 1, 2, 2], commands.Select(command => StoreVersions.WishOf(command.ToByteArray())));
    }

    private static KeyOperation Put(string key, int seconds) =>
        KeyOperation.PutWithTimeToLive(key, default, TimeSpan.FromSeconds(seconds));

    private static Command CommandOf(Transaction transaction) =>
        TransactionCodec.CommandOf(TransactionCodec.ToProto(transaction));

    private StoreResult Apply(params KeyOperation[] operations) =>
        _store.Apply(CommandOf(new Transaction { Then = operations }), StoreVersions.ExpiresKeys);
}
