using System.CommandLine;
using System.Globalization;
using System.Text.RegularExpressions;
using Raft.Host.Client;
using Raft.Host.Commands;
using Raft.Host.Commands.Using;
using Raft.Host.Hosting;
using Raft.Host.Tests.Commands;
using Xunit;

namespace Raft.Host.Tests.Hosting;

/// <summary>With each key of the table of settings, each mode of the program either runs or refuses in one line.</summary>
public sealed partial class SettingsByModeTests
{
    private readonly int _port = RaftProcess.FreePorts(2);

    public static TheoryData<string> Modes => ["node", "node that bootstraps", "gateway", "dev"];

    private static IEnumerable<(string Variable, string Default)> Table =>
        RaftKeys.All.ExceptBy(IdentityKeys.All, key => key.Key).Select(key => (RaftKeys.VariableOf(key.Key), key.Value));

    [Fact]
    [Trait(Lane.Name, Lane.CI)]
    public Task A_node_runs_with_all_keys_changed_except_those_that_it_refuses_by_name() =>
        A_mode_runs_with_all_keys_changed_except_those_that_it_refuses_by_name("node");

    /// <summary>One start tries all keys. A refusal takes out those that it names.</summary>
    [Theory]
    [MemberData(nameof(Modes))]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_mode_runs_with_all_keys_changed_except_those_that_it_refuses_by_name(string mode)
    {
        var changed = Table.ToDictionary(key => key.Variable, key => Other(key.Default));

        while (await RefusalAsync(mode, changed) is { } refusal)
        {
            var named = changed.Keys.Where(variable => refusal.Contains($"({variable})", StringComparison.Ordinal)).ToList();
            Assert.True(named.Count > 0, refusal);
            named.ForEach(variable => changed.Remove(variable));
        }
    }

    [Fact]
    [Trait(Lane.Name, Lane.Soak)]
    public async Task A_node_runs_with_each_key_alone_at_an_extreme_or_refuses_it_by_name()
    {
        foreach (var (variable, standard) in Table)
        {
            if (await RefusalAsync("node", new() { [variable] = Extreme(standard) }) is { } refusal)
                Assert.Contains(variable, refusal, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_node_refuses_placement() => Assert.StartsWith(
        "raft: raft.placement (RAFT_PLACEMENT) is on, but", await RefusalAsync("node", new() { ["RAFT_PLACEMENT"] = "on" }));

    [Fact]
    public async Task A_failure_that_nothing_expects_is_one_line()
    {
        using var error = new StringWriter();
        var root = RaftCommandLine.Create(KeyValueCommands.Create(), _ => throw new InvalidOperationException("Two\nlines."));
        var console = new InvocationConfiguration
        {
            Error = error,
            EnableDefaultExceptionHandler = false,
            ProcessTerminationTimeout = null,
        };

        Assert.Equal(ExitCode.Failed, await RaftCommandLine.RunAsync(root, ["node"], console));
        Assert.StartsWith("raft: Unexpected InvalidOperationException: Two lines.", error.ToString());
    }

    private static string Other(string standard) => standard switch
    {
        "on" => "off",
        "off" => "on",
        "neutral" => "prefer",
        "0s" => "1m",
        _ when Number().IsMatch(standard) => Number().Replace(
            standard, number => (2 * decimal.Parse(number.Value, CultureInfo.InvariantCulture))
                .ToString(CultureInfo.InvariantCulture)),
        _ => "other",
    };

    private static string Extreme(string standard) =>
        !Number().IsMatch(standard) ? Other(standard) : standard[^1] is 's' or 'm' or 'h' ? "24h" : $"{int.MaxValue}";

    /// <returns>The line; null if the program runs, and stops cleanly.</returns>
    private async Task<string?> RefusalAsync(string mode, Dictionary<string, string> settings)
    {
        using var data = new TempFolder();
        using var stop = new CancellationTokenSource();
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var remote = $"127.0.0.1:{_port + 1}";
        var variables = new Dictionary<string, string>(settings)
        {
            ["RAFT_NODE_ID"] = "n1",
            ["RAFT_DATA"] = data.Path,
            ["RAFT_HTTP"] = $"127.0.0.1:{_port}",
            ["RAFT_REMOTE"] = remote,
            ["RAFT_SEED_NODES"] = remote,
            ["RAFT_LOG_LEVEL"] = "error",
            [mode == "node" ? "RAFT_MEMBERS" : "RAFT_BOOTSTRAP_EXPECT"] = mode == "node" ? $"n1={remote}" : "1",
        };
        string[] args = mode == "dev" ? ["dev", "--nodes", "1", "--data", data.Path, "--port", $"{_port}"] : [mode.Split(' ')[0]];
        var running = Task.Run(() => CommandLine.RunAsync([], args, isTerminal: false, variables, stop.Token));
        await Eventually.TrueAsync(async () => running.IsCompleted || await IsLiveAsync(http));
        await stop.CancelAsync();
        var run = await running;
        return run.ExitCode == ExitCode.Done ? null : Assert.Single(run.EndedWith(ExitCode.BadUsage).Error.TrimEnd().Split('\n'));
    }

    private async Task<bool> IsLiveAsync(HttpClient http)
    {
        try
        {
            using var answer = await http.GetAsync($"http://127.0.0.1:{_port}/health/live");
            return answer.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }

    [GeneratedRegex(@"\A[0-9.]+")]
    private static partial Regex Number();
}
