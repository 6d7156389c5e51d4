using System.Diagnostics;
using Raft.Host.Commands.Testing;

namespace Raft.Benchmarks.Placement;

/// <summary>
/// Calls at a fixed rate, whether or not earlier ones were answered, so that a pause counts for every call that it delays. A call
/// that fails is repeated, and its time runs on.
/// </summary>
internal sealed class PacedLoad : IAsyncDisposable
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(10);

    private readonly Func<int, Task> _call;
    private readonly CancellationTokenSource _end = new();
    private readonly Lock _counting = new();
    private readonly Task _running;
    private Latencies _latencies = new();
    private int _failures;
    private volatile int _perSecond;

    /// <param name="call">Makes a call, given a random number that its repetitions have too.</param>
    public PacedLoad(Func<int, Task> call)
    {
        _call = call;
        _running = RunAsync();
    }

    /// <summary>The rate; 0 for no calls.</summary>
    public int PerSecond
    {
        get => _perSecond;
        set => _perSecond = value;
    }

    /// <summary>Returns the number of failed attempts, and the histogram of the calls, since the last time.</summary>
    public long[] Take()
    {
        lock (_counting)
        {
            long[] numbers = [Interlocked.Exchange(ref _failures, 0), .. _latencies.ToNumbers()];
            _latencies = new Latencies();
            return numbers;
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _running;
        _end.Dispose();
    }

    private async Task RunAsync()
    {
        var clock = Stopwatch.StartNew();
        for (var due = TimeSpan.Zero; !_end.IsCancellationRequested;)
        {
            // Random gaps, or the processes would call in step with each other.
            var rate = _perSecond;
            due += TimeSpan.FromSeconds(rate == 0 ? 0.1 : 2 * Random.Shared.NextDouble() / rate);
            if (due - clock.Elapsed is { Ticks: > 0 } pause) await Task.Delay(pause);
            if (rate > 0) _ = CallAsync(Random.Shared.Next());
        }
    }

    private async Task CallAsync(int number)
    {
        var begun = Stopwatch.GetTimestamp();
        while (!await TryAsync(number))
        {
            if (_end.IsCancellationRequested) return;
            await Task.Delay(RetryPause);
        }

        lock (_counting) _latencies.Add(Stopwatch.GetElapsedTime(begun));
    }

    private async Task<bool> TryAsync(int number)
    {
        try
        {
            await _call(number);
            return true;
        }
        catch (Exception e)
        {
            // Any failure counts.
            if (!_end.IsCancellationRequested && Interlocked.Increment(ref _failures) == 1)
                await Console.Error.WriteLineAsync($"A call failed with {e.GetType().Name}: {e.Message}");
            return false;
        }
    }
}
