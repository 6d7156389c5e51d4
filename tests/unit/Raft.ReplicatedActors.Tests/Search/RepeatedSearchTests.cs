using Microsoft.Extensions.DependencyInjection;
using Raft.ReplicatedActors.Search;
using Raft.ReplicatedActors.Tests.Fixtures;
using Raft.ReplicatedActors.Tests.Shapes;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Search;

public sealed class RepeatedSearchTests
{
    [Fact]
    public void A_handler_that_runs_again_finds_the_actors_that_it_has_changed_before() =>
        Assert.Equal(3, CloseAcrossFailover(new CloseAll()));

    [Fact]
    public void A_transaction_can_not_search()
    {
        using var bank = NewBank();

        Fails.With<ActorFailedException>(
            "a search can't be a part", () => Deployments.Now(bank.Actors.Get<Desk>("desk").AskAsync(new CountAll())));
    }

    private static Bank NewBank() => new(
        actors => actors.Add<Ticket>().Add<Desk>().PlaceBy<Desk>(name => name),
        decides: true,
        services: new ServiceCollection());

    private static int CloseAcrossFailover(CloseAll command)
    {
        using var bank = NewBank();
        foreach (var name in "abc") Deployments.Now(bank.Actors.Get<Ticket>($"{name}").AskAsync(new SetDue(bank.Node.UtcNow)));
        bank.Node.HoldsCommits = true;
        var closed = bank.Actors.Get<Desk>("desk").AskAsync(command);
        for (var entries = 0; entries < 4; entries++) bank.Node.Commit(1);
        Assert.Equal(2, Deployments.Now(bank.Actors.States<Ticket, TicketState>().By(one => one.Due).Is(null).CountAsync()));

        (bank.Now, bank.Node.HoldsCommits) = (TimeSpan.FromSeconds(1), false);
        bank.Node.FailOver();
        return Deployments.Now(closed);
    }

    private sealed record SetDue(DateTimeOffset? Due) : ICommand<int>;

    private sealed record CloseAll : ICommand<int>;

    private sealed record CountAll : ICommand<long>;

    private sealed record TicketState([Indexed] DateTimeOffset? Due = null);

    private sealed class Ticket : ReplicatedActor<TicketState>
    {
        public int Handle(SetDue set)
        {
            State = new TicketState(set.Due);
            return 1;
        }
    }

    private sealed class Desk(IActorClient actors) : ReplicatedActor<int>
    {
        [Transaction]
        public Task<long> Handle(CountAll _) => actors.States<Ticket, TicketState>().CountAsync();

        public async Task<int> Handle(CloseAll close, ActorContext context)
        {
            var limit = context.UtcNow;
            await foreach (var (ticket, _) in actors.States<Ticket, TicketState>().By(one => one.Due).AtMost(limit))
                State += await ticket.AskAsync(new SetDue(null));
            return State;
        }
    }
}
