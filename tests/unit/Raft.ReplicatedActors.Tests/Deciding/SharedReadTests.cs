using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>Queries that a query awaits in its own group.</summary>
public sealed class SharedReadTests : IActorFilter, IDisposable
{
    private readonly Bank _bank;

    /// <summary>Runs once, in the filter of the outermost query.</summary>
    private Action? _inFilter;

    public SharedReadTests()
    {
        _bank = new Bank(
            actors => actors.Add<Surveyor>().Add<Activated>().Add<Served>().Add<PartlyServed>(),
            decides: true,
            filter: this,
            services: new ServiceCollection().AddSingleton<Scripts>());
        Assert.True(_bank.Actors.Get<Surveyor>("bob").AskAsync(new Add(2)).IsCompletedSuccessfully);
    }

    /// <summary>What a surveyor does before it asks for the count.</summary>
    public enum First
    {
        Nothing,
        AskAnother,
        AskTwoAtOnce,
        AskOneThatReadsByLease,
        ReadByLease,
        AskOneWithAService,
    }

    public void Dispose() => _bank.Dispose();

    [Theory]
    [InlineData(First.AskAnother)]
    [InlineData(First.AskTwoAtOnce)]
    public void They_share_its_confirmation_at_any_depth_and_in_parallel(First first) =>
        Assert.Equal((2, 1), Ask<Surveyor>(first));

    [Fact]
    public void A_stale_query_has_no_confirmation_to_share() =>
        Assert.Equal((2, 2), Ask<Surveyor>(consistency: ReadConsistency.Stale));

    [Fact]
    public void After_a_callee_has_read_elsewhere_they_need_their_own() =>
        Assert.Equal((2, 4), Ask<Surveyor>(First.AskOneThatReadsByLease));

    [Fact]
    public void One_through_the_client_of_the_application_needs_its_own_because_it_may_serve_a_later_request()
    {
        _inFilter = () => _bank.Actors.Get<Surveyor>("bob").AskAsync(new GetCount());

        Assert.Equal((2, 3), Ask<Surveyor>());
    }

    [Fact]
    public void Those_of_a_handler_that_may_reach_the_outside_need_their_own() => Assert.Equal((2, 2), Ask<Served>());

    [Fact]
    public void The_attribute_on_a_method_counts_although_its_class_has_a_service() => Assert.Equal((2, 1), Ask<PartlyServed>());

    [Fact]
    public void After_a_synchronous_callee_may_have_reached_the_outside_they_need_their_own() =>
        Assert.Equal((2, 2), Ask<Surveyor>(First.AskOneWithAService));

    [Fact]
    public void After_an_activation_they_need_their_own() => Assert.Equal((2, 2), Ask<Activated>());

    [Fact]
    public void Once_a_snapshot_has_begun_to_replace_the_state_they_need_their_own()
    {
        _inFilter = () => _bank.Node.Post(() => _bank.Machine.RestoreFrom(_bank));

        Assert.Equal((2, 2), Ask<Surveyor>());
    }

    Task IActorFilter.OnIncomingAsync(ActorMessage message, Func<Task> proceed)
    {
        Interlocked.Exchange(ref _inFilter, null)?.Invoke();
        return proceed();
    }

    private static Task<int> CountAsync(ActorContext context) => context.Get<Surveyor>("bob").AskAsync(new GetCount());

    private (int Count, int Queries) Ask<TActor>(
        First first = First.Nothing, ReadConsistency consistency = ReadConsistency.Linearizable)
        where TActor : ReplicatedActor
    {
        var count = _bank.Actors.Get<TActor>("ann").AskAsync(new Survey(first), consistency);
        Assert.True(count.IsCompleted);
        return (count.GetAwaiter().GetResult(), _bank.Node.Queries);
    }

    public sealed record Survey(First First) : IQuery<int>;

    [UsesOnlyActors]
    public sealed class Surveyor : ReplicatedActor<int>
    {
        public int Handle(Add add) => State += add.Count;

        public int Handle(GetCount query) => State;

        public async Task<int> Handle(Survey survey, ActorContext context)
        {
            var other = context.Get<Surveyor>("cat");
            await (survey.First switch
            {
                First.AskAnother => other.AskAsync(new Survey(First.Nothing)),
                First.AskTwoAtOnce => Task.WhenAll(CountAsync(context), CountAsync(context)),
                First.AskOneThatReadsByLease => other.AskAsync(new Survey(First.ReadByLease)),
                First.ReadByLease => other.AskAsync(new GetCount(), ReadConsistency.Lease),
                First.AskOneWithAService => context.Get<Served>("cat").AskAsync(new GetCount()),
                _ => Task.CompletedTask,
            });
            return State + await CountAsync(context);
        }
    }

    [UsesOnlyActors]
    public sealed class Activated : ReplicatedActor<int>
    {
        public async Task<int> Handle(Survey survey, ActorContext context) => State + await CountAsync(context);

        protected override Task OnActivateAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    public sealed class PartlyServed(Scripts service) : ReplicatedActor<int>
    {
        public int Handle(GetCount query) => service.Seen.Count;

        [UsesOnlyActors]
        public async Task<int> Handle(Survey survey, ActorContext context) => State + await CountAsync(context);
    }

    public sealed class Served(Scripts service) : ReplicatedActor<int>
    {
        public int Handle(GetCount query) => service.Seen.Count;

        public async Task<int> Handle(Survey survey, ActorContext context) => service.Seen.Count + await CountAsync(context);
    }
}
