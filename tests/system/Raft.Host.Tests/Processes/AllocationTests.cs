using System.Text.Json;
using Xunit;

namespace Raft.Host.Tests.Processes;

/// <summary>
/// The bytes that a write allocates are nearly the same on every machine and at every load. A change that exceeds the
/// bound either allocates less, or raises the bound and says in the changelog what the write buys for it.
/// </summary>
[Trait(Lane.Name, Lane.CI)]
public sealed class AllocationTests
{
    /// <summary>About a quarter above what three nodes and their clients allocated when the bound was set: 19.5 KB.</summary>
    private const int MaxBytesPerWrite = 24_500;

    /// <summary>100 ms, in hexadecimal: optimized code allocates less, and the bound is about what users run.</summary>
    private const string UsualDelayOfOptimization = "64";

    /// <summary>30 calls, for the same reason.</summary>
    private const string UsualCallsBeforeOptimization = "1E";

    [Fact]
    public async Task A_write_of_sixteen_clients_allocates_no_more_than_its_bound_on_client_and_nodes_together()
    {
        using var data = new TempFolder();

        var (code, output) = await RaftProcess.RunAsync(
            ["bench", "--json", "--clients", "16", "--warmup", "4000", "--count", "4000", "--data", data.File("bench")],
            new()
            {
                ["DOTNET_TC_CallCountingDelayMs"] = UsualDelayOfOptimization,
                ["DOTNET_TC_CallCountThreshold"] = UsualCallsBeforeOptimization,
            });

        Assert.True(code == 0, output);
        var bytes = JsonSerializer.Deserialize<JsonElement>(output).GetProperty("allocatedBytes").GetDouble();
        Assert.InRange(bytes, 1, MaxBytesPerWrite);
    }
}
