using Microsoft.Extensions.DependencyInjection;
using Raft.ReplicatedActors.Typed;
using Raft.Simulation;
using Xunit;
using static Raft.Docs.Tests.Samples.ActorGuide;

namespace Raft.Docs.Tests.Samples;

/// <summary>The test of docs/actors/testing.md.</summary>
public sealed class ActorGuideTests
{
    [Fact]
    public void A_cart_expires_after_a_day() => Simulate.Actors(actors => actors.Add<Cart>().Add<Product>())
        .Services(services => services.AddSingleton<IPrices, FixedPrices>())
        .Test(async test =>
        {
            var cart = test.Actors.Get<ICart>("ann");
            Assert.True(await cart.Add("apples", 3));
            await test.AdvanceAsync(TimeSpan.FromDays(1));
            Assert.Empty(await cart.Items());
        });

    private sealed class FixedPrices : IPrices
    {
        public Task<decimal> GetAsync(string product, CancellationToken cancellationToken) => Task.FromResult(1m);
    }
}
