using Raft.Host.Commands.Testing;

namespace Raft.Benchmarks.Method;

/// <summary>What a cluster did under a load.</summary>
/// <param name="Latencies">The time of each request.</param>
/// <param name="Errors">The number of requests that failed.</param>
/// <param name="Elapsed">The length of the load.</param>
/// <param name="ProcessorTime">What the cluster's processes used meanwhile.</param>
/// <param name="Floor">One sync and one round trip, just before.</param>
internal sealed record Figure(Latencies Latencies, int Errors, TimeSpan Elapsed, TimeSpan ProcessorTime, TimeSpan Floor)
{
    /// <summary>The <see cref="Method.Packets"/> that were sent meanwhile.</summary>
    public long Packets { get; init; }

    /// <summary>Successful requests per second.</summary>
    public double PerSecond => (Latencies.Count - Errors) / Elapsed.TotalSeconds;

    /// <summary>The processor time of a successful request.</summary>
    public double Microseconds => ProcessorTime.TotalMicroseconds / (Latencies.Count - Errors);

    /// <summary>Joins loads that ran one after the other.</summary>
    public static Figure Sum(IReadOnlyList<Figure> parts) => new(
        Latencies.Join(parts.Select(part => part.Latencies.ToNumbers())),
        parts.Sum(part => part.Errors),
        TimeSpan.FromTicks(parts.Sum(part => part.Elapsed.Ticks)),
        TimeSpan.FromTicks(parts.Sum(part => part.ProcessorTime.Ticks)),
        TimeSpan.FromTicks((long)Report.Median(parts.Select(part => (double)part.Floor.Ticks))));
}
