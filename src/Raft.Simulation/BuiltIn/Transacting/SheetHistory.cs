using Raft.Simulation.Clusters;

namespace Raft.Simulation.Transacting;

/// <summary>Runs the committed commands one at a time, in the order of the log, and compares states and answers.</summary>
internal sealed class SheetHistory(SimulatedGroup group)
{
    private readonly List<int[]> _versions = [new int[Sheet.Count]];
    private readonly List<Visit> _commands = [];
    private readonly Dictionary<int, string> _committed = [];

    public WorkloadRule Serial { get; } = new("strict serializability", group);

    public WorkloadRule Recent { get; } = new("queries see earlier commits", group, "docs/design/reads.md");

    /// <summary>The commands that have given way in a deadlock.</summary>
    public HashSet<int> Deadlocked { get; } = [];

    /// <summary>The number of commands that some node has applied, which include all acknowledged ones.</summary>
    public int Version => _versions.Count - 1;

    /// <returns>The number of the new command.</returns>
    public int Add(Visit command)
    {
        _commands.Add(command);
        return _commands.Count - 1;
    }

    public void OnCommitted(SheetState[] sheets)
    {
        int[] lines = [.. _versions[^1]];
        if (sheets.Where((sheet, at) => sheet.Lines != lines[at]).FirstOrDefault() is not { Command: var number }) return;
        var command = _commands[number];
        var (seen, actual) = (Run(command, lines), sheets[command.Sheet].Seen);
        var (expected, left) = (string.Join(' ', lines), string.Join(' ', sheets.Select(sheet => sheet.Lines)));
        _versions.Add(lines);
        if (!Serial.Holds(command.Act == Act.Append && _committed.TryAdd(number, seen)))
            Serial.Violated($"command {number} refuses, or has taken effect before", $"it has left {left}");
        else if ((seen, expected) != (actual, left))
            Serial.Violated($"alone, command {number} reads {seen} and leaves {expected}", $"it read {actual} and left {left}");
    }

    /// <summary>A refusal leaves no trace, so it may have its place anywhere between its call and its answer.</summary>
    public void OnAnswered(int number, int since, string seen)
    {
        var isRight = _commands[number].Act == Act.Append
            ? _committed.GetValueOrDefault(number) == seen
            : _versions.Skip(since).Any(lines => Run(_commands[number], [.. lines]) == seen);
        if (!Serial.Holds(isRight)) Serial.Violated($"command {number} has answered {seen}", "no serial order explains that");
    }

    /// <summary>A stale query may be old itself, but not the linearizable ones that it awaits.</summary>
    public void OnRead(Visit query, int since, string seen, bool isStale)
    {
        foreach (var (visit, found) in query.Flatten().Zip(seen.Split(' ')).Skip(isStale ? 1 : 0))
        {
            if (Recent.Holds(_versions.Skip(since).Any(lines => $"{lines[visit.Sheet]}" == found))) continue;
            Recent.Violated(
                $"sheet {visit.Sheet} had {_versions[since][visit.Sheet]} to {_versions[^1][visit.Sheet]} lines during a query",
                $"that has found {found}");
        }
    }

    private static string Run(Visit visit, int[] lines)
    {
        var seen = string.Join(' ', visit.Next.Select(next => Run(next, lines)).Prepend($"{lines[visit.Sheet]}"));
        if (visit.Act == Act.Append) lines[visit.Sheet]++;
        return seen;
    }
}
