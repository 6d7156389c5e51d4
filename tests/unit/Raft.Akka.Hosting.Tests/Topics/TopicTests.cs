using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Topics;
using Raft.Simulation;

namespace Raft.Hosting.Tests.Topics;

public sealed class TopicTests
{
    /// <summary>More than get an event with its own commit.</summary>
    private const int Many = 10;

    private const int Clogging = 6;

    public interface IOrder : IActor<Guid>
    {
        [ReadOnly]
        Task<int> Count();
    }

    public interface IReader : IActor
    {
        Task Follow();

        [ReadOnly]
        Task<string> Last();
    }

    public interface IChatty : ITopic<string>
    {
        Task Shout();
    }

    [Theory, InlineData(1), InlineData(Many)]
    public void Subscribers_and_watchers_get_what_clients_and_actors_have_committed(int count) => Host().Test(async test =>
    {
        var gold = test.Actors.Gold();
        await gold.PublishAsync(new Quoted(0));
        var dealers = await test.Actors.CrowdAsync(count);
        await dealers[0].Follow("gold");
        var start = await gold.WatchAsync<Quoted>().GetStartAsync();

        await gold.PublishAsync(new Quoted(1));
        await Assert.ThrowsAsync<ActorRefusedException>(() => dealers[0].Quote("gold", [2], refuses: true));
        await dealers[0].Quote("gold", [3, 4]);
        await dealers[0].Quote("silver", [5]);
        await test.SettleAsync();

        foreach (var dealer in dealers) Assert.Equal(Market.Prices(1, 3, 4), await dealer.Seen());
        Assert.Equal([1, 3, 4], await gold.WatchAsync<Quoted>(start).Take(3).Select(one => one.Event.Price).ToListAsync());
    });

    [Fact, Trait(Lane.Name, Lane.CI)]
    public void All_subscribers_get_each_event_once_and_in_one_order_through_failovers() =>
        Host().WithFailovers(new SeedRange(1, 2)).Test(async test =>
        {
            var dealers = await test.Actors.CrowdAsync(Many);
            await Task.WhenAll(dealers[0].Quote("gold", [1, 2, 3]), dealers[1].Quote("gold", [4, 5, 6]));
            await test.SettleAsync();

            var order = await dealers[0].Seen();
            Assert.Equal(Market.Prices(1, 2, 3), order.Intersect(Market.Prices(1, 2, 3)));
            Assert.Equal(Market.Prices(1, 2, 3, 4, 5, 6), order.Order(StringComparer.Ordinal));
            foreach (var dealer in dealers) Assert.Equal(order, await dealer.Seen());
        });

    [Fact]
    public void A_subscription_has_the_events_from_its_start_to_its_end_however_late_they_are_passed_on() =>
        Host().Test(async test =>
        {
            var (gold, ann) = (test.Actors.Gold(), test.Actors.Get<IDealer>("ann"));
            await test.Actors.CrowdAsync(Many);
            await ClogAsync(gold);
            foreach (var price in Enumerable.Range(1, 5))
            {
                await gold.PublishAsync(new Quoted(price));
                if (price < 5) await ann.Follow("gold", isOn: price % 2 == 1);
            }

            await test.SettleAsync();
            await gold.PublishAsync(new Quoted(6));
            await test.SettleAsync();

            Assert.Equal(Market.Prices(2, 4), await ann.Seen());
        });

    [Fact]
    public void An_event_brings_its_publishers_request_context() => Host().Test(async test =>
    {
        var dealers = await test.Actors.CrowdAsync(Many);
        RequestContext.Set("by", " by ann");
        await test.Actors.Gold().PublishAsync(new Quoted(1));
        RequestContext.Clear();
        await test.Actors.Gold().PublishAsync(new Quoted(2));
        await test.SettleAsync();

        Assert.Equal(["gold 1 by ann", "gold 2"], await dealers[^1].Seen());
    });

    [Fact]
    public void A_repeated_key_publishes_once() => Host().Test(async test =>
    {
        var (news, key) = (test.Actors.Get<INewsTopic>("gold"), new IdempotencyKey("first"));
        await news.WithIdempotencyKey(key).PublishAsync(new Quoted(1));
        await news.WithIdempotencyKey(key).PublishAsync(new Quoted(1));
        await test.SettleAsync();

        Assert.Equal(["quoted 1"], await test.Actors.Get<ITicker>("gold").Seen());
    });

    [Fact]
    public void An_event_keeps_its_class_and_reaches_those_who_want_it_or_a_base() => Host().Test(async test =>
    {
        var (news, any) = (test.Actors.Get<INewsTopic>("gold"), test.Actors.Get<ITopic<object>>("gold"));
        var (ann, bob) = (test.Actors.Get<IDealer>("ann"), test.Actors.Get<IDealer>("bob"));
        await Task.WhenAll(ann.FollowNews("gold"), bob.FollowHalts(news), bob.FollowHalts(any));

        await news.PublishAsync(new Quoted(1));
        await news.PublishAsync(new Halted("storm"));
        await test.SettleAsync();
        await any.PublishAsync("text");
        await any.PublishAsync(new Halted("fire"));
        await test.SettleAsync();

        Assert.Equal(["news Quoted", "news Halted"], await ann.Seen());
        Assert.Equal(["halted storm", "halted fire"], await bob.Seen());
        Assert.Equal(
            [new Quoted(1), new Halted("storm")],
            await news.WatchAsync<INews>(EventPosition.Oldest).Take(2).Select(one => one.Event).ToListAsync());
    });

    [Fact]
    public void An_actor_with_the_topics_name_gets_each_event_once_by_its_nearest_type() => Host().Test(async test =>
    {
        var (news, ticker) = (test.Actors.Get<INewsTopic>("gold"), test.Actors.Get<ITicker>("gold"));
        await news.PublishAsync(new Quoted(1));
        await news.PublishAsync(new Halted("storm"));
        await ticker.Follow();
        await news.PublishAsync(new Quoted(2));
        await test.SettleAsync();

        Assert.Equal(["quoted 1", "news Halted", "quoted 2"], await ticker.Seen());
        Assert.Equal(["gold"], await test.Actors.ListAsync<ITicker>().ToListAsync());
    });

    [Fact]
    public void An_implicit_subscriber_gets_any_spelling_of_its_key_and_no_other_name() =>
        Simulate.Actors(actors => actors.Add<Quotes>().Add<Order>()).Test(async test =>
        {
            var id = Guid.Parse("5f0c1d6e-8a3b-4c7d-9e21-6b4a0f3d2c18");
            await test.Actors.Get<ITopic<Quoted>>($"{id:N}").PublishAsync(new Quoted(1));
            var refusal = await Assert.ThrowsAsync<ActorRefusedException>(() => test.Actors.Gold().PublishAsync(new Quoted(2)));
            await test.SettleAsync();

            Assert.Equal(1, await test.Actors.Get<IOrder>(id).Count());
            Assert.Contains("is a Guid, and 'gold' is not", refusal.Message, StringComparison.Ordinal);
        });

    [Fact]
    public void An_implicit_subscription_with_a_later_version_gets_nothing_yet() =>
        Simulate.Actors(actors => actors.Add<Quotes>().Add<Later>()).Test(async test =>
        {
            await test.Actors.Gold().PublishAsync(new Quoted(1));
            await test.SettleAsync();

            Assert.Empty(await test.Actors.ListAsync<Later>().ToListAsync());
        });

    [Fact]
    public void A_topic_is_deleted_only_when_its_subscribers_have_left_or_are_deleted() =>
        Host().Test(async test =>
        {
            var (gold, dealers) = (test.Actors.Gold(), await test.Actors.CrowdAsync(Many));
            var refusal = await Assert.ThrowsAsync<ActorRefusedException>(() => gold.DeleteAsync());
            await ClogAsync(gold);
            await Task.WhenAll(dealers.Select((one, number) => number % 2 == 0 ? one.Quit() : one.Follow("gold", isOn: false)));
            await test.SettleAsync();
            await gold.DeleteAsync();
            await dealers[1].Follow("gold", isOn: false);

            Assert.Equal($"Quotes 'gold' can't be deleted while it has {Many} subscribers.", refusal.Message);
            Assert.Empty(await test.Actors.ListAsync<ITopic<Quoted>>().ToListAsync());
            Assert.Equal(Market.Prices(new int[Clogging]), await dealers[1].Seen());
        });

    [Fact]
    public void A_topic_is_not_deleted_while_it_has_a_backlog() => Host().Test(async test =>
    {
        var gold = test.Actors.Gold();
        await test.Actors.CrowdAsync(Many);
        await ClogAsync(gold);

        var refusal = await Assert.ThrowsAsync<ActorRefusedException>(() => gold.DeleteAsync());

        Assert.Contains("'gold' has events that it has not passed on yet", refusal.Message, StringComparison.Ordinal);
    });

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public void A_full_backlog_refuses_events_until_it_has_shrunk() => Host().Test(async test =>
    {
        var (gold, dealers) = (test.Actors.Gold(), await test.Actors.CrowdAsync(5 * Many));

        var refusal = await Record.ExceptionAsync(async () =>
        {
            for (var events = 0; events < 480; events += Clogging) await ClogAsync(gold);
        });
        await Task.WhenAll(dealers.Select(dealer => dealer.Quit()));
        await test.SettleAsync();
        await gold.PublishAsync(new Quoted(1));

        Assert.Contains("has 64 MiB of events", Assert.IsType<ActorRefusedException>(refusal).Message, StringComparison.Ordinal);
    });

    [Fact]
    public void The_end_of_a_deleted_subscribers_row_spares_that_of_its_successor() =>
        Host(new FailsFirstEvent()).Test(async test =>
        {
            var ann = test.Actors.Get<IDealer>("ann");
            await ann.Follow("gold");
            await ann.Quote("gold", [0]);
            await ann.Quit();

            await ann.Follow("gold");
            await test.AdvanceAsync(TimeSpan.FromMinutes(1));
            await test.Actors.Gold().PublishAsync(new Quoted(1));
            await test.SettleAsync();

            Assert.Equal(Market.Prices(0, 1), await ann.Seen());
        });

    [Fact]
    public void No_filter_keeps_the_subscription_of_a_deleted_actor() => Host(new RefusesEnds()).Test(async test =>
    {
        var ann = test.Actors.Get<IDealer>("ann");
        await ann.Follow("gold");
        await Assert.ThrowsAsync<ActorRefusedException>(() => ann.Follow("gold", isOn: false));

        await ann.Quit();
        await test.SettleAsync();

        Assert.Null(await Record.ExceptionAsync(() => test.Actors.Gold().DeleteAsync()));
    });

    [Fact]
    public void An_implicit_subscriber_is_told_that_it_cannot_unsubscribe() => Host().Test(async test =>
    {
        var ticker = test.Actors.Get<ITicker>("a");
        await ticker.Follow();
        await ticker.Leave();

        var failure = await Assert.ThrowsAsync<ActorFailedException>(ticker.Leave);

        Assert.Contains("subscribes to Wire by its name", failure.Message, StringComparison.Ordinal);
    });

    [Fact]
    public void Events_without_a_namespace_arrive_although_others_have_their_names() =>
        Simulate.Actors(actors => actors.Add<Bulletins>().Add<Reader>()).Test(async test =>
        {
            var reader = test.Actors.Get<IReader>("a");
            await reader.Follow();

            await test.Actors.Get<ITopic<global::INews>>("a").PublishAsync(new Bulletin("rain"));
            await test.SettleAsync();

            Assert.Equal("rain", await reader.Last());
        });

    [Fact]
    public void The_first_event_of_a_topic_creates_a_subscriber_whose_command_is_not_committed() => Host().Test(async test =>
    {
        var ann = test.Actors.Get<IDealer>("ann");
        await Assert.ThrowsAsync<ActorRefusedException>(() => ann.FollowAndRefuse("gold"));
        await test.Actors.Gold().PublishAsync(new Quoted(1));
        await test.SettleAsync();

        Assert.Equal(Market.Prices(1), await ann.Seen());
    });

    [Fact]
    public void The_backlog_does_not_create_a_subscriber_that_has_left_and_was_deleted() => Host().Test(async test =>
    {
        var (gold, ann) = (test.Actors.Gold(), test.Actors.Get<IDealer>("ann"));
        await test.Actors.CrowdAsync(Many);
        await ClogAsync(gold);
        await ann.Follow("gold");
        await gold.PublishAsync(new Quoted(1));
        await ann.Follow("gold", isOn: false);
        await ann.Quit();
        await test.SettleAsync();

        Assert.DoesNotContain("ann", await test.Actors.ListAsync<IDealer>().ToListAsync());
    });

    [Fact]
    public void An_event_that_no_topic_could_take_fails_its_publisher() => Host().Test(async test =>
    {
        var gold = test.Actors.Gold();

        var large = await Assert.ThrowsAsync<ActorDefinitionException>(() => gold.PublishAsync(new(1, new('x', 128 << 10))));
        var none = await Assert.ThrowsAsync<ActorDefinitionException>(() => gold.PublishAsync(null!));
        var unknown = await Assert.ThrowsAsync<ActorDefinitionException>(
            () => test.Actors.Get<ITopic<object>>("gold").PublishAsync(new System.Text.StringBuilder()));

        Assert.Contains("at most 131072 are allowed", large.Message, StringComparison.Ordinal);
        Assert.Equal("An event of Quotes can't be null.", none.Message);
        Assert.StartsWith("Anything can't take a StringBuilder", unknown.Message, StringComparison.Ordinal);
    });

    [Fact]
    public void A_subscription_that_could_never_get_an_event_is_refused() => Host().Test(async test =>
    {
        var ann = test.Actors.Get<IDealer>("ann");

        var failure = await Assert.ThrowsAsync<ActorFailedException>(() => ann.FollowHalts(test.Actors.Gold()));

        Assert.Contains("to Halted at Quotes, whose events are Quoted", failure.Message, StringComparison.Ordinal);
    });

    [Fact]
    public void A_class_that_would_miss_events_stops_the_start()
    {
        static string Why(Action<ReplicatedActorsOptions> add) =>
            Assert.Throws<ActorDefinitionException>(() => Simulate.Actors(add).Test(_ => Task.CompletedTask)).Message;

        Assert.Contains("no handlers or hooks of its own", Why(actors => actors.Add<Chatty>()), StringComparison.Ordinal);
        Assert.Contains("remove the question mark", Why(actors => actors.Add<Maybes>()), StringComparison.Ordinal);
        Assert.Contains("Quotes is not known", Why(actors => actors.Add<Order>()), StringComparison.Ordinal);
        Assert.Equal(
            "Deaf must implement IActorSubscriber<Quoted> to subscribe to Quotes.",
            Why(actors => actors.Add<Quotes>().Add<Deaf>()));
    }

    [Fact]
    public void A_subscriber_that_fails_holds_up_only_itself_and_gets_everything_later() =>
        Host(new FailsFor("dealer 0")).Test(async test =>
        {
            var dealers = await test.Actors.CrowdAsync(Many);
            await dealers[1].Quote("gold", [1, 2, 3]);
            await test.AdvanceAsync(TimeSpan.FromSeconds(5));
            Assert.Equal(Market.Prices(1, 2, 3), await dealers[^1].Seen());
            Assert.Empty(await dealers[0].Seen());

            await test.AdvanceAsync(TimeSpan.FromMinutes(5));

            Assert.Equal(Market.Prices(1, 2, 3), await dealers[0].Seen());
        });

    [Fact]
    public void A_first_event_that_is_retried_does_not_bring_a_deleted_subscriber_back() =>
        Host(new FailsFor("ann")).Test(async test =>
        {
            var ann = test.Actors.Get<IDealer>("ann");
            await ann.Follow("gold");
            await test.Actors.Gold().PublishAsync(new Quoted(1));
            await test.AdvanceAsync(TimeSpan.FromSeconds(2));

            await ann.Quit();
            await test.AdvanceAsync(TimeSpan.FromMinutes(5));

            Assert.Empty(await ann.Seen());
        });

    [Fact]
    public void A_watcher_of_any_object_finds_the_classes_beside_the_type_of_the_topics_events() => Host().Test(async test =>
    {
        var gold = test.Actors.Gold();

        await gold.PublishAsync(new Quoted(1));

        Assert.Equal(new Quoted(1), (await gold.WatchAsync<object>(EventPosition.Oldest).FirstAsync()).Event);
    });

    /// <summary>Few large messages fill a batch, so the topic needs many commits to pass these events on.</summary>
    private static Task ClogAsync(ITopic<Quoted> topic) =>
        Task.WhenAll(Enumerable.Range(0, Clogging).Select(_ => topic.PublishAsync(new Quoted(0, new string('x', 127 << 10)))));

    private static ActorSimulation Host(IActorFilter? filter = null) => Simulate.Actors(actors => actors.AddMarket().Groups = 2)
        .Services(services =>
        {
            if (filter is not null) services.AddSingleton(filter);
        });

    [ImplicitSubscription<Quotes>]
    public sealed class Order : ReplicatedActor<int>, IOrder, IActorSubscriber<Quoted>
    {
        public async Task<int> Count() => State;

        public async Task OnEventAsync(Quoted value) => State++;
    }

    [ImplicitSubscription<ITopic<Quoted>>(Since = 2)]
    public sealed class Later : ReplicatedActor<int>, IActorSubscriber<Quoted>
    {
        public async Task OnEventAsync(Quoted value) => State++;
    }

    [ImplicitSubscription<Quotes>]
    public sealed class Deaf : ReplicatedActor<int>, IActorSubscriber<Halted>
    {
        public async Task OnEventAsync(Halted value) => State++;
    }

    public sealed class Chatty : Topic<string>, IChatty
    {
        public async Task Shout() => Context.Publish("past the subscribers");
    }

    public sealed class Maybes : Topic<int?>;

    public sealed class Bulletins : Topic<global::INews>;

    public sealed class Reader : ReplicatedActor<string>, IReader, IActorSubscriber<global::INews>
    {
        public Task Follow() => Context.SubscribeAsync<global::INews>(Context.Get<ITopic<global::INews>>(Context.Name));

        public async Task<string> Last() => State;

        public async Task OnEventAsync(global::INews value) => State = ((Bulletin)value).Text;
    }

    /// <summary>The later messages of its publisher wait behind it.</summary>
    private sealed class FailsFirstEvent : IActorFilter
    {
        private int _events;

        public Task OnIncomingAsync(ActorMessage message, Func<Task> proceed) =>
            message.Method?.Name == nameof(ITopic<>.PublishAsync) && ++_events == 1
                ? throw new InvalidOperationException("Not now.")
                : proceed();
    }

    private sealed class RefusesEnds : IActorFilter
    {
        public Task OnIncomingAsync(ActorMessage message, Func<Task> proceed) =>
            $"{message.Body}".Contains("IsOn = False", StringComparison.Ordinal)
                ? throw new ActorRefusedException("No.")
                : proceed();
    }

    private sealed class FailsFor(string dealer) : IActorFilter
    {
        private int _attempts;

        public Task OnIncomingAsync(ActorMessage message, Func<Task> proceed) =>
            message.Name == dealer && message.Method?.Name == nameof(IActorSubscriber<>.OnEventAsync) && ++_attempts <= 5
                ? throw new InvalidOperationException("Not now.")
                : proceed();
    }
}
