using System.Text.Json;
using Xunit;

namespace Raft.Host.Tests.Processes;

/// <summary>The program's log, parsed by a program.</summary>
[Collection(nameof(ProcessTests))]
[Trait(Lane.Name, Lane.CI)]
public sealed class LogTests
{
    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task Elections_are_objects_a_line_and_writes_without_faults_log_nothing()
    {
        using var data = new TempFolder();
        var port = RaftProcess.FreePorts(3);
        await using var raft = await RaftProcess.StartAsync(
            "Press Ctrl-C",
            ["dev", "--data", data.Path, "--port", $"{port}"],
            new Dictionary<string, string> { ["RAFT_LOG_FORMAT"] = "json" });
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        for (var node = 0; node < 3; node++) await BecomesReadyAsync(http, port + node);
        var before = Lines(raft);

        var logged = (await WriteAsync(raft, http, port)).TakeWhile(line => !IsOfStall(line));

        var won = before.Last(line => PropertyOf(line, "Role") == "leader");
        Assert.Equal("info", won.GetProperty("level").GetString());
        Assert.Equal("{Node} term {Term}: {FromRole} → {Role} ({Reason})", won.GetProperty("template").GetString());
        Assert.Equal("candidate", PropertyOf(won, "FromRole"));

        // On a busy machine there may be an election, whose log lines have a newer term.
        var term = TermOf(won);
        Assert.All(logged, line => Assert.True(TermOf(line) > term, line.ToString()));
    }

    /// <summary>Returns what a hundred writes log.</summary>
    private static async Task<List<JsonElement>> WriteAsync(RaftProcess raft, HttpClient http, int port)
    {
        var before = Lines(raft).Count;
        for (var i = 0; i < 100; i++)
        {
            using var put = await http.PutAsync($"http://127.0.0.1:{port + (i % 3)}/api/kv/k{i}", new StringContent("x"));
            put.EnsureSuccessStatusCode();
        }

        return [.. Lines(raft).Skip(before)];
    }

    /// <summary>A machine that stalls the process is a fault, and the nodes are right to log it and what follows.</summary>
    private static bool IsOfStall(JsonElement line) =>
        line.GetProperty("message").GetString() is { } message
        && (message.Contains("This process stalled", StringComparison.Ordinal)
            || message.Contains("has heard nothing", StringComparison.Ordinal));

    private static Task BecomesReadyAsync(HttpClient http, int port) => Eventually.TrueAsync(async () =>
    {
        using var ready = await http.GetAsync($"http://127.0.0.1:{port}/health/ready");
        return ready.IsSuccessStatusCode;
    });

    private static List<JsonElement> Lines(RaftProcess raft) =>
    [
        .. raft.Output.Split('\n').Where(line => line.StartsWith('{')).Select(line => JsonElement.Parse(line)),
    ];

    private static string? PropertyOf(JsonElement line, string name) =>
        line.TryGetProperty("properties", out var all) && all.TryGetProperty(name, out var value) ? value.ToString() : null;

    private static long TermOf(JsonElement line) => long.Parse(PropertyOf(line, "Term") ?? "0");
}
