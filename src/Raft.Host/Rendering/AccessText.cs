using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Formatting;
using Raft.Actors.StateMachines.KeyValue.Access;

namespace Raft.Host.Rendering;

/// <summary>Formats the output of <c>raft token list</c> and <c>raft audit</c>.</summary>
internal static class AccessText
{
    public static void Write(TextWriter output, TokensAnswer answer) => Terminal.WriteTable(
        output,
        ["NAME", "ROLE", "CREATED", "EXPIRES", "PREFIXES"],
        answer.Tokens.Select(token => new TableRow(
            token.Expired ? Tone.Warning : Tone.Plain,
            token.Name,
            token.Role,
            $"{token.CreatedAt:u}",
            token.ExpiresAt is { } at ? $"{at:u}{(token.Expired ? " (expired)" : "")}" : "-",
            token.Prefixes is { } prefixes ? Quoted(prefixes) : "-")));

    /// <summary>A prefix may have spaces and commas.</summary>
    public static string Quoted(IEnumerable<string> prefixes) =>
        Readable.Printable(string.Join(", ", prefixes.Select(prefix => $"'{prefix}'")));

    /// <summary>Writes the newest record last, as a log does.</summary>
    public static void Write(TextWriter output, AuditAnswer answer) => Terminal.WriteTable(
        output,
        ["#INDEX", "WHEN", "WHO", "FROM", "OUTCOME", "WHAT"],
        answer.Records.Reverse().Select(record => new TableRow(
            record.Outcome == AuditRecords.Done ? Tone.Plain : Tone.Warning,
            record.Index, $"{record.At:u}", record.Who, record.From, record.Summary(), record.What)));
}
