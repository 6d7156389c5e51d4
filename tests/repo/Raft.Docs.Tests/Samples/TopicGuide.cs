using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Search;
using Raft.ReplicatedActors.Topics;
using Raft.ReplicatedActors.Typed;
using Raft.Simulation;
using Xunit;

namespace Raft.Docs.Tests.Samples.Topics;

public sealed record PriceChanged(decimal Price);

public sealed class Prices : Topic<PriceChanged>;

public interface IPortfolio : IActor
{
    Task Follow(string product);
}

public interface IChart : IActor
{
    [ReadOnly]
    Task<decimal[]> Points();
}

public sealed class Portfolio : ReplicatedActor<Dictionary<string, decimal>>, IPortfolio, IActorSubscriber<PriceChanged>
{
    public Task Follow(string product) => Context.SubscribeAsync<PriceChanged>(Context.Get<ITopic<PriceChanged>>(product));

    public async Task OnEventAsync(PriceChanged value) => State[Context.Sender!.Name] = value.Price;
}

[ImplicitSubscription<Prices>]
public sealed class Chart : ReplicatedActor<List<decimal>>, IChart, IActorSubscriber<PriceChanged>
{
    public async Task OnEventAsync(PriceChanged value) => State.Add(value.Price);

    public async Task<decimal[]> Points() => [.. State];
}

public sealed class TopicGuide
{
    [Fact]
    public void A_price_reaches_its_chart_and_the_portfolios_that_follow_it() =>
        Simulate.Actors(actors => actors.Add<Prices>().Add<Portfolio>().Add<Chart>()).Test(async test =>
        {
            var actors = test.Actors;
            await actors.Get<IPortfolio>("ann").Follow("gold");

            await actors.Get<ITopic<PriceChanged>>("gold").PublishAsync(new PriceChanged(2400));
            await test.SettleAsync();

            Assert.Equal([2400], await actors.Get<IChart>("gold").Points());
            var ann = await actors.States<Portfolio, Dictionary<string, decimal>>().SingleAsync();
            Assert.Equal(2400, ann.State["gold"]);
        });
}
