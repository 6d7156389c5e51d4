using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Hosting;
using Raft.Simulation;

namespace Raft.Hosting.Tests.Stateless;

/// <summary>What the caller of a stateless worker gets, and what it is refused.</summary>
public sealed class CallTests
{
    private const string NotAnActor = "Clerk is a stateless worker, which has no messages, idempotency keys, events, states";

    private readonly Office _office = new();

    public interface INamed : IActor
    {
        [ReadOnly]
        ValueTask<string> Describe();
    }

    public interface IRegion : IActor<(long, string)>, INamed;

    public interface IShop : INamed;

    public interface ISending : IActor
    {
        [OneWay]
        Task Send();
    }

    public interface IMoving : IActor
    {
        Task Move();
    }

    public interface ISummer : IActor
    {
        Task<int> Sum(StoredList<int> numbers);
    }

    public interface ILedger : IActor
    {
        Task<int> Book(int amount);
    }

    [Fact]
    public void A_stored_collection_arrives_as_a_copy_with_its_elements() =>
        Simulate.Actors(actors => actors.AddWorker<Summer>().Add<Ledger>()).Test(async test =>
        {
            var ledger = test.Actors.Get<ILedger>("a");

            Assert.Equal((101, 103, 106), (await ledger.Book(1), await ledger.Book(2), await ledger.Book(3)));
        });

    [Fact]
    public void Arguments_and_results_are_copied_unless_they_are_immutable() => _office.Simulated().Test(async test =>
    {
        var (clerk, numbers, memo) = (test.Actors.Get<IClerk>("a"), new List<int> { 1 }, new Memo("hello"));

        (await clerk.Collect(numbers)).Add(7);

        Assert.Equal([1], numbers);
        Assert.Equal([1, 2], await clerk.Collect([2]));
        Assert.Same(memo, await clerk.Echo(memo));
    });

    [Fact]
    public void A_call_that_waits_has_its_arguments_as_they_were() => _office.Simulated().Test(async test =>
    {
        var (clerk, numbers) = (test.Actors.Get<IClerk>("a"), new List<int> { 1 });
        var (busy, waiting) = (Task.WhenAll(Work(), Work()), clerk.Collect(numbers));

        numbers.Add(2);

        Assert.Equal([1], await waiting);
        await busy;

        Task Work() => clerk.Work(TimeSpan.FromSeconds(1));
    });

    [Fact]
    public void Only_refusals_and_declared_exceptions_arrive_as_they_are() => _office.Simulated().Test(async test =>
    {
        _office.Job = (_, what, _) => throw (what switch
        {
            "refused" => new ActorRefusedException(what),
            "closed" => new ClosedException(what),
            _ => (Exception)new FormatException(what),
        });
        var clerk = test.Actors.Get<IClerk>("a");

        await Assert.ThrowsAsync<ActorRefusedException>(() => clerk.Run("refused"));
        await Assert.ThrowsAsync<ClosedException>(() => clerk.Run("closed"));
        Assert.Empty(test.Failures);
        Assert.IsType<FormatException>((await Assert.ThrowsAsync<ActorFailedException>(() => clerk.Run("a"))).InnerException);
        Assert.IsType<FormatException>(Assert.Single(test.Failures));
        var passed = await Assert.ThrowsAsync<ActorFailedException>(() => test.Actors.Get<IPurse>("ann").Consult("b"));
        Assert.Equal("b", Assert.IsType<FormatException>(passed.InnerException).Message);
    });

    [Fact]
    public void References_to_workers_are_arguments_results_and_parts_of_states() => _office.Simulated().Test(async test =>
    {
        _office.Job = (own, _, _) => Task.FromResult(own.GetName());
        var ann = test.Actors.Get<IPurse>("ann");

        var returned = await test.Actors.Get<IClerk>("tom").Ask(ann);
        await ann.Hire(returned);

        Assert.Equal((1, "tom", "tom"), (await ann.Read(), await returned.Run(""), await ann.UseHired("")));
    });

    [Fact]
    public void A_program_can_have_only_workers() => Simulate.Actors(actors => actors.AddWorker<Region>()).Test(async test =>
        Assert.Equal("7 in north", await test.Actors.Get<IRegion>(7, "north").Describe()));

    [Fact]
    public async Task A_unit_test_creates_one()
    {
        Assert.Equal("7 in north", await new Region { Name = "7/north" }.Describe());
        var thrown = Assert.Throws<InvalidOperationException>(() => new Region().Actors);
        Assert.EndsWith("or set it in a unit test.", thrown.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_interface_that_an_actor_has_too_names_no_callee() =>
        Simulate.Actors(actors => actors.AddWorker<Region>().Add<Shop>()).Test(async test =>
        {
            var named = test.Actors.Get<INamed>("a");

            var thrown = await Assert.ThrowsAsync<ActorDefinitionException>(() => named.Describe().AsTask());

            Assert.StartsWith("Shop and Region implement INamed", thrown.Message, StringComparison.Ordinal);
            Assert.Equal("shop", await test.Actors.Get<IShop>("a").Describe());
        });

    [Fact]
    public void What_needs_something_stored_is_refused() => _office.Simulated().Test(async test =>
    {
        var clerk = test.Actors.Get<IClerk>("a");
        _office.Act = (context, what) =>
        {
            context.Tell(context.Get<IClerk>("a"), one => one.Run(what));
            return Task.FromResult(what);
        };
        Func<Task>[] uses =
        [
            () => clerk.WithIdempotencyKey(new IdempotencyKey("k")).Run(""),
            () => clerk.WatchAsync<object>().FirstAsync().AsTask(),
            () => test.Actors.ListAsync<IClerk>().CountAsync().AsTask(),
            () => test.Actors.Get<IPurse>("ann").Act(""),
            () => new ActorContext("ann") { Actors = test.Actors }.SubscribeAsync<Memo>(clerk),
        ];

        foreach (var use in uses)
            Assert.StartsWith(NotAnActor, (await Record.ExceptionAsync(use))?.Message, StringComparison.Ordinal);
        Assert.Equal(0, _office.Created);
    });

    [Fact]
    public void A_class_that_cannot_be_a_worker_is_refused_when_it_is_added()
    {
        static string Why<TWorker>()
            where TWorker : StatelessWorker =>
            Assert.Throws<ActorDefinitionException>(() => new ReplicatedActorsOptions().AddWorker<TWorker>()).Message;

        Assert.StartsWith("Sender.Send can't be [OneWay]", Why<Sender>(), StringComparison.Ordinal);
        Assert.StartsWith("Mover.Move can't be a [Transaction]", Why<Mover>(), StringComparison.Ordinal);
        Assert.StartsWith("Listener.OnEventAsync can't get events", Why<Listener>(), StringComparison.Ordinal);
        Assert.StartsWith("Idler handles nothing", Why<Idler>(), StringComparison.Ordinal);
        Assert.Equal("Nobody has [MaxWorkers(0)]; use 1 or more.", Why<Nobody>());
    }

    public sealed class Region : StatelessWorker, IRegion
    {
        public ValueTask<string> Describe() => new($"{this.GetKey().Id} in {this.GetKey().Text}");
    }

    public sealed class Summer : StatelessWorker, ISummer
    {
        public Task<int> Sum(StoredList<int> numbers)
        {
            numbers.Add(100);
            return Task.FromResult(numbers.Sum());
        }
    }

    public sealed class LedgerState
    {
        public StoredList<int> Amounts { get; } = [];
    }

    public sealed class Ledger : ReplicatedActor<LedgerState>, ILedger
    {
        public Task<int> Book(int amount)
        {
            State.Amounts.Add(amount);
            return Context.Get<ISummer>("a").Sum(State.Amounts);
        }
    }

    public sealed class Shop : ReplicatedActor<int>, IShop
    {
        public ValueTask<string> Describe() => new("shop");
    }

#pragma warning disable RAFT013, CA1812 // The test is about what a build without the analyzers gets.
    private sealed class Sender : StatelessWorker, ISending
    {
        public Task Send() => Task.CompletedTask;
    }

    private sealed class Mover : StatelessWorker, IMoving
    {
        [Transaction]
        public Task Move() => Task.CompletedTask;
    }

    private sealed class Listener : StatelessWorker, IActorSubscriber<Memo>
    {
        public Task OnEventAsync(Memo value) => Task.CompletedTask;
    }

    private sealed class Idler : StatelessWorker;

    [MaxWorkers(0)]
    private sealed class Nobody : StatelessWorker, IMoving
    {
        public Task Move() => Task.CompletedTask;
    }
#pragma warning restore RAFT013, CA1812
}
