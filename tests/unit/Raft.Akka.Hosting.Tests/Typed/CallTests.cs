using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.Simulation;

namespace Raft.Hosting.Tests.Typed;

public sealed class CallTests
{
    private static readonly ActorSimulation Host =
        Simulate.Actors(actors => actors.Add<Counter>().Add<Room>().Add<Player>().Add<Pile<string>>());

    public interface IPayer : IActor
    {
        Task Pay();

        Task PayOnce();
    }

    [Fact]
    public void A_method_changes_the_state_of_its_actor_alone() => Host.Test(async test =>
    {
        Assert.Equal(2, await test.Actors.Get<ICounter>("a").Add(2));
        Assert.Equal(5, await test.Actors.Get<ICounter>("a").Add(3));
        Assert.Equal(0, await test.Actors.Get<ICounter>("b").Count());
        Assert.Equal(["a"], await test.Actors.ListAsync<ICounter>().ToListAsync());
    });

    [Fact]
    public void A_refusal_reaches_the_caller() => Host.Test(async test => Assert.Equal(
        "It only counts up.",
        (await Assert.ThrowsAsync<ActorRefusedException>(() => test.Actors.Get<ICounter>("a").Add(-1))).Message));

    [Fact]
    public void The_stack_of_a_failure_shows_the_method() => Host.Test(async test =>
    {
        await Assert.ThrowsAsync<ActorFailedException>(() => test.Actors.Get<ICounter>("a").Crash());

        Assert.Contains("Counter.Crash()", Assert.Single(test.Failures).StackTrace!.Split('\n')[0], StringComparison.Ordinal);
    });

    [Fact]
    public void A_command_with_a_key_takes_effect_once_and_no_other_can_have_that_key() => Host.Test(async test =>
    {
        var once = test.Actors.Get<ICounter>("a").WithIdempotencyKey(new IdempotencyKey("k"));

        Assert.Equal((2, 2), (await once.Add(2), await once.Add(2)));
        await Assert.ThrowsAnyAsync<RaftClientException>(() => once.Add(3));
    });

    [Fact]
    public void A_one_way_call_leaves_only_with_the_commit_of_its_caller() => Host.Test(async test =>
    {
        var (a, b) = (test.Actors.Get<ICounter>("a"), test.Actors.Get<ICounter>("b"));

        await Assert.ThrowsAsync<ActorRefusedException>(() => a.BumpAndRefuse(b, refuses: true));
        await a.BumpAndRefuse(b, refuses: false);
        await a.BumpAndRefuse(a, refuses: false);
        await test.SettleAsync();

        Assert.Equal((1, 1), (await a.Count(), await b.Count()));
    });

    [Fact]
    public void A_caller_outside_the_actors_waits_for_a_one_way_call() => Host.Test(async test =>
    {
        await test.Actors.Get<ICounter>("a").Bump();

        Assert.Equal(1, await test.Actors.Get<ICounter>("a").Count());
    });

    [Fact]
    public void A_method_that_never_waits_cannot_drop_a_call() => Host.Test(async test =>
    {
        var failed = await Assert.ThrowsAsync<ActorFailedException>(
            () => test.Actors.Get<ICounter>("a").Forget(test.Actors.Get<ICounter>("b")));

        Assert.Contains("Counter.Forget awaits nothing", failed.Message, StringComparison.Ordinal);
    });

    [Fact]
    public void Reminders_call_methods() => Host.Test(async test =>
    {
        var counter = test.Actors.Get<ICounter>("a");
        await counter.AddLater(100, TimeSpan.FromHours(5));
        await counter.AddDaily(1);

        await test.AdvanceAsync(TimeSpan.FromHours(4.99));
        Assert.Equal(0, await counter.Count());
        await test.AdvanceAsync(TimeSpan.FromHours(0.01));
        Assert.Equal(100, await counter.Count());
        await test.AdvanceAsync(TimeSpan.FromDays(7));
        Assert.Equal(107, await counter.Count());
    });

    [Fact]
    public void All_spellings_of_a_key_lead_to_one_actor_and_other_text_to_none() => Host.Test(async test =>
    {
        var id = new Guid("0b7f3a52-1111-2222-3333-44445555aaaa");

        Assert.Equal(test.Actors.Get<IPlayer>(id), test.Actors.Get<IPlayer>($"{id:B}".ToUpperInvariant()));
        Assert.Equal(id, test.Actors.Get<IPlayer>(id).GetKey());
        Assert.Equal("room 8 with 0 visits", await test.Actors.Get<IRoom>("+007").Describe());
        Assert.StartsWith(
            "The key of IRoom is an integer, and 'seven' is not.",
            Assert.Throws<ArgumentException>(() => test.Actors.Get<IRoom>("seven")).Message,
            StringComparison.Ordinal);
    });

    [Fact]
    public void A_reference_keeps_its_actor_in_arguments_states_and_results() => Host.Test(async test =>
    {
        var (player, room) = (test.Actors.Get<IPlayer>(Guid.Empty), test.Actors.Get<IRoom>(1));
        await player.Go(1);
        await player.Go(1);
        await room.Enter(test.Actors.Get<IRoom>(2));

        var visitors = await room.Visitors();

        Assert.Equal([player, test.Actors.Get<IRoom>(2)], visitors);
        Assert.Equal($"player {Guid.Empty:N}", await visitors[0].Describe());
        Assert.Equal("room 2 with 3 visits", await room.Describe());
    });

    [Fact]
    public void An_interface_of_several_classes_or_of_none_is_refused() => Host.Test(async test =>
    {
        var several = await Assert.ThrowsAsync<ActorDefinitionException>(() => test.Actors.Get<INamed>("1").Describe());
        var none = await Assert.ThrowsAsync<ActorDefinitionException>(() => test.Actors.Get<IPile<int>>("a").All().AsTask());

        Assert.StartsWith("Room and Player implement INamed", several.Message, StringComparison.Ordinal);
        Assert.StartsWith("No actor implements IPile", none.Message, StringComparison.Ordinal);
    });

    [Fact]
    public void An_interface_can_be_generic() => Host.Test(async test =>
    {
        await test.Actors.Get<IPile<string>>("a").Push("x");

        Assert.Equal(["x"], await test.Actors.Get<IPile<string>>("a").All());
    });

    [Fact]
    public void A_range_without_seeds_is_refused() =>
        Assert.Throws<ArgumentException>(() => Simulate.Actors(all => all.Add<Counter>()).WithFailovers(new SeedRange(5, 1)));

    [Fact]
    public void Calls_and_messages_take_effect_once_through_failovers() =>
        Simulate.Actors(actors => actors.Add<Counter>().Groups = 2).WithFailovers(new SeedRange(1, 3)).Test(async test =>
        {
            var (a, b) = (test.Actors.Get<ICounter>("a"), test.Actors.Get<ICounter>("b"));
            for (var i = 0; i < 6; i++) await Task.WhenAll(a.AddTo(b, 10), a.BumpAndRefuse(b, refuses: false));
            await test.SettleAsync();

            Assert.Equal((6, 66), (await a.Count(), await b.Count()));
        });

    [Fact]
    public async Task An_actor_is_a_plain_object_whose_context_lists_what_it_asks_for()
    {
        var counter = new Counter { Context = new ActorContext("a") };

        await counter.AddLater(3, TimeSpan.FromHours(1));
        await counter.BumpAndRefuse(counter.Context.Get<ICounter>("b"), refuses: false);

        Assert.Equal(
            [
                new SetReminder("later", TimeSpan.FromHours(1), ActorCalls.CommandOf<ICounter>(self => self.Add(3))),
                new TellActor(typeof(ICounter), "b", new ICounterProxy.BumpCall()),
            ],
            counter.Context.Actions);
    }

    [Fact]
    public void A_command_that_is_stored_for_later_refuses_an_idempotency_key_instead_of_dropping_it()
    {
        var (context, key) = (new ActorContext("a"), new IdempotencyKey("k"));
        var other = context.Get<ICounter>("b");

        Assert.Throws<ActorDefinitionException>(() => context.Tell(other.WithIdempotencyKey(key), one => one.Add(1)));
        Assert.Throws<ActorDefinitionException>(() => context.Tell(other, one => one.WithIdempotencyKey(key).Add(1)));
        Assert.Throws<ActorDefinitionException>(() => ActorCalls.CommandOf<ICounter>(one => one.WithIdempotencyKey(key).Bump()));
        Assert.Empty(context.Actions);
    }

    [Fact]
    public void A_reference_with_an_idempotency_key_cannot_be_an_argument() => Host.Test(async test =>
    {
        var keyed = test.Actors.Get<ICounter>("b").WithIdempotencyKey(new IdempotencyKey("k"));

        var refusal = await Assert.ThrowsAsync<ActorDefinitionException>(() => test.Actors.Get<ICounter>("a").AddTo(keyed, 1));

        Assert.Contains("pass the key beside it", refusal.Message, StringComparison.Ordinal);
    });

    [Fact]
    public void A_handler_cannot_give_an_idempotency_key_to_an_object_that_is_not_a_reference() =>
        Simulate.Actors(actors => actors.Add<Payer>()).Test(async test =>
        {
            var failed = await Assert.ThrowsAsync<ActorFailedException>(() => test.Actors.Get<IPayer>("a").PayOnce());

            Assert.Contains("Payer is not a reference", failed.Message, StringComparison.Ordinal);
        });

    [Fact]
    public void A_decorator_refuses_an_idempotency_key_instead_of_dropping_it() =>
        Simulate.Actors(actors => actors.Add<Payer>()).Test(async test =>
        {
            var (key, real) = (new IdempotencyKey("k"), test.Actors.Get<IPayer>("a"));
            var keyed = new Decorator(async () =>
            {
                await test.Actors.ListAsync<IPayer>().ToListAsync();
                await real.WithIdempotencyKey(new IdempotencyKey("its own")).Pay();
            }).WithIdempotencyKey<IPayer>(key);

            await Assert.ThrowsAsync<ActorDefinitionException>(keyed.Pay);
            await Assert.ThrowsAsync<ActorDefinitionException>(
                () => new Decorator(real.Pay).WithIdempotencyKey<IPayer>(key).Pay());
            Assert.Throws<ActorDefinitionException>(() => new Decorator(real.Pay).WithIdempotencyKey(key));
            Assert.Empty(await test.Actors.ListAsync<IPayer>().ToListAsync());
            await real.Pay();
            Assert.Equal(["a"], await test.Actors.ListAsync<IPayer>().ToListAsync());
        });

    [Fact]
    public async Task A_fake_ignores_an_idempotency_key_and_keeps_its_exceptions()
    {
        var calls = 0;
        IPayer fake = new Decorator(() => ++calls < 3 ? Task.CompletedTask : throw new ActorRefusedException("No."));
        var keyed = fake.WithIdempotencyKey(new IdempotencyKey("k"));

        await keyed.Pay();
        await keyed.Pay();

        await Assert.ThrowsAsync<ActorRefusedException>(keyed.Pay);
    }

    [Fact]
    public void An_actor_that_serves_as_a_fake_keeps_its_name_and_equality_with_an_idempotency_key()
    {
        IPayer fake = new Payer { Context = new ActorContext("a") };

        var keyed = fake.WithIdempotencyKey(new IdempotencyKey("k"));

        Assert.Equal(("a", true), (keyed.GetName(), keyed.Equals(fake)));
    }

    [Fact]
    public void A_function_must_name_one_command()
    {
        Assert.Throws<ActorDefinitionException>(() => ActorCalls.CommandOf<ICounter>(_ => { }));
        Assert.Throws<ActorDefinitionException>(() => ActorCalls.CommandOf<INamed>(one => one.Describe()));
        Assert.Throws<ActorDefinitionException>(() => ActorCalls.CommandOf<ICounter>(one => _ = (one.Bump(), one.Bump())));
    }

    [Fact]
    public void A_reference_needs_an_interface_of_the_program() => Host.Test(async test => Assert.Equal(
        "IActor is not an interface that derives from IActor.",
        Assert.Throws<ActorDefinitionException>(() => test.Actors.Get<IActor>("a")).Message));

    private sealed class Decorator(Func<Task> pay) : IPayer
    {
        public Task Pay() => pay();

        public Task PayOnce() => pay();
    }

    public sealed class Payer : ReplicatedActor<int>, IPayer
    {
        public async Task Pay() => State++;

        public async Task PayOnce() => await this.WithIdempotencyKey<IPayer>(new IdempotencyKey("k")).Pay();
    }
}
