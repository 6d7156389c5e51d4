using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Raft.Actors.Formatting;
using Raft.Host.Client;
using Raft.Host.Rendering;
using Spectre.Console;

namespace Raft.Host.Commands.Testing;

/// <summary>One invocation of <c>raft bench</c>.</summary>
/// <param name="load">What to measure.</param>
/// <param name="isJson">Whether to print one JSON object, and no progress.</param>
/// <param name="console">The output of the command.</param>
internal sealed class BenchRun(BenchLoad load, bool isJson, InvocationConfiguration console)
{
    private static readonly TimeSpan WarmupLimit = TimeSpan.FromSeconds(60);

    /// <summary>Measures three nodes in this process.</summary>
    /// <param name="data">The folder for the journals, which must not exist.</param>
    /// <param name="hasTls">Whether the nodes connect with TLS.</param>
    /// <param name="cancellationToken">Ends the run.</param>
    /// <returns>The exit code.</returns>
    public async Task<int> EmbeddedAsync(string data, bool hasTls, CancellationToken cancellationToken)
    {
        await using var target = await EmbeddedBenchTarget.StartAsync(data, hasTls, cancellationToken);
        return await RunAsync(target, data, cancellationToken);
    }

    /// <summary>Measures a running cluster, and removes the keys afterwards.</summary>
    /// <param name="urls">The URLs of nodes or gateways.</param>
    /// <param name="cancellationToken">Ends the run.</param>
    /// <returns>The exit code.</returns>
    /// <exception cref="CommandFailedException">The cluster does not respond or accepts no writes.</exception>
    public async Task<int> OverHttpAsync(IReadOnlyList<Uri> urls, CancellationToken cancellationToken)
    {
        using var target = new HttpBenchTarget(urls, load.Clients);
        await target.CheckAsync(cancellationToken);
        try
        {
            return await RunAsync(target, data: null, cancellationToken);
        }
        finally
        {
            if (await target.RemoveKeysAsync() is { } left) Complain(left);
        }
    }

    /// <summary>Only nodes in this process have a folder. The disk and the allocations of others are out of reach.</summary>
    private async Task<int> RunAsync(IBenchTarget target, string? data, CancellationToken cancellationToken)
    {
        await load.PrepareAsync(target, cancellationToken);
        var result = await MeasureAsync(target, cancellationToken);
        Print(result, data is null ? null : Floor.Measure(data));
        if (result.FirstError is null) return ExitCode.Done;
        Complain($"{result.Errors} of {load.Count} requests failed. The first failure: {result.FirstError.Message}");
        return ExitCode.Failed;
    }

    private async Task<LoadResult> MeasureAsync(IBenchTarget target, CancellationToken cancellationToken)
    {
        if (isJson)
        {
            await WarmAsync(target, progress: null, cancellationToken);
            return await SendAsync(target, load.Count, progress: null, cancellationToken);
        }

        LoadResult? result = null;
        var progressBars = AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(console.Error) });
        await progressBars.Progress().StartAsync(async progress =>
        {
            var warmup = progress.AddTask("warming up", maxValue: Math.Max(1, load.Warmup ?? WarmupLimit.TotalSeconds));
            await WarmAsync(target, warmup, cancellationToken);
            warmup.Value = warmup.MaxValue;
            var requests = progress.AddTask("measuring", maxValue: load.Count);
            result = await SendAsync(target, load.Count, requests, cancellationToken);
            requests.Value = requests.MaxValue;
        });
        return result!;
    }

    private async Task WarmAsync(IBenchTarget target, ProgressTask? progress, CancellationToken cancellationToken)
    {
        if (load.Warmup is { } count)
        {
            await SendAsync(target, count, progress, cancellationToken);
            return;
        }

        var warmup = await Warmup.RunAsync(StepAsync, () => target.CompiledAsync(cancellationToken), WarmupLimit);
        if (!warmup.IsQuiet) Complain($"{warmup}, so the figures are not those of a warm process.");

        async Task<TimeSpan> StepAsync()
        {
            var result = await LoadGenerator.RunAsync(
                load.Clients, Warmup.Step, (client, number) => load.RequestAsync(target, client, number), cancellationToken);
            progress?.Increment(result.Elapsed.TotalSeconds);
            return result.Elapsed;
        }
    }

    private Task<LoadResult> SendAsync(IBenchTarget target, int count, ProgressTask? progress, CancellationToken token) =>
        LoadGenerator.RunAsync(
            load.Clients,
            number => number < count,
            (client, number) =>
            {
                progress?.Value = number;
                return load.RequestAsync(target, client, number);
            },
            token);

    private void Print(LoadResult result, TimeSpan? floor)
    {
        (string Name, double Value)[] ofThisProcess = floor is { TotalMilliseconds: var floorMs }
            ? [("floorMs", Math.Round(floorMs, 3)), ("allocatedBytes", result.AllocatedBytes / load.Count)]
            : [];
        (string Name, double Value)[] figures =
        [
            ("opsPerSecond", Math.Round(load.Count / result.Elapsed.TotalSeconds)),
            ("p50Ms", Math.Round(result.Latencies.PercentileMs(0.5), 3)),
            ("p99Ms", Math.Round(result.Latencies.PercentileMs(0.99), 3)),
            ("p999Ms", Math.Round(result.Latencies.PercentileMs(0.999), 3)),
            ("maxMs", Math.Round(result.Latencies.MaxMs, 3)),
            .. ofThisProcess,
            ("errors", result.Errors),
            ("clients", load.Clients),
            ("count", load.Count),
            ("size", load.Size),
        ];
        if (isJson)
        {
            var fields = figures.ToDictionary(f => f.Name, f => (object)f.Value);
            fields["mode"] = load.Mode;
            console.Output.WriteLine(JsonSerializer.Serialize(fields));
            return;
        }

        foreach (var (name, figure) in figures)
            console.Output.WriteLine($"{name,-14}{figure.ToString("#,0.###", CultureInfo.InvariantCulture),14}");
        console.Output.WriteLine($"{"mode",-14}{load.Mode,14}");
    }

    private void Complain(string message) =>
        Terminal.WriteLine(console.Error, $"raft: {Readable.Printable(message)}", Tone.Bad);
}
