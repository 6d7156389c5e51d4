using System.Text;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Formatting;

namespace Raft.Host.Rendering;

/// <summary>Formats the output of <c>raft kv list</c> and <c>raft kv watch</c>.</summary>
internal static class KeyValueText
{
    private const int MaxShownBytes = 1024;

    private static readonly UTF8Encoding StrictUtf8 = new(false, throwOnInvalidBytes: true);
    private static readonly string[] Headings = ["KEY", "#REVISION", "#BYTES"];

    /// <summary>Writes a page of keys.</summary>
    public static void Write(TextWriter output, KeyPageAnswer page) => Terminal.WriteTable(
        output,
        Headings,
        page.Keys.Select(k => new TableRow(Tone.Plain, k.Key, Readable.Number(k.Revision), Readable.Number(k.Bytes))));

    /// <summary>Writes a change, as in <c>12 put colour red</c> or <c>15 delete colour</c>.</summary>
    public static void Write(TextWriter output, ChangeAnswer change) => output.WriteLine(Terminal.Printable(
        change.Value is { } value
            ? $"{Readable.Number(change.Index)} put {change.Key} {Text(value)}"
            : $"{Readable.Number(change.Index)} delete {change.Key}"));

    /// <summary>Returns a value as whole lines. Of its control characters only tabs and line breaks reach the terminal.</summary>
    public static string ForTerminal(ReadOnlySpan<byte> value)
    {
        var text = Encoding.UTF8.GetString(value);
        var shown = new StringBuilder(text.Length + 1);
        for (var i = 0; i < text.Length; i++)
        {
            if (!char.IsControl(text[i]) || text.AsSpan(i) is ['\t' or '\n', ..] or ['\r', '\n', ..]) shown.Append(text[i]);
            else shown.Append(Terminal.Printable(text[i].ToString()));
        }

        return (text.EndsWith('\n') ? shown : shown.Append('\n')).ToString();
    }

    /// <summary>Returns a value that is a short text, or else its size.</summary>
    private static string Text(ReadOnlyMemory<byte> value)
    {
        try
        {
            if (value.Length <= MaxShownBytes) return StrictUtf8.GetString(value.Span);
        }
        catch (DecoderFallbackException)
        {
            // The value is no text.
        }

        return $"({Readable.Bytes(value.Length)})";
    }
}
