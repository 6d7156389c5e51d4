using System.Text.Json.Serialization;
using Raft.Actors.Clients;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Upgrades;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Shapes;

public sealed class MigrationTests : IDisposable
{
    private readonly Deployments _group = new();

    public MigrationTests() => _group.Gain<FirstCustomer>(5);

    [Fact]
    public void A_query_sees_the_migrated_state_and_the_next_command_stores_it_once()
    {
        _group.Deploy<SecondCustomer>(OneWay);

        Assert.Equal("500 Free", _group.Show<SecondCustomer>());
        Assert.Equal("""{"Points":5,"Plan":0}""", _group.Stored());
        Assert.Equal(501, _group.Gain<SecondCustomer>(1));
        _group.Deploy<SecondCustomer>(OneWay);
        Assert.Equal("501 Free", _group.Show<SecondCustomer>());
        Assert.Empty(_group.Bank.Warnings);
    }

    [Fact]
    public void A_state_that_has_the_same_bytes_in_the_new_version_is_not_migrated_again()
    {
        _group.Deploy<SecondCustomer>(OneWay);
        Assert.Equal("500 Free", _group.Show<SecondCustomer>());

        _group.Gain<SecondCustomer>(-495);

        Assert.Equal("5 Free", _group.Show<SecondCustomer>());
    }

    [Fact]
    public void An_idle_actor_passes_through_all_migrations()
    {
        _group.Deploy<ThirdCustomer>(actors => OneWay(actors.Migrate((CustomerV2 old) => new CustomerV3($"{old.Points}!"))));

        Assert.Equal("500!", _group.Show<ThirdCustomer>());
    }

    [Fact]
    public void The_previous_build_leaves_a_migrated_actor_alone_and_says_so()
    {
        _group.Gain<FirstCustomer>(7, "idle");
        _group.Deploy<SecondCustomer>(OneWay);
        _group.Gain<SecondCustomer>(1);

        _group.Deploy<FirstCustomer>();

        Assert.Contains("has version 2, and this build has only version 1", Assert.Single(_group.Bank.Warnings));
        Assert.Throws<ActorFailedException>(() => _group.Gain<FirstCustomer>(1));
        Assert.Equal("7 Free", _group.Show<FirstCustomer>("idle"));
    }

    [Fact]
    public void The_previous_build_logs_only_once_that_it_cannot_query_a_migrated_actor()
    {
        _group.Deploy<SecondCustomer>(OneWay);
        _group.Gain<SecondCustomer>(1);
        _group.Deploy<FirstCustomer>();

        for (var i = 0; i < 3; i++) Assert.Throws<ActorFailedException>(() => _group.Show<FirstCustomer>());

        Assert.Empty(_group.Bank.Failures);
        Assert.Single(_group.Bank.Warnings, line => line.StartsWith("query: The stored state", StringComparison.Ordinal));
    }

    [Fact]
    public void With_a_way_back_the_previous_build_uses_all_actors_that_it_can_represent()
    {
        _group.Deploy<SecondCustomer>(BothWays);
        _group.Gain<SecondCustomer>(200);
        _group.Gain<SecondCustomer>(300, "new");
        _group.Gain<SecondCustomer>(1, "fraction");

        _group.Deploy<FirstCustomer>();

        Assert.Equal([8, 4], [_group.Gain<FirstCustomer>(1), _group.Gain<FirstCustomer>(1, "new")]);
        Assert.Throws<ActorFailedException>(() => _group.Show<FirstCustomer>("fraction"));
        _group.Deploy<SecondCustomer>(BothWays);
        Assert.Equal(["800 Free", "1 Free"], [_group.Show<SecondCustomer>(), _group.Show<SecondCustomer>("fraction")]);
    }

    [Fact]
    public void A_state_goes_back_to_the_old_version_when_it_fits_again()
    {
        _group.Deploy<SecondCustomer>(BothWays);
        _group.Gain<SecondCustomer>(1);
        _group.Gain<SecondCustomer>(99);

        _group.Deploy<FirstCustomer>();

        Assert.Equal("6 Free", _group.Show<FirstCustomer>());
    }

    [Fact]
    public void A_way_back_that_throws_stores_the_new_version()
    {
        _group.Deploy<SecondCustomer>(actors => actors.Migrate<CustomerV1, CustomerV2>(
            CustomerV2.From, _ => throw new NotSupportedException()));

        _group.Gain<SecondCustomer>(100);

        Assert.Equal("""{"Points":600,"Plan":0}""", _group.Stored());
    }

    [Fact]
    public void A_build_without_the_migration_says_so()
    {
        _group.Deploy<SecondCustomer>();

        Assert.Contains("no migration from there to version 2", Assert.Single(_group.Bank.Warnings));
        Assert.Throws<ActorFailedException>(() => _group.Show<SecondCustomer>());
    }

    [Fact]
    public void The_old_type_of_a_migration_is_checked_too()
    {
        _group.Deploy<SecondCustomer>(actors => actors.Migrate((RenamedState old) => new CustomerV2(old.Credit)));

        Assert.Contains("Points is gone and Credit is new", Assert.Single(_group.Bank.Warnings));
        Assert.Throws<ActorFailedException>(() => _group.Show<SecondCustomer>());
    }

    [Fact]
    public void A_migration_whose_old_type_lacks_a_stored_member_is_reported_and_does_not_run()
    {
        _group.Deploy<SecondCustomer>(actors => actors.Migrate((PlanOnly old) => new CustomerV2(0, old.Plan)));

        Assert.Contains("would lose PlanOnly.Points", Assert.Single(_group.Bank.Warnings));
        Assert.Contains("would lose Points", Assert.Throws<ActorFailedException>(() => _group.Gain<SecondCustomer>(1)).Message);
        Assert.Equal("""{"Points":5,"Plan":0}""", _group.Stored());
    }

    [Fact]
    public void A_migration_drops_a_member_that_its_old_type_ignores()
    {
        _group.Deploy<SecondCustomer>(actors => actors.Migrate((PointsGivenUp old) => new CustomerV2(0, old.Plan)));

        Assert.Empty(_group.Bank.Warnings);
        Assert.Equal(1, _group.Gain<SecondCustomer>(1));
    }

    [Fact]
    public void The_old_type_of_a_migration_needs_no_computed_members()
    {
        _group.Deploy<ComputingCustomer>();
        _group.Gain<ComputingCustomer>(1);
        Assert.Contains("Twice", _group.Stored());

        _group.Deploy<SecondCustomer>(OneWay);

        Assert.Empty(_group.Bank.Warnings);
        Assert.Equal("600 Free", _group.Show<SecondCustomer>());
    }

    [Fact]
    public void A_migration_that_throws_changes_nothing()
    {
        _group.Gain<FirstCustomer>(int.MaxValue - 5);
        _group.Deploy<SecondCustomer>(OneWay);

        var failure = Assert.Throws<ActorFailedException>(() => _group.Gain<SecondCustomer>(1));

        Assert.Contains("can't be migrated by this build (OverflowException)", failure.Message);
        Assert.Contains($"{int.MaxValue}", _group.Stored());
    }

    [Fact]
    public void No_version_is_stored_while_a_member_would_lose_it()
    {
        using var group = new Deployments(isEarlierRelease: true);
        group.Gain<FirstCustomer>(5);
        group.Deploy<SecondCustomer>(BothWays, isEarlierRelease: true);
        Assert.Throws<OverloadedException>(() => group.Gain<SecondCustomer>(1));
        group.Pass(LeaderUpgrade.ReportDelay);

        Assert.Contains("all members", Assert.Throws<ActorFailedException>(() => group.Gain<SecondCustomer>(1)).Message);
        Assert.Equal(600, group.Gain<SecondCustomer>(100));

        group.Deploy<SecondCustomer>(BothWays);
        Assert.Equal(601, group.Gain<SecondCustomer>(1));
    }

    [Fact]
    public void A_migration_says_what_the_states_of_an_earlier_release_are_if_the_assumption_was_wrong()
    {
        using var group = new Deployments(isEarlierRelease: true);
        group.Gain<FirstCustomer>(5);
        group.Deploy<RenamedCustomer>();

        group.Deploy<SecondCustomer>(OneWay);

        Assert.Empty(group.Bank.Warnings);
        Assert.Equal("500 Free", group.Show<SecondCustomer>());
    }

    [Fact]
    public void A_migration_that_leads_nowhere_is_refused()
    {
        static string Refusal(Action<ReplicatedActorsOptions> configure) =>
            Assert.Throws<ActorDefinitionException>(() => new Fixtures.Bank(configure).Dispose()).Message;

        Assert.Contains("give it [StateVersion(2)]", Refusal(actors => actors.Migrate((CustomerV1 _) => new RenamedState())));
        Assert.Contains("is not the state of an added actor", Refusal(OneWay));
        Assert.Contains("has a migration from CustomerV1 already", Refusal((Action<ReplicatedActorsOptions>)OneWay + BothWays));
    }

    public void Dispose() => _group.Dispose();

    private static void OneWay(ReplicatedActorsOptions actors) => actors.Migrate<CustomerV1, CustomerV2>(CustomerV2.From);

    private static void BothWays(ReplicatedActorsOptions actors) =>
        actors.Migrate<CustomerV1, CustomerV2>(CustomerV2.From, CustomerV2.Back);

    public sealed record PointsGivenUp(Plan Plan = Plan.Free)
    {
        [JsonIgnore]
        public int Points { get; init; }
    }

    public sealed record Computing(int Points = 0, Plan Plan = Plan.Free)
    {
        public int Twice => 2 * Points;
    }

    [StoredName("Customer")]
    public sealed class ComputingCustomer : ReplicatedActor<Computing>
    {
        public int Handle(Gain gain) => (State = State with { Points = State.Points + gain.Points }).Points;
    }
}
