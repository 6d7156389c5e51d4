using System.Text.Json;
using Raft.Host.Tests.Commands;
using Raft.Host.Tests.Http;
using Xunit;

namespace Raft.Host.Tests.Processes;

public sealed class BenchTests
{
    [Theory, Trait(Lane.Name, Lane.Soak)]
    [InlineData("write")]
    [InlineData("read")]
    public async Task A_measurement_for_programs_is_one_JSON_object_that_names_its_mode(string mode)
    {
        using var data = new TempFolder();

        var output = await CommandLine.ExpectAsync(
            0, ["bench", "--mode", mode, "--json", .. Small, "--data", data.File("bench")]);

        var result = JsonSerializer.Deserialize<JsonElement>(output);
        string[] names =
        [
            "opsPerSecond", "p50Ms", "p99Ms", "p999Ms", "maxMs", "floorMs", "allocatedBytes", "errors", "clients", "count",
            "size", "mode",
        ];
        Assert.Equal(names, result.EnumerateObject().Select(p => p.Name));
        Assert.Equal(mode, result.GetProperty("mode").GetString());
        Assert.Equal(0, result.GetProperty("errors").GetInt32());
        Assert.True(result.GetProperty("opsPerSecond").GetDouble() > 0);
        Assert.True(result.GetProperty("floorMs").GetDouble() > 0);
        Assert.Empty(Directory.GetFileSystemEntries(data.Path));
    }

    [Fact]
    public async Task A_measurement_for_people_names_its_mode_and_without_one_it_is_of_writes()
    {
        using var data = new TempFolder();

        var output = await CommandLine.ExpectAsync(0, ["bench", .. Small, "--data", data.File("bench")]);

        Assert.Contains($"mode{"write",24}", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--mode", "reads", "--mode is 'reads'; it must be write or read.")]
    [InlineData("--mode", "", "--mode is ''; it must be write or read.")]
    [InlineData("--clients", "0", "--clients must be a whole number from 1 to 10000.")]
    public async Task A_bad_option_is_one_line_and_ends_with_code_2(string option, string value, string expected)
    {
        var output = await CommandLine.ExpectAsync(2, ["bench", option, value]);

        Assert.Equal(expected, output.Split('\n')[0].TrimEnd());
    }

    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task An_interrupted_measurement_deletes_its_folder()
    {
        using var data = new TempFolder();
        await using var bench = await RaftProcess.StartAsync(
            "warming up", ["bench", "--count", "10000000", "--data", data.File("bench")], launcher: Interruptible.Launcher);

        var code = await bench.SignalAsync("INT");

        Assert.True(code == 130, $"{code}: {bench.Output}");
        Assert.Empty(Directory.GetFileSystemEntries(data.Path));
    }

    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_measurement_of_a_running_cluster_that_is_interrupted_deletes_its_keys()
    {
        await using var node = await TestNode.StartAsync();
        await using var bench = await RaftProcess.StartAsync(
            "warming up", ["bench", "--url", node.Url.ToString(), "--count", "10000000"], launcher: Interruptible.Launcher);
        await Eventually.TrueAsync(async () => await KeysAsync(node) > 0);

        var code = await bench.SignalAsync("INT");

        Assert.True(code == 130, $"{code}: {bench.Output}");
        Assert.Equal(0, await KeysAsync(node));
    }

    private static async Task<int> KeysAsync(TestNode node) =>
        (await node.GetJsonAsync("/api/kv?prefix=raft-bench-")).GetProperty("keys").GetArrayLength();

    private static string[] Small => ["--count", "50", "--warmup", "10", "--clients", "4"];
}
