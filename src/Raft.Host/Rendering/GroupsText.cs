using Raft.Actors.AspNetCore.Answers;

namespace Raft.Host.Rendering;

/// <summary>Formats the output of <c>raft groups</c>.</summary>
internal static class GroupsText
{
    private static readonly string[] Headings = ["GROUP", "KIND", "LEADER", "MEMBERS", "#COMMIT", "STATE"];

    /// <summary>Writes the groups, and who does not serve them.</summary>
    public static void Write(TextWriter output, GroupsAnswer groups)
    {
        Terminal.WriteTable(output, Headings, groups.Groups.Select(group => new TableRow(
            ToneOf(group),
            group.Name,
            group.Kind,
            group.LeaderId,
            string.Join(", ", group.Members),
            group.CommitIndex,
            group.LeaderId is null ? "no leader" : group.Problems.Count > 0 ? "serves" : "ok")));
        foreach (var problem in groups.Groups.SelectMany(group => group.Problems.Select(why => $"{group.Name}: {why}")))
            Terminal.WriteLine(output, Terminal.Printable(problem), Tone.Bad);
    }

    /// <summary>Writes that a group exists, and who leads it.</summary>
    public static void WriteCreated(TextWriter output, GroupAnswer group) => Terminal.WriteLine(
        output, $"{group.Name} exists, and {group.LeaderId ?? "nobody"} leads it.", Tone.Good);

    private static Tone ToneOf(GroupAnswer group) =>
        group.LeaderId is null ? Tone.Bad : group.Problems.Count > 0 ? Tone.Warning : Tone.Plain;
}
