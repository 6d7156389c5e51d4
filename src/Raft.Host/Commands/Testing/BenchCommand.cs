using System.CommandLine;
using Raft.Host.Commands.Shared;

namespace Raft.Host.Commands.Testing;

/// <summary>
/// <c>raft bench</c>: measures the throughput and latency of writes or reads, on three nodes in this process or on a running
/// cluster.
/// </summary>
internal static class BenchCommand
{
    private const int MaxValueBytes = 256 * 1024;

    public static Command Create()
    {
        var mode = ChoiceOption.Create(
            "--mode",
            "'write' measures writes; 'read' measures linearizable reads of existing keys.",
            BenchLoad.Write,
            BenchLoad.Read);
        var clients = NumberOption.Create("--clients", "Number of clients, each with one request in flight.", 128, 1, 10_000);
        var count = NumberOption.Create("--count", "Number of measured requests.", 20_000, 1, 100_000_000);
        var size = NumberOption.Create("--size", "Size of each value in bytes.", 256, 0, MaxValueBytes);
        var warmup = NumberOption.Create(
            "--warmup", "Number of unmeasured requests. Default: until the JIT compiler is quiet.", 0, 0, 100_000_000);
        warmup.DefaultValueFactory = null;
        var urls = NodeOption.OfBench();
        var data = new FolderOption(
            "--data", "Folder for the journals. It must not exist yet and is deleted afterwards. Default: a new folder here.");
        var tls = new Option<bool>("--tls") { Description = "Connect the nodes in this process with mutual TLS." };
        var json = new Option<bool>("--json") { Description = "Print the result as one JSON object." };
        var command = new Command(
            "bench",
            "Measure writes or reads on three nodes in this process, connected by Akka.Remote over loopback, each with a SQLite "
            + "journal on disk; with --url, on a running cluster. A write counts once a majority has synced it to disk.")
        {
            mode,
            clients,
            count,
            size,
            warmup,
            urls,
            data,
            tls,
            json,
        };
        command.Validators.Add(result =>
        {
            if (result.GetResult(urls) is not null && result.GetResult(data) is not null)
                result.AddError($"{NodeOption.Urls} and --data are mutually exclusive: a running cluster has its own folders.");
            if (result.GetResult(urls) is not null && result.GetValue(tls))
                result.AddError($"{NodeOption.Urls} and --tls are mutually exclusive: a running cluster has its own settings.");
        });
        return command.SetReportingAction((parsed, cancellationToken) =>
        {
            var load = new BenchLoad(
                parsed.GetValue(mode)!,
                parsed.GetValue(clients),
                parsed.GetValue(count),
                parsed.GetValue(size),
                parsed.GetResult(warmup) is null ? null : parsed.GetValue(warmup));
            var run = new BenchRun(load, parsed.GetValue(json), parsed.InvocationConfiguration);
            return parsed.GetValue(urls) is { Length: > 0 } nodes
                ? run.OverHttpAsync(nodes, cancellationToken)
                : run.EmbeddedAsync(
                    parsed.GetValue(data) ?? $"raft-bench-{Guid.NewGuid():N}", parsed.GetValue(tls), cancellationToken);
        });
    }
}
