using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Raft.Host.Client;
using Raft.Host.Rendering;
using Spectre.Console;

namespace Raft.Host.Commands;

/// <summary>One invocation of <c>raft bench</c>.</summary>
/// <param name="load">What to measure.</param>
/// <param name="isJson">Whether to print one JSON object, and no progress.</param>
/// <param name="console">The output of the command.</param>
internal sealed class BenchRun(BenchLoad load, bool isJson, InvocationConfiguration console)
{
    /// <summary>Measures three nodes in this process.</summary>
    /// <param name="data">The folder for the journals, which must not exist.</param>
    /// <param name="hasTls">Whether the nodes connect with TLS.</param>
    /// <param name="cancellationToken">Ends the run.</param>
    /// <returns>The exit code.</returns>
    public async Task<int> EmbeddedAsync(string data, bool hasTls, CancellationToken cancellationToken)
    {
        await using var target = await EmbeddedBenchTarget.StartAsync(data, hasTls, cancellationToken);
        return await RunAsync(target, sharesProcess: true, cancellationToken);
    }

    /// <summary>Measures a running cluster, and removes the keys afterwards.</summary>
    /// <param name="urls">The URLs of nodes or gateways.</param>
    /// <param name="apiPrefix">The path prefix of their API.</param>
    /// <param name="cancellationToken">Ends the run.</param>
    /// <returns>The exit code.</returns>
    /// <exception cref="CommandFailedException">The cluster does not respond or accepts no writes.</exception>
    public async Task<int> OverHttpAsync(IReadOnlyList<Uri> urls, string apiPrefix, CancellationToken cancellationToken)
    {
        using var target = new HttpBenchTarget(urls, load.Clients, apiPrefix);
        await target.CheckAsync(cancellationToken);
        try
        {
            return await RunAsync(target, sharesProcess: false, cancellationToken);
        }
        finally
        {
            if (await target.RemoveKeysAsync() is { } left) Complain(left);
        }
    }

    private async Task<int> RunAsync(IBenchTarget target, bool sharesProcess, CancellationToken cancellationToken)
    {
        await load.PrepareAsync(target, cancellationToken);
        var result = await MeasureAsync(target, cancellationToken);
        Print(result, sharesProcess);
        if (result.FirstError is null) return ExitCode.Done;
        Complain($"{result.Errors} of {load.Count} requests failed. The first failure: {result.FirstError.Message}");
        return ExitCode.Failed;
    }

    private async Task<LoadResult> MeasureAsync(IBenchTarget target, CancellationToken cancellationToken)
    {
        Task Request(int client, int number) => load.RequestAsync(target, client, number);

        Task<LoadResult> LoadAsync(int count, Action<int>? progress) =>
            LoadGenerator.RunAsync(load.Clients, count, Request, progress, cancellationToken);

        if (isJson)
        {
            if (load.Warmup > 0) await LoadAsync(load.Warmup, progress: null);
            return await LoadAsync(load.Count, progress: null);
        }

        LoadResult? result = null;
        var progressBars = AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(console.Error) });
        await progressBars.Progress().StartAsync(async progress =>
        {
            var warmup = progress.AddTask("warming up", maxValue: Math.Max(1, load.Warmup));
            if (load.Warmup > 0) await LoadAsync(load.Warmup, done => warmup.Value = done);
            warmup.Value = warmup.MaxValue;
            var requests = progress.AddTask("measuring", maxValue: load.Count);
            result = await LoadAsync(load.Count, done => requests.Value = done);
        });
        return result!;
    }

    private void Print(LoadResult result, bool sharesProcess)
    {
        (string Name, double Value)[] figures =
        [
            ("opsPerSecond", Math.Round(result.OpsPerSecond)),
            ("p50Ms", Math.Round(result.P50Ms, 3)),
            ("p99Ms", Math.Round(result.P99Ms, 3)),
            ("maxMs", Math.Round(result.MaxMs, 3)),
            .. sharesProcess ? [("allocatedBytes", Math.Round(result.AllocatedBytes))] : Array.Empty<(string, double)>(),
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
        Terminal.WriteLine(console.Error, $"raft: {Terminal.Printable(message)}", Tone.Bad);
}
