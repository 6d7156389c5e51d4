using Raft.Actors.AspNetCore.Answers;

namespace Raft.Host.Rendering;

/// <summary>Formats the output of <c>raft effects</c>.</summary>
internal static class EffectsText
{
    private static readonly string[] Headings = ["ID", "#ATTEMPTS", "#BYTES", "LAST FAILURE"];

    /// <summary>Writes the failed effects, or that there are none.</summary>
    public static void Write(TextWriter output, EffectsAnswer answer)
    {
        if (answer.Effects.Count == 0)
        {
            Terminal.WriteLine(output, $"{answer.LeaderId} has no failed effects of group {answer.Group}.", Tone.Good);
            return;
        }

        Terminal.WriteTable(output, Headings, answer.Effects.Select(effect => new TableRow(
            Tone.Plain, effect.Id, effect.Attempts, effect.Bytes, effect.Reason)));
    }
}
