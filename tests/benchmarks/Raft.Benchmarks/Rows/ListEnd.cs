using Raft.Benchmarks.Typed;
using Raft.Host.Commands.Testing;

namespace Raft.Benchmarks.Rows;

/// <summary>One caller appends to a stored list, or reads its last element.</summary>
internal sealed class ListEnd(IRoom room, int length) : Workload
{
    private const int FilledAtOnce = 1000, MaxGrowth = 50, Samples = 100;

    private int _next;

    public override async Task FillAsync()
    {
        for (var first = 0; first < length; first += FilledAtOnce) await room.Fill(first, Math.Min(FilledAtOnce, length - first));
        _next = length;
    }

    public override Task<LoadResult> ReadAsync(TimeSpan time)
    {
        var last = Line.Of(_next - 1);
        return RepeatAsync(callers: 1, time, async () => Require(await room.Last() == last, "The last element is wrong."));
    }

    /// <summary>A short list would be long after one round, so the clock stops now and then while the list is cut.</summary>
    public override async Task<LoadResult> WriteAsync(int callers, TimeSpan time)
    {
        var (parts, elapsed) = (new List<LoadResult>(), TimeSpan.Zero);
        do
        {
            parts.Add(await ForEachAsync(callers: 1, MaxGrowth, _ => room.Append(Line.Of(_next++))));
            elapsed += parts[^1].Elapsed;
            Require(await room.Forget(MaxGrowth) == length, "The list has the wrong length.");
        }
        while (elapsed < time);

        var latencies = Latencies.Join(parts.Select(part => part.Latencies.ToNumbers()));
        return new LoadResult(latencies, elapsed, parts.Sum(part => part.AllocatedBytes), Errors: 0, FirstError: null);
    }

    public override async Task CheckAsync(int writes)
    {
        for (var index = 0; index < length; index += Math.Max(1, length / Samples))
            Require(await room.At(index) == Line.Of(writes + index), $"Element {index} is wrong.");
    }
}
