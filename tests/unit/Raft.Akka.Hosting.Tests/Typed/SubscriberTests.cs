using Microsoft.Extensions.DependencyInjection;
using Raft.Hosting.Tests.Hosts;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Slots;
using Raft.Simulation;

namespace Raft.Hosting.Tests.Typed;

public sealed class SubscriberTests
{
    public interface IAuthor : IActor
    {
        Task Post(string text, bool refuses = false);

        [OneWay]
        Task Greet();

        Task Quit();

        [ReadOnly]
        Task<int> Posts();
    }

    public interface IReader : IActor
    {
        Task Follow(IAuthor author, bool isOn = true);

        Task FollowAll(IAuthor[] authors, bool refuses = false);

        Task Replace(IAuthor author);

        Task Visit(IAuthor author);

        Task FollowNumbers(IAuthor author);

        Task FollowDrafts(IAuthor author);

        Task Order(IAuthor author, string text, bool refuses = false);

        Task Quit();

        [ReadOnly]
        Task<string[]> Feed();
    }

    public interface IFan : IActor
    {
        Task Cheer();

        [Transaction]
        Task FollowAtomically();

        [ReadOnly]
        Task<int> Cheers();
    }

    [Fact]
    public void A_subscriber_gets_the_events_of_its_type_from_subscribing_to_unsubscribing() => Host().Test(async test =>
    {
        var (ann, bob) = (test.Actors.Get<IAuthor>("ann"), test.Actors.Get<IReader>("bob"));
        await ann.Post("early");
        await bob.Follow(ann);
        await bob.Follow(ann);
        await ann.Post("first");
        await Assert.ThrowsAsync<ActorRefusedException>(() => ann.Post("refused", refuses: true));
        await test.AdvanceAsync(TimeSpan.FromDays(30));
        await ann.Post("second");
        await bob.Follow(ann, isOn: false);
        await ann.Post("late");
        await test.SettleAsync();

        Assert.Equal(["Author ann: first", "Author ann: second"], await bob.Feed());
    });

    [Fact]
    public void Each_subscriber_gets_each_event_once_and_in_order_through_failovers() =>
        Host().WithFailovers(new SeedRange(1, 3)).Test(async test =>
        {
            var ann = test.Actors.Get<IAuthor>("ann");
            IReader[] readers = [.. "abc".Select(name => test.Actors.Get<IReader>($"{name}"))];
            await Task.WhenAll(readers.Select(reader => reader.Follow(ann)));
            for (var i = 0; i < 8; i++) await ann.Post($"{i}");
            await test.SettleAsync();

            foreach (var reader in readers)
                Assert.Equal(Enumerable.Range(0, 8).Select(i => $"Author ann: {i}"), await reader.Feed());
        });

    [Fact]
    public void Deleting_a_subscriber_ends_its_subscriptions() => Host().WithFailovers(new SeedRange(1, 2)).Test(async test =>
    {
        var (ann, bob) = (test.Actors.Get<IAuthor>("ann"), test.Actors.Get<IReader>("bob"));
        await bob.Follow(ann);
        await bob.FollowDrafts(ann);
        await bob.Quit();
        await test.SettleAsync();
        await ann.Post("late");
        await test.SettleAsync();

        Assert.Empty(await bob.Feed());
    });

    [Fact]
    public void Events_that_are_on_their_way_do_not_create_a_deleted_subscriber_again() => Host().Test(async test =>
    {
        var (ann, bob) = (test.Actors.Get<IAuthor>("ann"), test.Actors.Get<IReader>("bob"));
        await bob.Follow(ann);
        await ann.Post("bye late later");
        await test.SettleAsync();

        Assert.Empty(await test.Actors.ListAsync<IReader>().ToListAsync());
    });

    [Fact]
    public void The_end_of_a_deleted_subscribers_subscription_spares_that_of_its_successor() =>
        Host().Services(services => services.AddSingleton<IActorFilter, FailsFirstGreeting>()).Test(async test =>
        {
            var (ann, bob) = (test.Actors.Get<IAuthor>("ann"), test.Actors.Get<IReader>("bob"));
            await bob.Follow(ann);
            await bob.Visit(ann);
            await bob.Quit();

            await bob.Follow(ann);
            await test.AdvanceAsync(TimeSpan.FromMinutes(1));
            await ann.Post("new");
            await test.SettleAsync();

            Assert.Equal(["Author ann: new"], await bob.Feed());
        });

    [Fact, Trait(Lane.Name, Lane.CI)]
    public void A_subscriber_can_follow_more_short_lived_publishers_than_its_limit() => Host().Test(async test =>
    {
        var bob = test.Actors.Get<IReader>("bob");
        foreach (var authors in Enumerable.Range(0, 1001).Select(i => test.Actors.Get<IAuthor>($"{i}")).Chunk(91))
        {
            await bob.FollowAll(authors);
            await Task.WhenAll(authors.Select(author => author.Quit()));
            await test.SettleAsync();
        }

        Assert.Empty(await test.Actors.ListAsync<IAuthor>().ToListAsync());
    });

    [Fact]
    public void The_end_of_a_deleted_publishers_subscription_spares_that_to_its_successor() => Host().Test(async test =>
    {
        var (ann, bob) = (test.Actors.Get<IAuthor>("ann"), test.Actors.Get<IReader>("bob"));
        await bob.Follow(ann);
        await bob.Replace(ann);
        await test.SettleAsync();
        await bob.Quit();
        await test.SettleAsync();
        await ann.Post("late");
        await test.SettleAsync();

        Assert.Empty(await bob.Feed());
    });

    [Fact]
    public void A_subscription_that_a_refused_command_has_repeated_still_ends_with_its_subscriber() => Host().Test(async test =>
    {
        var (ann, bob) = (test.Actors.Get<IAuthor>("ann"), test.Actors.Get<IReader>("bob"));
        await bob.Follow(ann);
        await Assert.ThrowsAsync<ActorRefusedException>(() => bob.FollowAll([ann], refuses: true));
        await bob.Quit();
        await test.SettleAsync();
        await ann.Post("late");
        await test.SettleAsync();

        Assert.Empty(await bob.Feed());
    });

    [Fact]
    public void Events_reach_a_new_subscriber_whose_first_command_is_not_committed() => Host().Test(async test =>
    {
        var (ann, bob) = (test.Actors.Get<IAuthor>("ann"), test.Actors.Get<IReader>("bob"));
        await Assert.ThrowsAsync<ActorRefusedException>(() => bob.Order(ann, "first second", refuses: true));
        await test.SettleAsync();

        Assert.Equal(["Author ann: first", "Author ann: second"], await bob.Feed());
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_end_of_a_subscription_does_not_create_a_deleted_publisher_again(bool unsubscribes) =>
        Host().Test(async test =>
        {
            var (ann, bob) = (test.Actors.Get<IAuthor>("ann"), test.Actors.Get<IReader>("bob"));
            await bob.Follow(ann);
            await ann.Quit();
            await (unsubscribes ? bob.Follow(ann, isOn: false) : bob.Quit());
            await test.SettleAsync();

            Assert.Empty(await test.Actors.ListAsync<IAuthor>().ToListAsync());
        });

    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task Subscriptions_and_their_ends_outlast_a_split_and_a_restart()
    {
        using var root = new TempFolder();
        Task<Service> StartAsync() =>
            Service.StartAsync(root, raft => raft.AddActors(actors => actors.Add<Author>().Add<Reader>()), "Placement=true");
        string[] names = [.. "abcdefgh".Select(name => $"{name}")];
        await using (var first = await StartAsync())
        {
            foreach (var name in names) await first.Actors.Get<IReader>(name).Follow(first.Actors.Get<IAuthor>(name));
            await first.Get<ActorSlots>().SplitAsync(2);
        }

        await using var service = await StartAsync();
        foreach (var name in names)
        {
            var (author, reader) = (service.Actors.Get<IAuthor>(name), service.Actors.Get<IReader>(name));
            await author.Post("first");
            await Eventually.TrueAsync(async () => await reader.Feed() is [_]);
            await reader.Quit();
            await Eventually.TrueAsync(async () =>
                (await service.Get<ActorInspector>().FindAsync(nameof(Author), name)).Reminders.Count == 0);
        }
    }

    [Fact]
    public void Subscriptions_to_two_classes_of_one_name_stay_apart() => Host().Test(async test =>
    {
        var (ann, bob) = (test.Actors.Get<IAuthor>("ann"), test.Actors.Get<IReader>("bob"));
        await bob.Follow(ann);
        await bob.FollowDrafts(ann);
        await ann.Post("first");
        await bob.Follow(ann, isOn: false);
        await ann.Post("second");
        await test.SettleAsync();

        Assert.Equal(["Author ann: first", "draft 1", "draft 2"], await bob.Feed());
    });

    [Fact]
    public void An_actor_cannot_subscribe_to_what_it_does_not_handle() => Host().Test(async test => Assert.Contains(
        "Reader must implement IActorSubscriber<Int32>",
        (await Assert.ThrowsAsync<ActorFailedException>(
            () => test.Actors.Get<IReader>("bob").FollowNumbers(test.Actors.Get<IAuthor>("ann")))).Message,
        StringComparison.Ordinal));

    [Fact]
    public void An_activation_is_told_to_subscribe_in_a_command() => Fans().Test(async test =>
    {
        var fan = test.Actors.Get<IFan>(Fan.Eager);
        foreach (var call in new Func<Task>[] { fan.Cheer, fan.Cheers })
            Assert.Contains(
                "Fan.OnActivateAsync can't subscribe or unsubscribe: do that in a command.",
                (await Assert.ThrowsAsync<ActorFailedException>(call)).Message,
                StringComparison.Ordinal);
    });

    [Fact]
    public void A_transaction_is_told_to_subscribe_to_a_stranger_outside_of_it() => Fans().Test(async test => Assert.Contains(
        "can't subscribe to Author/ann or unsubscribe from it, because they share no affinity key: do that in a command outside",
        (await Assert.ThrowsAsync<ActorFailedException>(test.Actors.Get<IFan>("bob").FollowAtomically)).Message,
        StringComparison.Ordinal));

    [Fact]
    public void A_client_reads_and_watches_by_the_interface() => Host().Test(async test =>
    {
        var ann = test.Actors.Get<IAuthor>("ann");
        await ann.Post("first");

        var (posts, position) = await ann.ReadAsync(author => author.Posts());
        await ann.Post("second");

        Assert.Equal((1, "second"), (posts, (await ann.WatchAsync<Posted>(position).FirstAsync()).Event.Text));
    });

    private static ActorSimulation Host() => Simulate.Actors(actors => actors.Add<Author>().Add<Reader>().Groups = 2);

    private static ActorSimulation Fans() =>
        Simulate.Actors(actors => actors.Add<Author>().Add<Fan>().PlaceBy<Fan>(name => name));

    /// <summary>A message that has failed comes again later, and the messages behind it wait for it.</summary>
    private sealed class FailsFirstGreeting : IActorFilter
    {
        private int _greetings;

        public Task OnIncomingAsync(ActorMessage message, Func<Task> proceed) =>
            message.Method?.Name == nameof(IAuthor.Greet) && ++_greetings == 1
                ? throw new InvalidOperationException("Not now.")
                : proceed();
    }

    public sealed record Posted(string Text);
    public static class Drafts
    {
        public sealed record Posted(int Number);
    }

    public sealed class Author : ReplicatedActor<int>, IAuthor
    {
        public async Task Post(string text, bool refuses)
        {
            foreach (var part in text.Split(' ')) Context.Publish(new Posted(part));
            Context.Publish(new Drafts.Posted(++State));
            if (refuses) throw new ActorRefusedException("No.");
        }

        public Task Greet() => Task.CompletedTask;

        public async Task Quit() => Context.Delete();

        public async Task<int> Posts() => State;
    }

    public sealed class Fan : ReplicatedActor<int>, IFan, IActorSubscriber<Posted>
    {
        public const string Eager = "eager";

        public async Task Cheer() => State++;

        public Task FollowAtomically() => FollowAsync();

        public async Task<int> Cheers() => State;

        public Task OnEventAsync(Posted value) => Cheer();

        protected override Task OnActivateAsync(CancellationToken cancellationToken) =>
            Context.Name == Eager ? FollowAsync() : Task.CompletedTask;

        private Task FollowAsync() => Context.SubscribeAsync<Posted>(Context.Get<IAuthor>("ann"));
    }

    public sealed class Reader : ReplicatedActor<string[]>, IReader, IActorSubscriber<Posted>, IActorSubscriber<Drafts.Posted>
    {
        public Task Follow(IAuthor author, bool isOn) =>
            isOn ? Context.SubscribeAsync<Posted>(author) : Context.UnsubscribeAsync<Posted>(author);

        public async Task FollowAll(IAuthor[] authors, bool refuses)
        {
            await Task.WhenAll(authors.Select(author => Context.SubscribeAsync<Posted>(author)));
            if (refuses) throw new ActorRefusedException("No.");
        }

        public async Task Replace(IAuthor author)
        {
            await author.Quit();
            await Context.SubscribeAsync<Posted>(author);
        }

        public Task Visit(IAuthor author) => author.Greet();

        public Task FollowNumbers(IAuthor author) => Context.SubscribeAsync<int>(author);

        public async Task Order(IAuthor author, string text, bool refuses)
        {
            await Context.SubscribeAsync<Posted>(author);
            await author.Post(text);
            if (refuses) throw new ActorRefusedException("No.");
        }

        public async Task Quit() => Context.Delete();

        public async Task OnEventAsync(Posted value)
        {
            State = [.. State, $"{Context.Sender!.Kind} {Context.Sender.Name}: {value.Text}"];
            if (value.Text == "bye") Context.Delete();
        }

        public Task FollowDrafts(IAuthor author) => Context.SubscribeAsync<Drafts.Posted>(author);

        public async Task OnEventAsync(Drafts.Posted value) => State = [.. State, $"draft {value.Number}"];

        public async Task<string[]> Feed() => State;
    }
}
