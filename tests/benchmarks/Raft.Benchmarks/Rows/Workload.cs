using Raft.Benchmarks.State;
using Raft.Host.Commands.Testing;

namespace Raft.Benchmarks.Rows;

/// <summary>What a <see cref="RowsNode"/> does. A wrong answer or a failed request ends the benchmark.</summary>
internal abstract class Workload
{
    /// <summary>Creates the data. One node of a cluster does that.</summary>
    public abstract Task FillAsync();

    public virtual Task<LoadResult> ReadAsync(TimeSpan time) => throw new NotSupportedException();

    public virtual Task<LoadResult> WriteAsync(int callers, TimeSpan time) => throw new NotSupportedException();

    /// <summary>Checks the data at the end.</summary>
    /// <param name="writes">The number of writes that were answered in all nodes since the data was created.</param>
    public abstract Task CheckAsync(int writes);

    /// <exception cref="InvalidOperationException">The condition does not hold.</exception>
    public static void Require(bool condition, string otherwise)
    {
        if (!condition) throw new InvalidOperationException(otherwise);
    }

    protected static Task<LoadResult> RepeatAsync(int callers, TimeSpan time, Func<Task> request) =>
        StateNode.CheckedAsync(LoadGenerator.RunAsync(callers, time, (_, _) => request()));

    protected static Task<LoadResult> ForEachAsync(int callers, int count, Func<int, Task> request) =>
        StateNode.CheckedAsync(LoadGenerator.RunAsync(callers, number => number < count, (_, number) => request(number)));
}
