using Raft.Simulation;

namespace Raft.Hosting.Tests.Typed;

public sealed class SubscriberTests
{
    public interface IAuthor : IActor
    {
        Task Post(string text, bool refuses = false);

        [ReadOnly]
        Task<int> Posts();
    }

    public interface IReader : IActor
    {
        Task Follow(IAuthor author, bool isOn = true);

        Task FollowNumbers(IAuthor author);

        Task FollowDrafts(IAuthor author);

        [ReadOnly]
        Task<string[]> Feed();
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
    public void A_client_reads_and_watches_by_the_interface() => Host().Test(async test =>
    {
        var ann = test.Actors.Get<IAuthor>("ann");
        await ann.Post("first");

        var (posts, position) = await ann.ReadAsync(author => author.Posts());
        await ann.Post("second");

        Assert.Equal((1, "second"), (posts, (await ann.WatchAsync<Posted>(position).FirstAsync()).Event.Text));
    });

    private static ActorSimulation Host() => Simulate.Actors(actors => actors.Add<Author>().Add<Reader>().Groups = 2);

    public sealed record Posted(string Text);

    public static class Drafts
    {
        public sealed record Posted(int Number);
    }

    public sealed class Author : ReplicatedActor<int>, IAuthor
    {
        public async Task Post(string text, bool refuses)
        {
            Context.Publish(new Posted(text));
            Context.Publish(new Drafts.Posted(++State));
            if (refuses) throw new ActorRefusedException("No.");
        }

        public async Task<int> Posts() => State;
    }

    public sealed class Reader : ReplicatedActor<string[]>, IReader, IActorSubscriber<Posted>, IActorSubscriber<Drafts.Posted>
    {
        public Task Follow(IAuthor author, bool isOn) =>
            isOn ? Context.SubscribeAsync<Posted>(author) : Context.UnsubscribeAsync<Posted>(author);

        public Task FollowNumbers(IAuthor author) => Context.SubscribeAsync<int>(author);

        public async Task OnEventAsync(Posted value) =>
            State = [.. State, $"{Context.Sender!.Kind} {Context.Sender.Name}: {value.Text}"];

        public Task FollowDrafts(IAuthor author) => Context.SubscribeAsync<Drafts.Posted>(author);

        public async Task OnEventAsync(Drafts.Posted value) => State = [.. State, $"draft {value.Number}"];

        public async Task<string[]> Feed() => State;
    }
}
