using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using Raft.ReplicatedActors.Workflows;
using Raft.Simulation;
using static Raft.Hosting.Tests.Broadcasts.Watches;

namespace Raft.Hosting.Tests.Broadcasts;

/// <summary>What senders and watchers see of a broadcast, in the test host.</summary>
public sealed class BroadcastRuleTests
{
    private static ActorSimulation Host => Simulate.Actors(actors => actors.Add<Speaker>().PlaceBy<Speaker>(name => name[..1]));

    [Fact]
    public void A_watcher_gets_the_messages_of_its_name_and_type_from_its_start_on_in_order() => Host.Test(async test =>
    {
        await test.Actors.SayAsync("early");
        var watch = await test.Actors.StartedAsync<Said>();

        await test.Actors.SayAsync("one");
        await test.Actors.SayAsync("elsewhere", "Hall");
        await test.Actors.GetBroadcast<string>(Speaker.Hall).SendAsync("another type");
        await test.Actors.Get<ISpeaker>("a").Count();

        Assert.Equal(["one", "count 1"], await watch.EndAsync(test.Actors));
    });

    [Fact]
    public void A_waiting_watcher_wakes_at_a_message_and_ends_with_its_token() => Host.Test(async test =>
    {
        using var stop = new CancellationTokenSource();
        var watch = test.Actors.GetBroadcast<Said>(Speaker.Hall).WatchAsync(stop.Token);
        await using var reader = watch.GetAsyncEnumerator();
        var first = reader.MoveNextAsync().AsTask();
        await test.AdvanceAsync(TimeSpan.FromDays(365));

        await test.Actors.Get<ISpeaker>("a").Count();

        Assert.True(await first);
        var second = reader.MoveNextAsync().AsTask();
        stop.Cancel();
        Assert.Equal(stop.Token, (await Assert.ThrowsAnyAsync<OperationCanceledException>(() => second)).CancellationToken);
        await ThrowsAsync<InvalidOperationException>("has one reader", () => watch.FirstAsync().AsTask());
    });

    [Fact]
    public void A_handler_that_throws_and_a_transaction_that_is_undone_send_nothing() => Host.Test(async test =>
    {
        var (watch, speaker) = (await test.Actors.StartedAsync<Said>(), test.Actors.Get<ISpeaker>("a"));

        await Assert.ThrowsAsync<ActorRefusedException>(speaker.Fail);
        await Assert.ThrowsAsync<ActorRefusedException>(() => speaker.Together("a2", isUndone: true));
        await speaker.Together("a2", isUndone: false);

        Assert.Equal(["count 1", "together"], await watch.EndAsync(test.Actors));
    });

    [Fact]
    public void A_handler_that_runs_again_sends_once() => Host.Test(async test =>
    {
        var watch = await test.Actors.StartedAsync<Said>();

        await test.Actors.Get<ISpeaker>("a").Relay("b");
        await test.LoseCallerAsync(() => test.Actors.Get<ISpeaker>("a").Relay("b"));

        Assert.Equal(["count 1", "relay 1", "count 2", "relay 2"], await watch.EndAsync(test.Actors));
    });

    [Fact]
    public void Across_failovers_no_message_comes_twice_or_out_of_order() =>
        Host.WithFailovers(new SeedRange(1, 3)).Test(async test =>
        {
            var watch = await test.Actors.StartedAsync<Said>();

            for (var i = 0; i < 10; i++) await test.Actors.Get<ISpeaker>("a").Count();

            var heard = await watch.EndAsync(test.Actors);
            Assert.NotEmpty(heard);
            Assert.Equal(Enumerable.Range(1, 10).Select(i => $"count {i}").Intersect(heard), heard);
        });

    [Fact]
    public void A_tick_tells_of_no_state_before_its_commit() => Host.WithFailovers(new SeedRange(1, 1)).Test(async test =>
    {
        var (watch, speaker) = (await test.Actors.StartedAsync<Said>(), test.Actors.Get<ISpeaker>("a"));

        // Only a commit on several nodes takes long enough for a tick. A failover ends the timer.
        for (var i = 0; i < 60; i++)
        {
            if (i % 10 == 0) await speaker.StartTicking();
            await speaker.Count();
        }

        var heard = (await watch.EndAsync(test.Actors)).Select(text => text.Split(' '))
            .Select(words => (Count: int.Parse(words[1], CultureInfo.InvariantCulture), IsTick: words[0] == "tick")).ToArray();
        Assert.Contains(heard, one => one.IsTick);
        Assert.Equal(heard.Order(), heard);
    });

    [Fact]
    public void A_handler_sends_only_with_its_commit_and_within_limits_and_never_watches() => Host.Test(async test =>
    {
        var (watch, speaker) = (await test.Actors.StartedAsync<Said>(), test.Actors.Get<ISpeaker>("a"));

        await ThrowsAsync<ActorFailedException>("use Context.GetBroadcast", () => speaker.SayThrough(isInjected: true));
        await ThrowsAsync<ActorFailedException>("can't watch a broadcast", speaker.Listen);
        await ThrowsAsync<ActorFailedException>("a query only reads", speaker.Whisper);
        await ThrowsAsync<ActorFailedException>("a query only reads: use a command", speaker.WhisperThroughInjected);
        await ThrowsAsync<ActorFailedException>("may have 128 KiB", () => speaker.Shout(1, 128 << 10));
        await ThrowsAsync<ActorFailedException>("would broadcast more than 4 MiB", () => speaker.Shout(50, 100_000));
        await speaker.SayThrough(isInjected: false);

        Assert.Equal(["through"], await watch.EndAsync(test.Actors));
    });

    [Fact]
    public async Task A_unit_test_sees_the_message_among_the_actions()
    {
        var speaker = new Speaker(null!) { Context = new ActorContext("a") };

        await speaker.Count();

        Assert.Equal([new SendBroadcast(typeof(Said), Speaker.Hall, new Said("count 1"))], speaker.Context.Actions);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_workflow_sends_only_within_a_step(bool isInStep) =>
        Simulate.Actors(actors => actors.AddWorkflow<Announcement>()).Test(async test =>
        {
            var (watch, flow) = (await test.Actors.StartedAsync<Said>(), test.Actors.GetWorkflow<Announcement>("a"));

            await flow.StartAsync(isInStep);
            await test.SettleAsync();

            Assert.Equal(isInStep ? ["flow"] : [], await watch.EndAsync(test.Actors));
            Assert.Equal(
                isInStep ? 0 : 1,
                test.Failures.Count(one => one.Message.Contains("uses a broadcast outside a step", StringComparison.Ordinal)));
        });

    [Fact]
    public void Watchers_share_an_immutable_message_and_get_copies_of_any_other() => Host.Test(async test =>
    {
        var actors = test.Actors;
        var (one, two) = (await actors.StartedAsync<Said>(), await actors.StartedAsync<Said>());
        var (three, four) = (await actors.StartedAsync<Notes>(), await actors.StartedAsync<Notes>());
        var notes = new Notes { Lines = ["sent"] };

        await actors.SayAsync("hello");
        await actors.GetBroadcast<Notes>(Speaker.Hall).SendAsync(notes);
        notes.Lines.Add("by the sender");
        (await three.FirstAsync()).Lines.Add("by a watcher");

        Assert.Same(await one.FirstAsync(), await two.FirstAsync());
        Assert.Equal(["sent"], (await four.FirstAsync()).Lines);
    });

    [Fact]
    public void A_derived_message_keeps_its_class_or_is_refused() => Host.Test(async test =>
    {
        var (watch, figures) = (await test.Actors.StartedAsync<Figure>(), test.Actors.GetBroadcast<Figure>(Speaker.Hall));

        await ThrowsAsync<ActorDefinitionException>("can't keep the class Square", () => figures.SendAsync(new Square(1)));
        await Assert.ThrowsAsync<ActorDefinitionException>(() => test.Actors.GetBroadcast<object>("a").SendAsync(new Square(1)));
        await figures.SendAsync(new Circle(2));

        Assert.Equal(new Circle(2), await watch.FirstAsync());
    });

    [Fact]
    public void A_message_of_another_build_is_read_as_it_was_written_or_ends_the_watch() => Host.Test(async test =>
    {
        var (same, renamed) = (await test.Actors.StartedAsync<OldPrice>(), await test.Actors.StartedAsync<RenamedPrice>());

        await test.Actors.GetBroadcast<NewPrice>(Speaker.Hall).SendAsync(new NewPrice(5, "note"));

        Assert.Equal(new OldPrice(5), await same.FirstAsync());
        await ThrowsAsync<ActorDefinitionException>("would misread a broadcast's Price", () => renamed.FirstAsync().AsTask());
    });

    [Fact]
    public void A_slow_watcher_loses_the_oldest_messages_and_knows_how_many_while_a_quick_one_loses_none() =>
        Host.Test(async test =>
        {
            var (slow, quick) = (await test.Actors.StartedAsync<Said>(), await test.Actors.StartedAsync<Said>());
            await using var reader = quick.GetAsyncEnumerator();
            string[] sent = [.. Enumerable.Range(0, 30).Select(i => $"{i}".PadRight(100_000))];

            foreach (var text in sent)
            {
                await test.Actors.SayAsync(text);
                Assert.True(await reader.MoveNextAsync() && reader.Current.Text == text);
            }

            Assert.Equal((20, 0), (slow.Lost, quick.Lost));
            Assert.Equal(sent[20..], await slow.EndAsync(test.Actors));
            Assert.Equal(20, slow.Lost);
        });

    [Fact]
    public void Filters_guard_sending_and_watching() =>
        Host.Services(services => services.AddSingleton<IActorFilter, OwnBroadcasts>()).Test(async test =>
        {
            RequestContext.Set("user", "ann");
            var watch = await test.Actors.StartedAsync<Said>("@ann");
            RequestContext.Set("user", "bob");

            await ThrowsAsync<ActorRefusedException>($"No SendAsync of {typeof(Said)}.", () => test.Actors.SayAsync("b", "@ann"));
            await ThrowsAsync<ActorRefusedException>("No WatchAsync", () => test.Actors.StartedAsync<Said>("@ann"));
            RequestContext.Set("user", "ann");
            await test.Actors.SayAsync("a", "@ann");

            Assert.Equal(new Said("a"), await watch.FirstAsync());
        });

    [Fact]
    public void A_name_has_1_to_255_characters_of_valid_unicode() => Host.Test(async test =>
    {
        foreach (var name in (string[])["", new('x', 256), "\ud800"])
        {
            Assert.Throws<ArgumentException>(() => test.Actors.GetBroadcast<Said>(name));
            Assert.Throws<ActorRefusedException>(() => new ActorContext("a").GetBroadcast<Said>(name));
        }

        await test.Actors.SayAsync("", "😀\n");
    });

    public sealed class Announcement(IActorClient actors) : Workflow<bool>
    {
#pragma warning disable RAFT031 // This is the mistake that the test makes.
        protected override Task Run(bool input) =>
            input ? Step("say", (_, _) => actors.SayAsync("flow")) : actors.SayAsync("flow");
#pragma warning restore RAFT031
    }

    [StoredName("Price")]
    public sealed record OldPrice(int Cents);

    [StoredName("Price")]
    public sealed record NewPrice(int Cents, string Note);

    [StoredName("Price")]
    public sealed record RenamedPrice(int Amount, string Note);
}
