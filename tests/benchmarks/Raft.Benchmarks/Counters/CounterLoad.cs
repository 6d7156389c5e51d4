using System.Diagnostics;
using Raft.Host.Commands.Testing;

namespace Raft.Benchmarks.Counters;

/// <summary>The calls that callers in this process make.</summary>
/// <param name="counters">The counters.</param>
internal sealed class CounterLoad(ICounters counters)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    /// <summary>Calls each counter of a range once.</summary>
    /// <exception cref="InvalidOperationException">A call failed.</exception>
    public async Task CallEachAsync(int callers, int from, int to)
    {
        var result = await LoadGenerator.RunAsync(callers, i => from + i < to, (_, i) => counters.AddAsync(NameOf(from + i)));
        if (result.FirstError is { } error) throw new InvalidOperationException(error.Message, error);
    }

    /// <summary>Calls a random one of some counters.</summary>
    public Task CallRandomAsync(int actors) => counters.AddAsync(NameOf(Random.Shared.Next(actors)));

    /// <summary>
    /// Calls a counter every 10 ms, whether or not it answered before, until it answers. So it finds the first call that is
    /// answered soon, however long others wait.
    /// </summary>
    /// <exception cref="TimeoutException">The counter does not answer; the message says why the last call failed.</exception>
    public async Task CallUntilAnsweredAsync(int number)
    {
        var begun = Stopwatch.GetTimestamp();
        var answered = new TaskCompletionSource();
        using var timer = new PeriodicTimer(Interval);
        Exception? last = null;
        while (!answered.Task.IsCompleted)
        {
            if (Stopwatch.GetElapsedTime(begun) > Patience)
                throw new TimeoutException($"{NameOf(number)} gave no answer for {Patience.TotalSeconds} s: {last?.Message}");
            _ = TryAsync();
            await timer.WaitForNextTickAsync();
        }

        async Task TryAsync()
        {
            try
            {
                await counters.AddAsync(NameOf(number));
                answered.TrySetResult();
            }
            catch (Exception e)
            {
                // While the counter has no process, calls fail in many ways.
                last = e;
            }
        }
    }

    /// <summary>The name of a counter.</summary>
    public static string NameOf(int number) => $"counter {number}";
}
