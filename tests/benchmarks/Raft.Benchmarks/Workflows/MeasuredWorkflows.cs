using System.Diagnostics;
using Raft.ReplicatedActors.Workflows;

namespace Raft.Benchmarks.Workflows;

/// <summary>Three steps that do nothing, one after the other.</summary>
internal sealed class ThreeSteps : Workflow<int, int>
{
    public const int Result = 6;

    protected override async Task<int> Run(int input) =>
        await Step("first", (_, _) => Task.FromResult(1))
        + await Step("second", (_, _) => Task.FromResult(2))
        + await Step("third", (_, _) => Task.FromResult(3));
}

/// <summary>Begins so many empty steps at once, and counts their results.</summary>
internal sealed class FanOut : Workflow<int, int>
{
    protected override async Task<int> Run(int steps) =>
        (await Task.WhenAll(Enumerable.Range(0, steps).Select(i => Step("item", $"{i}", (_, _) => Task.FromResult(1))))).Sum();
}

/// <summary>Sleeps for so many days.</summary>
internal sealed class Sleeper : Workflow<int>
{
    protected override Task Run(int days) => Delay(TimeSpan.FromDays(days));
}

/// <summary>Runs steps of so many milliseconds for ever, so that a crash nearly always interrupts one.</summary>
internal sealed class Ticker(StepClock clock) : Workflow<int>
{
    private const int StepsOfRun = 100;

    protected override async Task Run(int milliseconds)
    {
        for (var i = 0; i < StepsOfRun; i++) await Step("tick", $"{i}", (_, token) => clock.TickAsync(milliseconds, token));
        await ContinueWith(milliseconds);
    }
}

/// <summary>Notes when steps begin in this process. All processes of a machine share the clock. Thread-safe.</summary>
internal sealed class StepClock
{
    private long _first;

    public Task TickAsync(int milliseconds, CancellationToken token)
    {
        Interlocked.CompareExchange(ref _first, Stopwatch.GetTimestamp(), 0);
        return Task.Delay(milliseconds, token);
    }

    /// <summary>Returns the timestamp of the first step since the last call; 0 if there was none.</summary>
    public long TakeFirst() => Interlocked.Exchange(ref _first, 0);
}
