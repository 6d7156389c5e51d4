using Raft.Actors.Protocol;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>Queries that a query awaits in its own group.</summary>
public sealed class SharedReadTests : WorkerTests
{
    public SharedReadTests()
        : base(configure: actors => actors.Add<Surveyor>().Add<Activated>()) => Now(Get("bob").AskAsync(new Add(2)));

    /// <summary>What a surveyor does before it asks for the count.</summary>
    public enum First
    {
        Nothing,
        AskAnother,
        AskTwoAtOnce,
        AskOneThatReadsByLease,
        ReadByLease,
        Yield,
        RunScript,
    }

    [Theory]
    [InlineData(First.AskAnother)]
    [InlineData(First.AskTwoAtOnce)]
    public void They_share_its_confirmation_at_any_depth_and_in_parallel(First first) => Assert.Equal((2, 1), Ask(first));

    [Fact]
    public void A_stale_query_has_no_confirmation_to_share() => Assert.Equal((2, 2), Ask(First.Nothing, ReadConsistency.Stale));

    [Fact]
    public void After_a_callee_has_read_elsewhere_they_need_their_own() =>
        Assert.Equal((2, 4), Ask(First.AskOneThatReadsByLease));

    [Fact]
    public void One_through_the_client_of_the_application_needs_its_own_because_it_may_serve_a_later_request() =>
        Assert.Equal((2, 3), AskAfter(() => Get("bob").AskAsync(new GetCount())));

    [Fact]
    public void After_a_wait_for_anything_else_they_need_their_own() => Assert.Equal((2, 2), Ask(First.Yield));

    [Fact]
    public void Those_of_a_handler_that_may_await_the_outside_need_their_own_even_if_it_never_waits()
    {
        var count = Get("ann").AskAsync(new Look(Script(async (_, context) =>
            $"{await context.Get<Worker>("bob").AskAsync(new GetCount())}")));

        Assert.Equal(("2", 2), (Now(count), Node.Queries));
    }

    [Fact]
    public void After_an_activation_they_need_their_own() =>
        Assert.Equal((2, 2), (Now(Bank.Actors.Get<Activated>("ann").AskAsync(new Survey(First.Nothing))), Node.Queries));

    [Fact]
    public void After_its_work_has_gone_on_elsewhere_they_need_their_own() => Assert.Equal((2, 2), AskAfter(() =>
    {
        var elsewhere = new Thread(() => { });
        elsewhere.Start();
        elsewhere.Join();
    }));

    [Fact]
    public void One_that_is_asked_outside_the_synchronization_context_of_its_handler_needs_its_own() =>
        Assert.Equal((2, 2), AskAfter(() => SynchronizationContext.SetSynchronizationContext(Node)));

    [Fact]
    public void Once_a_snapshot_has_begun_to_replace_the_state_they_need_their_own()
    {
        Assert.Equal((2, 1), AskAfter(() => { }));

        Assert.Equal((2, 3), AskAfter(() => Node.Post(() => Fixtures.MachineExtensions.RestoreFrom(Bank.Machine, Bank))));
    }

    private (int Count, int Queries) Ask(First first, ReadConsistency consistency = ReadConsistency.Linearizable) =>
        (Now(Bank.Actors.Get<Surveyor>("ann").AskAsync(new Survey(first), consistency)), Node.Queries);

    private (int Count, int Queries) AskAfter(Action script)
    {
        Scripts.Synchronous = script;
        return Ask(First.RunScript);
    }

    public sealed record Survey(First First) : IQuery<int>;

    public sealed class Surveyor(Scripts scripts) : ReplicatedActor<int>
    {
        public async Task<int> Handle(Survey survey, ActorContext context)
        {
            var (bob, other) = (context.Get<Worker>("bob"), context.Get<Surveyor>("cat"));
            if (survey.First == First.Yield) await Task.Yield();
            if (survey.First == First.RunScript) scripts.Synchronous();
            await (survey.First switch
            {
                First.AskAnother => other.AskAsync(new Survey(First.Nothing)),
                First.AskTwoAtOnce => Task.WhenAll(bob.AskAsync(new GetCount()), bob.AskAsync(new GetCount())),
                First.AskOneThatReadsByLease => other.AskAsync(new Survey(First.ReadByLease)),
                First.ReadByLease => bob.AskAsync(new GetCount(), ReadConsistency.Lease),
                _ => Task.CompletedTask,
            });
            return await bob.AskAsync(new GetCount());
        }
    }

    public sealed class Activated : ReplicatedActor<int>
    {
        public async Task<int> Handle(Survey survey, ActorContext context) =>
            State + await context.Get<Worker>("bob").AskAsync(new GetCount());

        protected override Task OnActivateAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
