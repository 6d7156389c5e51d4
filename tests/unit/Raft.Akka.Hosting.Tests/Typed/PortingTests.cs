using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Protocol;
using Raft.Simulation;

namespace Raft.Hosting.Tests.Typed;

/// <summary>What code from other actor frameworks relies on.</summary>
public sealed class PortingTests
{
    public interface IProfile : IActor
    {
        Task Rename(string? name);

        Task Forget();

        Task Tick(TimeSpan first, TimeSpan period);

        Task Follow(IProfile other);

        Task Bump(ICounter counter);

        Task<int> Add(ICounter counter, bool bumps);

        Task<int> TellAndAdd(ICounter counter, bool bumps);

        [ReadOnly]
        Task<string> Show();
    }

    public interface IBasket : IActor
    {
        Task Add(int item);

        [ReadOnly]
        Task<string> Show();
    }

    public interface IQuote : IActor
    {
        Task Open();

        [ReadOnly]
        Task<int> Price();
    }

    [Fact]
    public void An_actor_knows_whether_it_exists_and_a_nullable_state_begins_as_null() => Host().Test(async test =>
    {
        var ann = test.Actors.Get<IProfile>("ann");
        Assert.Equal("False null", await ann.Show());
        await ann.Rename("Ann");
        Assert.Equal("True Ann", await ann.Show());
        await ann.Rename(null);
        Assert.Equal("True null", await ann.Show());
        await ann.Forget();
        Assert.Equal("False null", await ann.Show());
    });

    [Fact]
    public void A_timer_has_a_first_due_time_and_calls_a_private_method() => Host().Test(async test =>
    {
        var ann = test.Actors.Get<IProfile>("ann");
        await ann.Tick(first: TimeSpan.FromSeconds(1), period: TimeSpan.FromSeconds(10));

        await test.AdvanceAsync(TimeSpan.FromSeconds(2));
        Assert.Equal("True +", await ann.Show());
        await test.AdvanceAsync(TimeSpan.FromSeconds(10));
        Assert.Equal("True ++", await ann.Show());
    });

    [Fact]
    public void A_timer_without_a_period_ticks_once() => Host().Test(async test =>
    {
        var ann = test.Actors.Get<IProfile>("ann");
        await ann.Tick(first: TimeSpan.FromSeconds(1), Timeout.InfiniteTimeSpan);

        await test.AdvanceAsync(TimeSpan.FromSeconds(30));

        Assert.Equal("True +", await ann.Show());
    });

    [Fact]
    public void A_field_that_refers_to_the_state_goes_on_doing_so_for_commands_and_queries() => Host().Test(async test =>
    {
        var basket = test.Actors.Get<IBasket>("a");
        for (var item = 1; item <= 3; item++)
        {
            await basket.Add(item);

            Assert.Equal($"{item} stored, {item} counted", await basket.Show());
        }
    });

    [Fact]
    public void The_answer_to_an_idempotency_key_is_only_for_callers_that_the_filters_let_pass() =>
        Host().Services(services => services.AddSingleton<IActorFilter, TenantFilter>()).Test(async test =>
        {
            var (counter, key) = (test.Actors.Get<ICounter>("ann/visits"), new IdempotencyKey("k1"));
            RequestContext.Set("tenant", "ann");
            await counter.WithIdempotencyKey(key).Add(5);

            RequestContext.Set("tenant", "bob");
            await Assert.ThrowsAsync<ActorRefusedException>(async () => await counter.WithIdempotencyKey(key).Add(5));

            RequestContext.Set("tenant", "ann");
            RequestContext.Set("attempt", "2");
            Assert.Equal((5, 5), (await counter.WithIdempotencyKey(key).Add(5), await counter.Count()));
        });

    [Fact]
    public void A_filter_that_calls_actors_lets_a_key_be_repeated_in_another_context() =>
        Host().Services(services => services.AddSingleton<IActorFilter, AuditFilter>()).Test(async test =>
        {
            var profile = test.Actors.Get<IProfile>("ann").WithIdempotencyKey(new IdempotencyKey("k1"));
            var visits = test.Actors.Get<ICounter>("visits");
            var first = await profile.Add(visits, bumps: false);
            RequestContext.Set("attempt", "2");

            Assert.Equal(first, await profile.Add(visits, bumps: false));
            Assert.Equal(2, await test.Actors.Get<ICounter>("audit").Count());
        });

    [Fact]
    public void A_query_starts_the_timer_of_an_activation_again() => Host(maxActive: 1).Test(async test =>
    {
        var quote = test.Actors.Get<IQuote>("gold");
        await quote.Open();
        await test.Actors.Get<ICounter>("evicts").Add(1);
        await test.AdvanceAsync(TimeSpan.FromSeconds(5));
        var before = await quote.Price();

        await test.AdvanceAsync(TimeSpan.FromSeconds(3.5));

        Assert.Equal(before + 3, await quote.Price());
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_command_arrives_after_the_one_way_call_before_it(bool isSameHandler) =>
        Host().WithFailovers(new SeedRange(1, 2)).Test(async test =>
        {
            var (ann, counter) = (test.Actors.Get<IProfile>("ann"), test.Actors.Get<ICounter>("c"));
            for (var round = 1; round <= 3; round++)
            {
                if (!isSameHandler) await ann.Bump(counter);

                Assert.Equal(11 * round, await ann.Add(counter, bumps: isSameHandler));
            }
        });

    [Fact]
    public void A_Tell_leaves_with_the_commit_so_a_one_way_call_after_it_cannot_go_ahead() => Host().Test(async test =>
    {
        var (ann, counter) = (test.Actors.Get<IProfile>("ann"), test.Actors.Get<ICounter>("c"));

        var failure = await Assert.ThrowsAsync<ActorFailedException>(() => ann.TellAndAdd(counter, bumps: true));
        Assert.Equal(10, await ann.TellAndAdd(counter, bumps: false));
        await test.SettleAsync();

        Assert.Contains("Await the command first.", failure.Message, StringComparison.Ordinal);
        Assert.Equal(110, await counter.Count());
    });

    [Fact]
    public void A_subscriber_of_a_base_class_gets_derived_events_whole() => Host().Test(async test =>
    {
        var (ann, bob) = (test.Actors.Get<IProfile>("ann"), test.Actors.Get<IProfile>("bob"));
        await bob.Follow(ann);

        await ann.Rename("Ann");
        await test.SettleAsync();

        Assert.Equal("True Renamed { Name = Ann }", await bob.Show());
    });

    [Fact]
    public void Filters_guard_watches_and_listings() => Host()
        .Services(services => services.AddSingleton<IActorFilter, TenantFilter>()).Test(async test =>
        {
            var ann = test.Actors.Get<IProfile>("north/ann");
            RequestContext.Set("tenant", "north");
            await ann.Rename("Ann");
            Assert.Equal("Ann", (await ann.WatchAsync<Renamed>(EventPosition.Oldest).FirstAsync()).Event.Name);
            Assert.Single(await test.Actors.ListAsync<IProfile>("north/").ToListAsync());

            RequestContext.Set("tenant", "south");

            await Assert.ThrowsAsync<ActorRefusedException>(
                async () => await ann.WatchAsync<Renamed>(EventPosition.Oldest).FirstAsync());
            await Assert.ThrowsAsync<ActorRefusedException>(async () => await test.Actors.ListAsync<IProfile>().ToListAsync());
        });

    private static ActorSimulation Host(int maxActive = 100) => Simulate.Actors(actors =>
        (actors.Add<Profile>().Add<Quote>().Add<Basket>().Add<Counter>().Groups, actors.MaxActiveActors) =
            (maxActive == 1 ? 1 : 2, maxActive));

    public abstract record Change;

    public sealed record Renamed(string? Name) : Change;

    public sealed class Profile : ReplicatedActor<string?>, IProfile, IActorSubscriber<Change>
    {
        public async Task Rename(string? name) => Context.Publish(new Renamed(State = name));

        public async Task Forget() => Context.Delete();

        public async Task Tick(TimeSpan first, TimeSpan period) => Context.StartTimer("tick", first, period, OnTick);

        public Task Follow(IProfile other) => Context.SubscribeAsync<Change>(other);

        public Task Bump(ICounter counter) => counter.Bump();

        public async Task<int> Add(ICounter counter, bool bumps)
        {
            if (bumps) await counter.Bump();
            return await counter.Add(10);
        }

        public Task<int> TellAndAdd(ICounter counter, bool bumps)
        {
            Context.Tell(counter, other => other.Add(100));
            return Add(counter, bumps);
        }

        public async Task<string> Show() => $"{Context.Exists} {State ?? "null"}";

        public async Task OnEventAsync(Change value) => State = $"{value}";

        private async Task OnTick() => State += "+";
    }

    public sealed class Quote : ReplicatedActor<int>, IQuote
    {
        public async Task Open() => State++;

        public async Task<int> Price() => State;

        protected override async Task OnActivateAsync(CancellationToken cancellationToken) =>
            Context.StartTimer<IQuote>("refresh", TimeSpan.FromSeconds(1), self => self.Open());
    }

    public sealed class Basket : ReplicatedActor<List<int>>, IBasket
    {
        [NotStored]
        private List<int> _items = [];

        [NotStored]
        private int _count;

        public async Task Add(int item) => _items.Add(item);

#pragma warning disable RAFT019 // No command assigns the field.
        public async Task<string> Show() => $"{State.Count} stored, {_count} counted";
#pragma warning restore RAFT019

        protected override async Task OnActivateAsync(CancellationToken cancellationToken) =>
            (_items, _count) = (State, State.Count);
    }

    private sealed class AuditFilter(IServiceProvider services) : IActorFilter
    {
        public async Task OnIncomingAsync(ActorMessage message, Func<Task> proceed)
        {
            if (message.Name == "ann") await services.GetRequiredService<IActorClient>().Get<ICounter>("audit").Add(1);
            await proceed();
        }
    }

    private sealed class TenantFilter : IActorFilter
    {
        public Task OnIncomingAsync(ActorMessage message, Func<Task> proceed) =>
            message.Name.StartsWith($"{RequestContext.Get("tenant")}/", StringComparison.Ordinal)
                ? proceed()
                : throw new ActorRefusedException("Not your tenant.");
    }
}
