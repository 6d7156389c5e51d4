using System.CommandLine;
using System.Globalization;
using Akka.Configuration;
using Raft.Actors.Configuration;
using Raft.Benchmarks.Processes;
using Raft.Host.Commands.Shared;

namespace Raft.Benchmarks.Failover;

/// <summary><c>failover</c>: how long three real processes accept no writes when their leader dies.</summary>
internal static class FailoverCommand
{
    private const string Min = "election-timeout-min";
    private const string Max = "election-timeout-max";

    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var trials = NumberOption.Create("--trials", "How often the leader is killed.", 100, 1, 10_000);
        var min = Duration($"--{Min}");
        var max = Duration($"--{Max}");
        var (data, builds) = (DataFolder.Option(), Build.Option());
        var json = new Option<bool>("--json") { Description = "Prints one JSON object on standard output and nothing else." };
        var command = new Command(
            "failover",
            "Three raft node processes on loopback. Kills the leader with SIGKILL, again and again, and measures the time until "
            + "the next write is acknowledged.")
        {
            trials, min, max, data, json, builds,
        };
        command.SetAction((parsed, cancellationToken) =>
        {
            var (folder, timing) = (parsed.GetValue(data)!, Timing(parsed.GetValue(min), parsed.GetValue(max)));
            return DataFolder.RunAsync(folder, MeasureAllAsync, cancellationToken);

            async Task MeasureAllAsync()
            {
                foreach (var (i, build) in parsed.GetValue(builds)!.Index())
                {
                    var own = Path.Combine(folder, $"{i}");
                    var report = await MeasureAsync(parsed.GetValue(trials), timing, own, build, cancellationToken);
                    if (parsed.GetValue(json)) Console.WriteLine(report.ToJson());
                    else report.WriteText(Console.Out);
                }
            }
        });
        return command;
    }

    private static async Task<FailoverReport> MeasureAsync(
        int count, Dictionary<string, string> timing, string data, Build build, CancellationToken cancellationToken)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        await using var cluster = new RaftNodes(http, data, timing) { Build = build };
        await cluster.StartAsync();
        var trials = new FailoverTrials(http, cluster);
        var done = new List<FailoverTrial>();
        while (done.Count < count)
        {
            var trial = await trials.RunAsync(cancellationToken);
            done.Add(trial);
            await Console.Error.WriteLineAsync(string.Create(
                CultureInfo.InvariantCulture,
                $"trial {done.Count,3}: leader after {trial.Election.TotalMilliseconds,6:0} ms, "
                + $"write after {trial.Failover.TotalMilliseconds,6:0} ms"), CancellationToken.None);
        }

        return new FailoverReport(done, ShortestTimeout(timing));
    }

    private static Option<string?> Duration(string name)
    {
        var option = new Option<string?>(name)
        {
            Description = $"The nodes' {name[2..]}, such as 1000ms. Without it: the program's default.",
        };
        option.Validators.Add(result =>
        {
            if (result.Tokens.Count > 0 && Parse(result.Tokens[0].Value) is null)
                result.AddError($"{name} is '{result.Tokens[0].Value}'; it must be a duration such as 150ms or 1s.");
        });
        return option;
    }

    private static TimeSpan? Parse(string text)
    {
        try
        {
            var time = ConfigurationFactory.ParseString($"time = \"{text}\"").GetTimeSpan("time", allowInfinite: false);
            return time > TimeSpan.Zero ? time : null;
        }
        catch (Exception e) when (e is ConfigurationException or FormatException or OverflowException)
        {
            return null;
        }
    }

    private static Dictionary<string, string> Timing(string? min, string? max)
    {
        var timing = new Dictionary<string, string>();
        if (min is not null) timing["RAFT_ELECTION_TIMEOUT_MIN"] = min;
        if (max is not null) timing["RAFT_ELECTION_TIMEOUT_MAX"] = max;
        return timing;
    }

    private static TimeSpan ShortestTimeout(Dictionary<string, string> timing) =>
        timing.TryGetValue("RAFT_ELECTION_TIMEOUT_MIN", out var min)
            ? Parse(min)!.Value
            : RaftConfig.Reference.GetTimeSpan($"raft.{Min}");
}
