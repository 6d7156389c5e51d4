using Microsoft.Extensions.DependencyInjection;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Typed;
using Raft.Simulation;
using Xunit;

namespace Raft.Docs.Tests.Samples;

/// <summary>docs/actors/workers.md.</summary>
public sealed class WorkerGuide
{
    public interface IRates { Task<decimal> GetAsync(string currency); }

    public interface IProduct : IActor { [ReadOnly] Task<decimal> Price(); }

    public interface IPricer : IActor { Task<decimal> Price(string product); }

    public sealed class Pricer(IRates rates) : StatelessWorker, IPricer
    {
        private decimal? _rate;

        public async Task<decimal> Price(string product)
        {
            _rate ??= await rates.GetAsync(currency: Name);
            return await Actors.Get<IProduct>(product).Price() * _rate.Value;
        }
    }

    [Fact]
    public void The_worker_keeps_its_rate_between_calls()
    {
        var rates = new Rates();
        Simulate.Actors(actors => actors.AddWorker<Pricer>().Add<Product>())
            .Services(services => services.AddSingleton<IRates>(rates))
            .Test(async test =>
            {
                var actors = test.Actors;
                var price = await actors.Get<IPricer>("EUR").Price("apples");

                Assert.Equal((12, 10), (price, await actors.Get<IPricer>("EUR").Price("pears")));
                Assert.Equal(["EUR"], rates.Asked);
            });
    }

    private sealed class Product : ReplicatedActor<int>, IProduct
    {
        public Task<decimal> Price() => Task.FromResult<decimal>(Context.Name.Length);
    }

    private sealed class Rates : IRates
    {
        public List<string> Asked { get; } = [];

        public Task<decimal> GetAsync(string currency)
        {
            Asked.Add(currency);
            return Task.FromResult(2m);
        }
    }
}
