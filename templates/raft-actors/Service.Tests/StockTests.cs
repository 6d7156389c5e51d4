using Raft.Simulation;
using Raft.Simulation.Workloads;
using Xunit;

namespace RaftApp.Tests;

/// <summary>Runs the actors on simulated nodes, in virtual time. The same seed always gives the same run.</summary>
public sealed class StockTests
{
    private readonly ActorSimulation _service = Simulate.Actors(actors => actors.Add<Stock>());

    [Fact]
    public void It_sells_no_more_than_it_has() => _service.Test(async test =>
    {
        var apples = test.Actors.Get<IStock>("apples");
        await apples.Change(5);

        Assert.Equal(new ChangeResult(Accepted: false, 5), await apples.Change(-7));
        Assert.Equal(new ChangeResult(Accepted: true, 0), await apples.Change(-5));
    });

    [Fact]
    public void Each_change_counts_once_through_failovers() => _service.WithFailovers(new SeedRange(1, 5)).Test(async test =>
    {
        var apples = test.Actors.Get<IStock>("apples");
        for (var i = 0; i < 10; i++) await apples.Change(1);

        Assert.Equal(10, await apples.Count());
    });

    [Fact]
    public void No_crash_partition_or_failing_disk_lets_the_stock_fall_below_zero()
    {
        var failures = _service
            .Calls(random => ActorCall.To<IStock>($"item{random.Next(3)}", stock => stock.Change(random.Next(-5, 5))))
            .Always(states => states.Of<Stock, StockState>().Values.Any(stock => stock.Count < 0) ? "an item is oversold" : null)
            .Run(new SeedRange(1, 5));

        Assert.All(failures, Assert.Fail);
    }
}
