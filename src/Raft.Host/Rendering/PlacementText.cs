using System.Globalization;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Formatting;

namespace Raft.Host.Rendering;

/// <summary>Formats the output of <c>raft placement</c> and <c>raft drain</c>.</summary>
internal static class PlacementText
{
    private static readonly string[] ProcessHeadings =
        ["PROCESS", "STATE", "ZONE", "MACHINE", "#REPLICAS", "#LEADS", "#SIZE", "#WRITES/S", "#MEMORY", "#CPU"];

    private static readonly string[] GroupHeadings = ["GROUP", "LEADER", "REPLICAS", "#SIZE", "#WRITES/S", "STATE"];

    /// <summary>Writes the processes, the groups and the moves under way.</summary>
    public static void Write(TextWriter output, PlacementAnswer placement)
    {
        Terminal.WriteTable(output, ProcessHeadings, placement.Processes.Select(RowOf));
        foreach (var full in placement.Processes.Where(process => process.WhyFull is not null))
            Terminal.WriteLine(output, Readable.Printable($"{full.NodeId} gets no more replicas: {full.WhyFull}."), Tone.Warning);
        output.WriteLine();
        Terminal.WriteTable(output, GroupHeadings, placement.Groups.Select(RowOf));
        foreach (var problem in placement.Groups.SelectMany(group => group.Problems.Select(why => $"{group.Name}: {why}")))
            Terminal.WriteLine(output, Readable.Printable(problem), Tone.Bad);
        output.WriteLine();
        if (placement.Moves.Count > 0)
            Terminal.WriteTable(output, ["MOVING", "FROM", "TO", "#COPIED", "REASON"], placement.Moves.Select(RowOf));
        if (placement.Planner is null)
            Terminal.WriteLine(output, "The system group has no leader, so nothing moves. The other groups serve.", Tone.Bad);
        else
            output.WriteLine(Readable.Printable($"{placement.Planner} plans. {Count(placement.Moves.Count, "move")} under way."));
    }

    /// <summary>Writes the moves that the planner would make.</summary>
    public static void WritePlan(TextWriter output, PlanAnswer plan)
    {
        if (plan.Moves.Count > 0)
            Terminal.WriteTable(output, ["GROUP", "FROM", "TO", "REASON"], plan.Moves.Select(
                move => new TableRow(Tone.Plain, move.Group, move.From, move.To, move.Reason)));
        foreach (var problem in plan.Problems) Terminal.WriteLine(output, Readable.Printable(problem), Tone.Warning);
        output.WriteLine($"{Count(plan.Moves.Count, "move")} planned. Nothing was changed.");
    }

    /// <summary>Writes how the groups without a majority would continue, and what that may lose.</summary>
    public static void WriteRecovery(TextWriter output, RecoveryAnswer plan)
    {
        if (plan is { Groups: [], WithoutReplica: [] }) output.WriteLine("Every group has a majority. Nothing was changed.");
        if (plan.Groups.Count == 0) return;
        Terminal.WriteTable(output, ["GROUP", "SURVIVOR", "#TERM", "#LAST ENTRY", "#COMMITTED"], plan.Groups
            .Select(g => new TableRow(Tone.Plain, g.Group, g.Survivor, $"{g.LastTerm}", $"{g.LastIndex}", $"{g.CommitIndex}"))
            .Concat(plan.WithoutReplica.Select(group => new TableRow(Tone.Bad, group, "none", "", "", ""))));
        Terminal.WriteLine(output, "Writes after a survivor's last entry are lost, even acknowledged ones.", Tone.Warning);
        foreach (var group in plan.Groups.Where(group => group.NewerLogAt is not null))
            Terminal.WriteLine(
                output,
                $"{group.NewerLogAt} has later entries of {group.Group}, but no replica has a state that they continue. "
                + "They are lost.",
                Tone.Warning);
        output.WriteLine("A lost process that returns deletes its replicas of these groups.");
    }

    /// <summary>Returns what a process that is draining still has, and what is leaving it.</summary>
    public static string Progress(PlacementAnswer placement, PlacedProcessAnswer process)
    {
        var left = (process.Replicas, process.SystemVoter) switch
        {
            (0, false) => "is deleting its former replicas",
            (0, true) => "still votes in the system group",
            (1, _) => "has 1 replica left",
            var (replicas, _) => $"has {replicas} replicas left",
        };
        var moves = placement.Moves.Where(move => move.From == process.NodeId).Select(move => move switch
        {
            { To: null } => $"; it leaves {move.Group}",
            { CaughtUpPercent: { } percent } => $"; {move.Group} moves to {move.To} ({percent}%)",
            _ => $"; {move.Group} moves to {move.To}",
        });
        var planner = placement.Planner is null ? "; the system group has no leader" : "";
        return Readable.Printable($"{process.NodeId} {left}{string.Concat(moves)}{planner}.");
    }

    private static TableRow RowOf(PlacedProcessAnswer process) => new(
        process switch
        {
            { State: PlacedProcessAnswer.Silent or PlacedProcessAnswer.Dead } => Tone.Bad,
            { State: PlacedProcessAnswer.Drained } => Tone.Faint,
            { State: PlacedProcessAnswer.Up, WhyFull: null } => Tone.Plain,
            _ => Tone.Warning,
        },
        process.NodeId,
        process.WhyFull is null ? process.State : $"{process.State}, full",
        process.Zone,
        process.Machine,
        process.Replicas,
        process.Leaderships,
        IfKnown(process, Readable.Bytes(process.StateBytes)),
        IfKnown(process, Rate(process.WritesPerSecond)),
        IfKnown(process, Readable.Bytes(process.MemoryBytes)),
        IfKnown(process, process.BusyProcessors.ToString("0%", CultureInfo.InvariantCulture)));

    private static TableRow RowOf(PlacedGroupAnswer group)
    {
        var (tone, state) = group.LeaderId is null ? (Tone.Bad, "no leader")
            : group.Voters.Count != group.Replicas ? (Tone.Warning, $"{group.Voters.Count} of {group.Replicas} replicas")
            : group.Problems.Count > 0 ? (Tone.Warning, "serves")
            : (Tone.Plain, "ok");
        return new(
            tone,
            group.Name,
            group.LeaderId,
            string.Join(", ", group.Voters),
            group.LeaderId is null ? "" : Readable.Bytes(group.StateBytes),
            group.LeaderId is null ? "" : Rate(group.WritesPerSecond),
            state);
    }

    private static TableRow RowOf(MoveAnswer move) => new(
        Tone.Plain,
        move.Group,
        move.From,
        move.To,
        move.CaughtUpPercent is { } percent ? $"{percent}%" : "",
        move.Reason);

    /// <summary>A process that does not answer has no figures, and zeros would say that it holds nothing.</summary>
    private static string IfKnown(PlacedProcessAnswer process, string figure) => process.MemoryBytes > 0 ? figure : "";

    private static string Rate(double perSecond) => perSecond.ToString("0.#", CultureInfo.InvariantCulture);

    private static string Count(int number, string thing) => number switch
    {
        0 => $"No {thing} is",
        1 => $"1 {thing} is",
        _ => $"{number} {thing}s are",
    };
}
