using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Formatting;

namespace Raft.Host.Rendering;

/// <summary>Formats the output of <c>raft doctor</c>: one line per finding, with advice below it.</summary>
internal static class DoctorText
{
    private const int SeverityWidth = 9;
    private const int SubjectWidth = 15;
    private const int MaxGroups = 8;

    /// <summary>Writes the findings, within the width of the terminal.</summary>
    public static void Write(TextWriter output, DoctorAnswer doctor) => Write(output, doctor, Terminal.For(output).Profile.Width);

    /// <summary>Writes the findings within a number of columns.</summary>
    public static void Write(TextWriter output, DoctorAnswer doctor, int width)
    {
        output.WriteLine(doctor.SeenFrom is { } node ? $"As seen from {node}:" : "As seen from a gateway:");
        foreach (var finding in doctor.Findings)
        {
            var label = finding.Severity.PadRight(SeverityWidth) + finding.Subject.PadRight(SubjectWidth);
            Terminal.WriteHanging(output, label, GroupsOf(finding) + finding.What, width, ToneOf(finding.Severity));
            if (finding.Severity != "ok" && finding.Advice is { } advice)
                Terminal.WriteHanging(output, $"{new string(' ', SeverityWidth + SubjectWidth)}→ ", advice, width);
        }

        output.WriteLine();
        Terminal.WriteLine(output, Summary(doctor.Findings), ToneOf(doctor.Severity));
    }

    private static string GroupsOf(FindingAnswer finding) => finding.Groups switch
    {
        null or [] => "",
        { Count: <= MaxGroups } groups => $"{string.Join(", ", groups)}: ",
        var groups => $"{string.Join(", ", groups.Take(MaxGroups))} and {groups.Count - MaxGroups} more: ",
    };

    private static string Summary(IReadOnlyList<FindingAnswer> findings)
    {
        var problems = findings.Count(f => f.Severity == "problem");
        var warnings = findings.Count(f => f.Severity == "warning");
        return problems + warnings == 0
            ? "Nothing is wrong."
            : $"{Readable.Count(problems, "problem")}, {Readable.Count(warnings, "warning")}.";
    }

    private static Tone ToneOf(string severity) => severity switch
    {
        "problem" => Tone.Bad,
        "warning" => Tone.Warning,
        "ok" => Tone.Good,
        _ => Tone.Plain,
    };
}
