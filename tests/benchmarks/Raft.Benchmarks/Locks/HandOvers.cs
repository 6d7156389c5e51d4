using System.Diagnostics;
using Raft.Host.Commands.Testing;

namespace Raft.Benchmarks.Locks;

/// <summary>Acquires the lock for one contender.</summary>
/// <returns>Releases it.</returns>
internal delegate Task<Func<Task>> Acquire();

/// <summary>The contenders of one system, each with a connection of its own.</summary>
internal interface IContenders
{
    /// <summary>Grants a lease, waits for the lock, and revokes the lease to release it.</summary>
    Acquire WithNewLeases(int contender);

    /// <summary>Grants one lease, with which the contender then locks and unlocks.</summary>
    Task<Acquire> WithOneLeaseAsync(int contender);
}

/// <summary>Contenders that release one lock as soon as they hold it, and join its queue again.</summary>
internal sealed class HandOvers(IContenders contenders)
{
    /// <summary>The name of the load in which each acquisition has a lease of its own.</summary>
    public const string NewLeases = "new leases";

    /// <summary>The name of the load in which each contender keeps its lease.</summary>
    public const string OneLease = "one lease";

    /// <summary>The name of the lock.</summary>
    public const string Lock = "job";

    /// <summary>Long enough that no lease needs a keep-alive.</summary>
    public static readonly TimeSpan TimeToLive = TimeSpan.FromDays(1);

    private readonly List<Acquire> _withOneLease = [];

    /// <summary>Returns whether a load is one of hand-overs.</summary>
    public static bool Runs(Load load) => load.Name is NewLeases or OneLease;

    /// <returns>The time of each hand-over: from the call that releases the lock until the next holder knows it.</returns>
    /// <exception cref="InvalidOperationException">A request failed.</exception>
    public async Task<LoadResult> RunAsync(Load load, TimeSpan time, CancellationToken cancellationToken)
    {
        while (_withOneLease.Count < load.Clients) _withOneLease.Add(await contenders.WithOneLeaseAsync(_withOneLease.Count));
        var (handOvers, releasedAt, begun) = (new Latencies(), 0L, Stopwatch.GetTimestamp());

        async Task HoldAsync(int contender, int number)
        {
            var release = await (load.Name == OneLease ? _withOneLease[contender] : contenders.WithNewLeases(contender))();
            var now = Stopwatch.GetTimestamp();
            if (Interlocked.Exchange(ref releasedAt, now) is > 0 and var before)
                handOvers.Add(Stopwatch.GetElapsedTime(before, now));
            await release();
        }

        var result = await LoadGenerator.RunAsync(
            load.Clients, number => number < 2 || Stopwatch.GetElapsedTime(begun) < time, HoldAsync, cancellationToken);
        return result.FirstError is { } error
            ? throw new InvalidOperationException($"A contender has failed: {error.Message}")
            : result with { Latencies = handOvers };
    }
}
