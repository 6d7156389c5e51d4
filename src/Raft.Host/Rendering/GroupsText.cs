using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Formatting;

namespace Raft.Host.Rendering;

/// <summary>Formats the output of <c>raft groups</c>.</summary>
internal static class GroupsText
{
    private static readonly string[] Headings = ["GROUP", "KIND", "LEADER", "MEMBERS", "#COMMIT", "STATE"];

    /// <summary>Writes the groups, their alarms, and who does not serve them.</summary>
    public static void Write(TextWriter output, GroupsAnswer groups)
    {
        Terminal.WriteTable(output, Headings, groups.Groups.Select(group => new TableRow(
            ToneOf(group),
            group.Name,
            group.Kind,
            group.LeaderId,
            string.Join(", ", group.Members),
            group.CommitIndex,
            StateOf(group))));
        foreach (var group in groups.Groups)
        {
            foreach (var why in group.Alarms.Concat(group.Problems))
                Terminal.WriteLine(output, Readable.Printable($"{group.Name}: {why}"), Tone.Bad);
        }
    }

    /// <summary>Writes that a group exists, and who leads it.</summary>
    public static void WriteCreated(TextWriter output, GroupAnswer group) => Terminal.WriteLine(
        output, $"{group.Name} exists, and {group.LeaderId ?? "nobody"} leads it.", Tone.Good);

    private static string StateOf(GroupAnswer group) =>
        group.LeaderId is null ? "no leader" : group.Alarms.Count > 0 ? "alarm" : group.Problems.Count > 0 ? "serves" : "ok";

    private static Tone ToneOf(GroupAnswer group) =>
        group.LeaderId is null || group.Alarms.Count > 0 ? Tone.Bad : group.Problems.Count > 0 ? Tone.Warning : Tone.Plain;
}
