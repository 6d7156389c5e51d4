using Microsoft.Extensions.DependencyInjection;
using Raft.Simulation;
using Raft.Simulation.Testing;

namespace Raft.Hosting.Tests.Typed;

/// <summary>A service that starts a worker for all its callers when a handler first uses it.</summary>
public sealed class ServiceWorkerTests
{
    private readonly Batcher _batcher = new();

    public interface IVisits : IActor
    {
        Task<int> Count();

        [OneWay]
        Task CountLater();

        [ReadOnly]
        Task<string> ContextOfCaller();

        Task Decline();

        [Transaction]
        Task DeclineTogether();

        Task<IVisits> Befriend(IVisits other);

        [Transaction]
        Task CountTogether(IVisits given);
    }

    [Fact]
    public void Its_call_throws_instead_of_being_undone_with_a_transaction() => Test(async test =>
    {
        var thrown = await WhileDeclinedAsync(test, one => one.DeclineTogether(), visits => visits.Count());

        Assert.Contains("a call through an injected IActorClient can't be a part", thrown?.Message, StringComparison.Ordinal);
    });

    [Fact]
    public void Its_one_way_call_throws_instead_of_being_dropped_with_a_handler() => Test(async test =>
    {
        var thrown = await WhileDeclinedAsync(test, one => one.Decline(), visits => visits.CountLater());

        Assert.Contains("one-way call through an injected IActorClient", thrown?.Message, StringComparison.Ordinal);
    });

    [Fact]
    public void Its_awaited_call_is_a_step_of_a_plain_handler_that_a_second_run_lacks() => Assert.Contains(
        "ran again and differs",
        Assert.Throws<Raft.Simulation.Scenarios.ScenarioException>(
            () => Test(test => WhileDeclinedAsync(test, one => one.Decline(), visits => visits.Count()))).Message);

    [Fact]
    public void After_the_handler_it_calls_with_no_context_but_its_own() => Test(async test =>
    {
        RequestContext.Set("user", "ann");
        await Assert.ThrowsAsync<ActorRefusedException>(() => test.Actors.Get<IVisits>("desk").DeclineTogether());
        var (seen, visits) = (new List<string>(), test.Actors.Get<IVisits>("all"));

        await _batcher.RunAsync(async _ =>
        {
            seen.Add(await visits.ContextOfCaller());
            RequestContext.Set("tenant", "north");
            seen.Add(await visits.ContextOfCaller());
        });

        Assert.Equal(["", "tenant"], seen);
    });

    [Fact]
    public void References_from_arguments_states_and_results_are_the_transactions_own() => Test(async test =>
    {
        var (ann, bob) = (test.Actors.Get<IVisits>("ann"), test.Actors.Get<IVisits>("bob"));
        await ann.Befriend(bob);

        await ann.CountTogether(bob);

        Assert.Equal(4, await bob.Count());
    });

    private void Test(Func<ActorTest, Task> test) => Simulate
        .Actors(actors => actors.Add<Visits>().PlaceBy<Visits>(_ => "site"))
        .Services(services => services.AddSingleton(_batcher))
        .Test(test);

    private async Task<Exception?> WhileDeclinedAsync(ActorTest test, Func<IVisits, Task> handler, Func<IVisits, Task> work)
    {
        var declined = handler(test.Actors.Get<IVisits>("desk"));
        await test.AdvanceAsync(TimeSpan.FromSeconds(1));
        var thrown = await Record.ExceptionAsync(() => _batcher.RunAsync(work));
        await Assert.ThrowsAsync<ActorRefusedException>(() => declined);
        return thrown;
    }

    /// <summary>Its worker has the execution context of the code that has started it, as with <c>Task.Run</c>.</summary>
    public sealed class Batcher
    {
        private (ExecutionContext Context, IActorClient Actors) _worker;

        public void Start(IActorClient actors) => _worker = (ExecutionContext.Capture()!, actors);

        public Task RunAsync(Func<IVisits, Task> work)
        {
            Task? running = null;
            ExecutionContext.Run(_worker.Context, _ => running = work(_worker.Actors.Get<IVisits>("all")), state: null);
            return running!;
        }
    }

    public sealed record VisitsState(int Count = 0, IVisits? Friend = null);

    public sealed class Visits(Batcher batcher, IActorClient actors, TimeProvider time) : ReplicatedActor<VisitsState>, IVisits
    {
        public async Task<int> Count() => (State = State with { Count = State.Count + 1 }).Count;

        public Task CountLater() => Count();

        public async Task<string> ContextOfCaller() => string.Join(' ', RequestContext.Values.Keys);

        public async Task Decline()
        {
            batcher.Start(actors);
            await Task.Delay(TimeSpan.FromSeconds(10), time);
            throw new ActorRefusedException("The card is declined.");
        }

        public Task DeclineTogether() => Decline();

        public async Task<IVisits> Befriend(IVisits other) => (State = State with { Friend = other }).Friend;

        public async Task CountTogether(IVisits given)
        {
            await given.Count();
            await State.Friend!.Count();
            await (await Context.Get<IVisits>("cat").Befriend(given)).Count();
        }
    }
}
