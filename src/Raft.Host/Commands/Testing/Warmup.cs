using System.Globalization;

namespace Raft.Host.Commands.Testing;

/// <summary>How a load went that ran until the JIT compiler was quiet.</summary>
/// <param name="Took">How long the load ran.</param>
/// <param name="Share">The compiler's time in the last step, as a share of that step.</param>
internal sealed record Warmup(TimeSpan Took, double Share)
{
    /// <summary>A length of a step in which the pauses of tiered compilation don't look like its end.</summary>
    public static readonly TimeSpan Step = TimeSpan.FromSeconds(2);

    private const double QuietShare = 0.05;
    private const string Metric = "dotnet_jit_compilation_time_seconds_total";

    /// <summary>Whether the compiler has gone quiet; otherwise the time ran out.</summary>
    public bool IsQuiet => Share < QuietShare;

    /// <summary>Repeats a load until the compiler is quiet.</summary>
    /// <param name="step">Runs the load for about a <see cref="Step"/>, and returns how long that took.</param>
    /// <param name="compiled">Returns how long the compilers of all processes have worked so far.</param>
    /// <param name="limit">No step begins after this time.</param>
    public static async Task<Warmup> RunAsync(Func<Task<TimeSpan>> step, Func<Task<TimeSpan>> compiled, TimeSpan limit)
    {
        var before = await compiled().ConfigureAwait(false);
        for (var took = TimeSpan.Zero; ;)
        {
            var length = await step().ConfigureAwait(false);
            var after = await compiled().ConfigureAwait(false);
            var warmup = new Warmup(took += length, (after - before) / length);
            if (warmup.IsQuiet || took >= limit) return warmup;
            before = after;
        }
    }

    /// <summary>Reads how long the compiler of another process has worked; null if its metrics don't say.</summary>
    /// <param name="metrics">The answer to <c>GET /metrics</c>.</param>
    public static TimeSpan? CompiledIn(string metrics)
    {
        var line = metrics.Split('\n').FirstOrDefault(line => line.StartsWith(Metric, StringComparison.Ordinal));
        var afterName = line?[Math.Max(Metric.Length, line.LastIndexOf('}') + 1)..];
        return afterName?.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [var value, ..]
            && double.TryParse(value, CultureInfo.InvariantCulture, out var seconds) && seconds is >= 0 and <= int.MaxValue
            ? TimeSpan.FromSeconds(seconds)
            : null;
    }

    /// <summary>Says how it went, as a clause.</summary>
    public override string ToString() => IsQuiet
        ? string.Create(CultureInfo.InvariantCulture, $"the JIT compiler was quiet after {Took.TotalSeconds:0} s")
        : string.Create(
            CultureInfo.InvariantCulture,
            $"the JIT compiler still took {100 * Share:0} % of the time after {Took.TotalSeconds:0} s");
}
