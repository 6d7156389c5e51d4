using Raft.Simulation;
using Raft.Simulation.Workloads;
using Xunit;

namespace RaftApp.Tests;

/// <summary>Runs the actors through crashes, partitions and failing disks. The same seed always gives the same run.</summary>
public sealed class SimulationTests
{
    [Fact]
    public void No_fault_lets_the_stock_fall_below_zero()
    {
        var failures = Simulate.Actors(actors => actors.Add<Stock>())
            .Calls(random => ActorCall.To<Stock>($"item{random.Next(3)}", new ChangeStock(random.Next(-5, 5))))
            .Always(states => states.Of<Stock, StockState>().Values.Any(stock => stock.Count < 0) ? "an item is oversold" : null)
            .Run(new SeedRange(1, 5));

        Assert.All(failures, Assert.Fail);
    }
}
