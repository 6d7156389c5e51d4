using System.CommandLine;
using System.Globalization;
using Raft.Benchmarks.Processes;
using Raft.Benchmarks.Rows;
using Raft.Benchmarks.Typed;
using Raft.Host.Commands.Shared;
using Raft.Host.Rendering;

namespace Raft.Benchmarks.Archives;

/// <summary><c>archive-restore</c>: a base and its restore, beside a backup file of the same state.</summary>
internal sealed class ArchiveRestoreCommand(ArchivePaths paths, int actors, MemoryLimit? limit, CancellationToken token)
{
    private const int FilledAtOnce = 10_000, Samples = 500;

    private static readonly TimeSpan RestoreTimeout = TimeSpan.FromHours(1);

    private readonly int _port = RaftProcess.FreePorts(1);
    private readonly List<TableRow> _rows = [];

    public static Command Create()
    {
        var size = new Option<string>("--gigabytes") { Description = "The size of all states.", DefaultValueFactory = _ => "5" }
            .Refusing(text => ActorsOf(text) > 0 ? null : "--gigabytes must be a number from 0.001 to 20.");
        var memory = NumberOption.Create(
            "--memory", "The limit of each process in MiB, which needs root; 0 for none.", 512, 0, 1_000_000);
        var data = DataFolder.Option();
        var command = new Command("archive-restore", "A base and its restore, beside a backup file.") { size, memory, data };
        command.SetAction((parsed, stop) => DataFolder.RunAsync(parsed.GetValue(data)!, () => MeasureAsync(parsed, stop), stop));
        return command;

        async Task MeasureAsync(ParseResult parsed, CancellationToken stop)
        {
            using var group = parsed.GetValue(memory) is > 0 and var mebibytes ? new MemoryLimit(mebibytes) : null;
            var place = new ArchivePaths(Path.GetFullPath(parsed.GetValue(data)!));
            await new ArchiveRestoreCommand(place, ActorsOf(parsed.GetValue(size)!), group, stop).RunAsync();
        }
    }

    private static int ActorsOf(string gigabytes) =>
        double.TryParse(gigabytes, NumberStyles.Float, CultureInfo.InvariantCulture, out var size) && size is >= 0.001 and <= 20
            ? (int)Math.Ceiling(size * 1e9 / Attachment.Bytes)
            : 0;

    private static string Text(double number, string format = "#,0") => number.ToString(format, CultureInfo.InvariantCulture);

    private async Task RunAsync()
    {
        await NodeAsync("fill", FillAsync);
        await NodeAsync("file: start, back up", node => node.AskAsync(ArchiveNode.WriteFile, [], token));
        await NodeAsync("archive: start, back up", node => node.AskAsync(ArchiveNode.AwaitBase, [], token), hasBackups: true);
        var archived = new DirectoryInfo(paths.Archive).EnumerateFiles("*", SearchOption.AllDirectories).Sum(one => one.Length);
        var (file, archive) = (await RestoreAsync("file", paths.BackupFile), await RestoreAsync("archive", paths.Archive));

        Console.WriteLine(Machine.Description);
        Console.WriteLine(
            $"{Text(actors)} actors; the file has {Text(new FileInfo(paths.BackupFile).Length / 1e6)} MB, "
            + $"the archive {Text(archived / 1e6)} MB");
        Terminal.WriteTable(Console.Out, ["process", "#seconds", "#peak MiB", "#without files"], _rows);
        Console.WriteLine(
            $"Until the first answer: {Text(file.TotalSeconds, "0.0")} s from the file, "
            + $"{Text(archive.TotalSeconds, "0.0")} s from the archive; ratio {Text(archive / file, "0.00")}");
    }

    private async Task FillAsync(WorkerProcess node)
    {
        for (var first = 0; first < actors; first += FilledAtOnce)
            await node.AskAsync(ArchiveNode.Fill, [first, Math.Min(FilledAtOnce, actors - first)], token);
    }

    private async Task<TimeSpan> RestoreAsync(string name, string source)
    {
        Directory.Delete(paths.Data, recursive: true);
        await using var raft = new ChildProcess(
        [
            .. limit?.Launcher ?? [], "dotnet", Path.Combine(AppContext.BaseDirectory, Build.Own.Program),
            "restore", source, "--data", Path.Combine(paths.Data, "n1"), "--members", "n1",
        ]);
        var cost = await StepCost.OfAsync(raft.Id, raft.WaitForExitAsync().WaitAsync(RestoreTimeout, token));
        var code = await raft.ExitCodeAsync();
        Workload.Require(code == 0, $"raft restore has ended with {code}: {raft.Output}");
        return Add($"{name}: raft restore", cost)
            + await NodeAsync($"{name}: first start", node => node.AskAsync(ArchiveNode.Check, [actors - 1], token));
    }

    /// <summary>Measures a new process from its start to the end of some work. Then it checks states, and kills it.</summary>
    private async Task<TimeSpan> NodeAsync(string step, Func<WorkerProcess, Task> work, bool hasBackups = false)
    {
        await using var node = WorkerProcess.AsWebProject(limit, ArchiveNode.Name, paths.Root);
        var time = Add(step, await StepCost.OfAsync(node.Id, StartAndWorkAsync()));
        await node.AskAsync(ArchiveNode.Check, Enumerable.Range(0, Samples).Select(i => i * actors / Samples), token);
        return time;

        async Task StartAndWorkAsync()
        {
            await node.AskAsync(ArchiveNode.Start, [_port, hasBackups ? 1 : 0], token);
            await work(node);
        }
    }

    private TimeSpan Add(string step, StepCost cost)
    {
        var (seconds, resident, own) = (Text(cost.Time.TotalSeconds, "0.0"), Text(cost.Resident), Text(cost.Own));
        Console.Error.WriteLine($"{step}: {seconds} s, at most {resident} MiB, {own} MiB without files");
        _rows.Add(new TableRow(Tone.Plain, [step, seconds, resident, own]));
        return cost.Time;
    }
}
