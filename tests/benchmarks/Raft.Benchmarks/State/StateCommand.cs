using System.CommandLine;
using Raft.Benchmarks.Processes;
using Raft.Host.Commands.Shared;
using Raft.Host.Rendering;

namespace Raft.Benchmarks.State;

/// <summary><c>state</c>: each of the three state machines with a state that exceeds the memory of its process.</summary>
internal static class StateCommand
{
    public static Command Create()
    {
        var sizes = NumbersOption.Create("--megabytes", "Sizes of the state", 1_000_000, 500, 5000);
        var memory = NumberOption.Create("--memory", "The limit of each process in MiB.", 512, 128, 1_000_000);
        var kinds = new Option<string[]>("--kind") { Description = "What is stored." };
        kinds.DefaultValueFactory = _ => StoredItems.Kinds;
        var data = DataFolder.Option();
        var command = new Command("state", "A state on disk: memory, disk, restart, backup, restore and refill. Needs root.")
        {
            sizes, memory, kinds.AcceptOnlyFromAmong(StoredItems.Kinds), data,
        };
        command.SetAction((parsed, token) => DataFolder.RunAsync(
            parsed.GetValue(data)!,
            () => RunAsync(
                Path.GetFullPath(parsed.GetValue(data)!), parsed.GetValue(kinds)!, parsed.GetValue(sizes)!,
                parsed.GetValue(memory), token),
            token));
        return command;
    }

    private static async Task RunAsync(string data, string[] kinds, int[] sizes, int memory, CancellationToken token)
    {
        // A restore has the state in the backup, twice in journals and twice in stores.
        if (new DriveInfo(data).AvailableFreeSpace < 6_000_000L * sizes.Max())
            throw new IOException($"The disk needs {6 * sizes.Max()} MB of free space.");
        var columns = new FigureColumns();
        foreach (var (kind, megabytes) in kinds.SelectMany(kind => sizes.Select(size => (kind, size))))
        {
            var folder = Directory.CreateDirectory(Path.Combine(data, $"{kind}-{megabytes}"));
            using var first = new MemoryLimit(memory);
            using var second = new MemoryLimit(memory);
            await using (var run = new StateRun(kind, megabytes, folder.FullName, columns.Add($"{kind} {megabytes} MB"), token))
                await run.MeasureAsync(first, second);
            folder.Delete(recursive: true);
        }

        Console.WriteLine(Machine.Description);
        Console.WriteLine($"Each process has {memory} MiB, its cached files included.");
        columns.Print();
    }
}

/// <summary>Figures by their names, in a column for each system. Each goes to standard error at once.</summary>
internal sealed class FigureColumns
{
    private readonly List<string> _systems = [];
    private readonly OrderedDictionary<string, List<string>> _rows = [];

    /// <summary>Adds a column, and returns what adds its figures.</summary>
    public Action<string, FormattableString> Add(string system)
    {
        _systems.Add($"#{system}");
        return (name, figure) =>
        {
            _rows.TryAdd(name, []);
            _rows[name].Add(FormattableString.Invariant(figure));
            Console.Error.WriteLine($"{system}: {name} {_rows[name][^1]}");
        };
    }

    public void Print() => Terminal.WriteTable(
        Console.Out, ["", .. _systems], _rows.Select(row => new TableRow(Tone.Plain, [row.Key, .. row.Value])));
}
