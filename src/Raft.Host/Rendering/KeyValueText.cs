using System.Text;
using System.Text.Unicode;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Formatting;

namespace Raft.Host.Rendering;

/// <summary>Formats the output of <c>raft kv</c>.</summary>
internal static class KeyValueText
{
    private const int MaxShownBytes = 1024;

    private static readonly string[] Headings = ["KEY", "#REVISION", "#BYTES"];

    /// <summary>Writes a page of keys.</summary>
    public static void Write(TextWriter output, KeyPageAnswer page) => Terminal.WriteTable(
        output,
        Headings,
        page.Keys.Select(k => new TableRow(Tone.Plain, k.Key, k.Revision, k.Bytes)));

    /// <summary>Writes a change after its id, as in <c>12 put colour red</c> or <c>15.1 delete colour</c>.</summary>
    public static void Write(TextWriter output, string id, ChangeAnswer change) => output.WriteLine(Readable.Printable(
        change.Value is { } value ? $"{id} put {change.Key} {Text(value)}" : $"{id} delete {change.Key}"));

    /// <summary>Writes the result of a deletion by prefix.</summary>
    public static void Write(TextWriter output, DeletedAnswer done) => output.WriteLine(Readable.Printable(
        $"Deleted {Keys(done.Deleted)} with the prefix {done.Prefix}: index {done.Index}{(done.More ? "; more are left" : "")}"));

    /// <summary>Writes the branch that a transaction took, and the keys that it has read.</summary>
    public static void Write(TextWriter output, TransactionAnswer done)
    {
        var deleted = done.Results.Sum(result => result.Deleted);
        output.WriteLine(
            $"{(done.Succeeded ? "Succeeded" : "A comparison failed, so else was executed")}: index {done.Index}"
            + (deleted == 0 ? "" : $", {Keys(deleted)} deleted")
            + (done.Results.Any(result => result.More) ? "; a limit has left out further keys" : ""));
        TableRow[] rows =
        [
            .. done.Results.SelectMany(result => result.Entries).Select(entry => new TableRow(
                Tone.Plain,
                entry.Key,
                entry.Revision,
                entry.CreateRevision,
                entry.Version,
                entry.Lease == 0 ? "-" : entry.Lease,
                Text(entry.Value))),
        ];
        if (rows.Length > 0) Terminal.WriteTable(output, ["KEY", "#REVISION", "#CREATED", "#VERSION", "#LEASE", "VALUE"], rows);
    }

    /// <summary>Returns a number of keys in words.</summary>
    public static string Keys(int count) => Readable.Count(count, "key");

    /// <summary>Returns a value as whole lines. Of its control characters only tabs and line breaks reach the terminal.</summary>
    public static string ForTerminal(ReadOnlySpan<byte> value)
    {
        var text = Encoding.UTF8.GetString(value);
        var shown = new StringBuilder(text.Length + 1);
        for (var i = 0; i < text.Length; i++)
        {
            if (!char.IsControl(text[i]) || text.AsSpan(i) is ['\t' or '\n', ..] or ['\r', '\n', ..]) shown.Append(text[i]);
            else shown.Append(Readable.Printable(text[i].ToString()));
        }

        return (text.EndsWith('\n') ? shown : shown.Append('\n')).ToString();
    }

    /// <summary>Returns a value that is a short text, or else its size.</summary>
    public static string Text(ReadOnlyMemory<byte> value) => value.Length <= MaxShownBytes && Utf8.IsValid(value.Span)
        ? Encoding.UTF8.GetString(value.Span)
        : $"({Readable.Bytes(value.Length)})";
}
