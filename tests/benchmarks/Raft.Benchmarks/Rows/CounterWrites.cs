using Raft.Benchmarks.Typed;
using Raft.Host.Commands.Testing;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Typed;

namespace Raft.Benchmarks.Rows;

/// <summary>Adds to random counters, which are like those of the README.</summary>
internal sealed class CounterWrites(IActorClient actors, int counters) : Workload
{
    private const int Callers = 128;

    public override async Task FillAsync()
    {
        // The first call waits for the start of the group.
        await AddAsync(0);
        await ForEachAsync(Callers, counters - 1, number => AddAsync(number + 1));
    }

    public override Task<LoadResult> WriteAsync(int callers, TimeSpan time) =>
        RepeatAsync(callers, time, () => AddAsync(Random.Shared.Next(counters)));

    public override async Task CheckAsync(int writes)
    {
        var sum = 0L;
        await ForEachAsync(Callers, counters, async number => Interlocked.Add(ref sum, await AddAsync(number) - 1));
        Require(sum == counters + writes, $"The counters add up to {sum}, but {counters + writes} calls were answered.");
    }

    private Task<long> AddAsync(int number) => actors.Get<ITypedCounter>($"counter-{number}").Add();
}
