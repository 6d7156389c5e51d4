using System.Diagnostics;

namespace Raft.Host.Commands.Testing;

/// <summary>Runs a fixed number of concurrent clients and measures the latency of each request.</summary>
internal static class LoadGenerator
{
    /// <summary>Sends requests for some time, and at least one.</summary>
    /// <param name="clients">The number of clients, each with one request in flight.</param>
    /// <param name="time">How long requests begin.</param>
    /// <param name="request">Sends one request, given the number of its client and its own number, both from 0.</param>
    /// <param name="cancellationToken">Ends the load; requests in flight still complete.</param>
    /// <exception cref="OperationCanceledException">The load was ended.</exception>
    public static Task<LoadResult> RunAsync(
        int clients, TimeSpan time, Func<int, int, Task> request, CancellationToken cancellationToken = default)
    {
        var begun = Stopwatch.GetTimestamp();
        return RunAsync(clients, number => number == 0 || Stopwatch.GetElapsedTime(begun) < time, request, cancellationToken);
    }

    /// <summary>Sends requests as long as a condition holds.</summary>
    /// <param name="clients">The number of clients, each with one request in flight.</param>
    /// <param name="sends">Whether the request with a number is sent. Otherwise its client ends.</param>
    /// <param name="request">Sends one request, given the number of its client and its own number, both from 0.</param>
    /// <param name="cancellationToken">Ends the load; requests in flight still complete.</param>
    /// <exception cref="OperationCanceledException">The load was ended.</exception>
    public static async Task<LoadResult> RunAsync(
        int clients, Func<int, bool> sends, Func<int, int, Task> request, CancellationToken cancellationToken = default)
    {
        var latencies = new Latencies();
        int next = -1, errors = 0;
        Exception? firstError = null;
        var allocated = GC.GetTotalAllocatedBytes(precise: true);
        var clock = Stopwatch.StartNew();

        async Task ClientAsync(int client)
        {
            for (var i = Interlocked.Increment(ref next); sends(i); i = Interlocked.Increment(ref next))
            {
                cancellationToken.ThrowIfCancellationRequested();
                var begun = Stopwatch.GetTimestamp();
                try
                {
                    await request(client, i).ConfigureAwait(false);
                }
                catch (Exception e)
                {
                    // Any failure of a request counts as one error.
                    Interlocked.CompareExchange(ref firstError, e, null);
                    Interlocked.Increment(ref errors);
                }

                latencies.Add(Stopwatch.GetElapsedTime(begun));
            }
        }

        await Task.WhenAll(Enumerable.Range(0, clients).Select(i => Task.Run(() => ClientAsync(i), CancellationToken.None)))
            .ConfigureAwait(false);
        var elapsed = clock.Elapsed;
        return new LoadResult(latencies, elapsed, GC.GetTotalAllocatedBytes(precise: true) - allocated, errors, firstError);
    }
}

/// <summary>The result of a load run.</summary>
/// <param name="Latencies">The time of each request, also of those that failed.</param>
/// <param name="Elapsed">The time until the last request ended.</param>
/// <param name="AllocatedBytes">Bytes that the process allocated meanwhile.</param>
/// <param name="Errors">The number of failed requests.</param>
/// <param name="FirstError">Why the first of them failed; null if none did.</param>
internal sealed record LoadResult(Latencies Latencies, TimeSpan Elapsed, long AllocatedBytes, int Errors, Exception? FirstError);
