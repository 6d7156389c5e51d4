using Raft.Actors.Clients.KeyValue;
using Raft.Actors.StateMachines.KeyValue.Keys;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Raft.Coordination;
using Xunit;

namespace Raft.Actors.Tests.StateMachines.KeyValue;

/// <summary>The leases of a client that is limited to some keys.</summary>
public sealed class LeaseScopeTests
{
    private static readonly Scope Shop = new() { Prefixes = { "shop/", "cart/" } };

    private readonly LedStore _store = new();

    [Theory]
    [InlineData("a")]
    [InlineData("cart0")]
    [InlineData("shop")]
    [InlineData("shop0")]
    public void A_lease_is_out_of_reach_from_the_entry_that_attaches_a_key_outside_the_scope(string foreign)
    {
        var lease = Grant(Shop);
        Attach(lease, "cart/1", "shop/", "shop/\uffff\uffff");
        Assert.Equal(StoreOutcome.Done, _store.Ask(new KeyQuery { KeepAlive = lease, Scope = Shop })[0].Outcome);

        Attach(lease, foreign);

        IsOutOfReach(lease);
    }

    [Fact]
    public void A_lease_without_keys_is_only_for_the_scope_with_which_it_was_granted_also_after_a_snapshot()
    {
        var (unlimited, other) = (Grant(scope: null), Grant(new Scope { Prefixes = { "shop/" } }));
        var own = Grant(new Scope { Prefixes = { "cart/", "shop/a", "shop/", "cart/" } });

        _store.Elect();

        IsOutOfReach(unlimited);
        IsOutOfReach(other);
        Assert.Equal(StoreOutcome.Done, _store.Apply(new Command { RevokeLease = own, Scope = Shop }).Outcome);
    }

    [Fact]
    public void A_lease_whose_keys_are_all_in_the_scope_is_within_reach_whoever_was_granted_it()
    {
        var lease = Grant(scope: null);
        Attach(lease, "shop/1");

        Assert.Equal(StoreOutcome.Done, _store.Apply(new Command { RevokeLease = lease, Scope = Shop }).Outcome);

        Assert.Equal("shop/1", Assert.Single(_store.Deletions).Key);
        Assert.Equal(StoreOutcome.LeaseNotFound, _store.Apply(new Command { RevokeLease = lease, Scope = Shop }).Outcome);
    }

    [Fact]
    public void A_page_of_leases_looks_at_a_limited_number_and_says_where_to_go_on()
    {
        for (var i = 0; i < 10_001; i++) Grant(scope: null);
        long[] own = [Grant(Shop), Grant(Shop)];
        Grant(scope: null);

        List<long[]> pages = [];
        for (var page = new StoreResult { More = true }; page.More;)
        {
            page = _store.Ask(new KeyQuery { Leases = new LeaseRange { After = page.Lease, Limit = 1 }, Scope = Shop })[0];
            pages.Add([.. page.Leases.Select(lease => lease.Id)]);
        }

        Assert.Equal([[], [own[0]], [own[1]]], pages);
    }

    [Fact]
    public void The_id_of_a_scope_is_the_one_that_snapshots_have() =>
        Assert.Equal(4829413560244090423, new KeyScope(["shop/"]).Id);

    private long Grant(Scope? scope) => _store.Apply(new Command { GrantLease = 10_000, Scope = scope }).Lease;

    private void Attach(long lease, params string[] keys) => _store.Apply(new Command
    {
        Txn = TransactionCodec.ToProto(new Transaction { Then = [.. keys.Select(key => KeyOperation.Put(key, default, lease))] }),
    });

    private void IsOutOfReach(long lease)
    {
        var before = _store.Snapshot();
        KeyOperation[] put = [KeyOperation.Put("shop/new", default), KeyOperation.Put("shop/leased", default, lease)];
        var contender = new Contender { Name = "shop/lock", Lease = lease };
        Command[] commands =
        [
            new() { RevokeLease = lease }, new() { RenewLease = lease }, new() { Lock = contender },
            new() { Proclaim = contender }, new() { Txn = TransactionCodec.ToProto(new Transaction { Then = put }) },
            new() { Txn = TransactionCodec.ToProto(new Transaction { If = [Compare.Exists("shop/none")], Else = put }) },
        ];
        KeyQuery[] queries = [new() { KeepAlive = lease }, new() { Lease = new LeaseQuery { Id = lease, KeyLimit = 10 } }];

        Assert.All(
            [
                .. commands.Select(command => _store.Apply(new Command(command) { Scope = Shop })),
                .. queries.Select(query => _store.Ask(new KeyQuery(query) { Scope = Shop })[0]),
            ],
            (StoreResult result) =>
                Assert.Equal(new StoreResult { Outcome = StoreOutcome.LeaseOutOfScope, Lease = lease }, result));
        var listed = _store.Ask(new KeyQuery { Leases = new LeaseRange { Limit = 10 }, Scope = Shop })[0].Leases;
        Assert.DoesNotContain(listed, state => state.Id == lease);
        Assert.Equal(before, _store.Snapshot());
    }
}
