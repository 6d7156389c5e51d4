using System.CommandLine;
using System.Diagnostics;
using Raft.Benchmarks.Processes;
using Raft.Host.Commands.Shared;

namespace Raft.Benchmarks.State;

/// <summary><c>engines</c>: SQLite and RocksDB as a state store, with more rows than fit into memory.</summary>
internal static class EnginesCommand
{
    private const int MemoryMebibytes = 256;
    private const int Samples = 100_000;

    public static Command Create()
    {
        var rows = NumberOption.Create("--rows", "The number of rows of a kilobyte.", 2_000_000, Samples, 100_000_000);
        var data = DataFolder.Option();
        var command = new Command("engines", "SQLite and RocksDB beyond the cache. Needs root.") { rows, data };
        command.SetAction((parsed, token) => DataFolder.RunAsync(
            parsed.GetValue(data)!,
            () => RunAsync(Path.GetFullPath(parsed.GetValue(data)!), parsed.GetValue(rows), token),
            token));
        return command;
    }

    private static async Task RunAsync(string data, int rows, CancellationToken token)
    {
        var columns = new FigureColumns();
        foreach (var engine in (string[])["SQLite", "RocksDB"])
        {
            var (folder, report) = (Directory.CreateDirectory(Path.Combine(data, engine)).FullName, columns.Add(engine));
            using var limit = new MemoryLimit(MemoryMebibytes);
            await using var worker = WorkerProcess.Within(limit, EngineWorker.Name, engine, folder);
            async Task MeasureAsync(string name, string order, int stored, int count)
            {
                var (written, clock) = (worker.Read("io", "write_bytes"), Stopwatch.StartNew());
                await worker.AskAsync(order, [stored, count], token);
                report($"{name}, rows per second", $"{count / clock.Elapsed.TotalSeconds:#,0}");
                if (order == EngineWorker.Read) return;
                var bytes = (worker.Read("io", "write_bytes") - written) / ((double)count * StoredItems.KeyBytes);
                report($"{name}, bytes written per byte", $"{bytes:0.0}");
                report($"{name}, MB on disk afterwards", $"{FolderSize.Of(folder) / 1e6:#,0}");
            }

            await worker.AskAsync(Worker.Compiled, [], token);
            await MeasureAsync("append", EngineWorker.Append, stored: 0, rows);
            await MeasureAsync("random overwrite", EngineWorker.Overwrite, rows, 4 * Samples);
            await MeasureAsync("random read", EngineWorker.Read, rows, Samples);
            await MeasureAsync("delete nine tenths", EngineWorker.Thin, rows, rows / 10 * 9);
        }

        Console.WriteLine(Machine.Description);
        Console.WriteLine($"{rows:#,0} rows of {StoredItems.KeyBytes} random bytes; {MemoryMebibytes} MiB with cached files.");
        columns.Print();
    }
}
