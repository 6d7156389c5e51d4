using Raft.Host.Commands.Testing;
using Xunit;

namespace Raft.Host.Tests.Commands;

/// <summary>How <c>raft bench</c> and the benchmarks warm up and count.</summary>
public sealed class BenchMethodTests
{
    [Theory]
    [InlineData(60, 6, "the JIT compiler was quiet after 6 s")]
    [InlineData(4, 4, "the JIT compiler still took 25 % of the time after 4 s")]
    public async Task A_warm_up_ends_with_the_first_quiet_step_or_at_its_limit(int limit, int seconds, string expected)
    {
        var compiledMs = new Queue<int>([9000, 10_500, 11_000, 11_050]);

        var warmup = await Warmup.RunAsync(
            () => Task.FromResult(TimeSpan.FromSeconds(2)),
            () => Task.FromResult(TimeSpan.FromMilliseconds(compiledMs.Dequeue())),
            TimeSpan.FromSeconds(limit));

        Assert.Equal((TimeSpan.FromSeconds(seconds), expected), (warmup.Took, warmup.ToString()));
    }

    [Theory]
    [InlineData("dotnet_jit_compilation_time_seconds_total 1.5 1700000000000", 1.5)]
    [InlineData("dotnet_jit_compilation_time_seconds_total{scope=\"a b\"} 2", 2.0)]
    [InlineData("dotnet_jit_compilation_time_seconds_total NaN", null)]
    [InlineData("dotnet_jit_compilation_time_seconds_total 1e300", null)]
    [InlineData("<html>", null)]
    public void The_time_of_another_compiler_is_read_from_metrics_that_have_one(string line, double? seconds) =>
        Assert.Equal(seconds, Warmup.CompiledIn($"# TYPE dotnet_jit_compilation_time_seconds_total\n{line}\n")?.TotalSeconds);

    [Fact]
    public void The_latencies_of_several_processes_have_common_percentiles_within_one_percent()
    {
        Latencies[] parts = [new(), new()];
        for (var ms = 1; ms <= 2000; ms++) parts[ms > 1500 ? 0 : 1].Add(TimeSpan.FromMilliseconds(ms));

        var all = Latencies.Join(parts.Select(part => part.ToNumbers()));

        Assert.Equal((2000L, 2000.0), (all.Count, all.MaxMs));
        Assert.InRange(all.PercentileMs(0.5), 1000, 1010);
        Assert.InRange(all.PercentileMs(0.999), 1998, 2000);
    }
}
