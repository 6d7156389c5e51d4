using System.CommandLine;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Http;
using Raft.Actors.Formatting;
using Raft.Host.Client;
using Raft.Host.Commands.Shared;
using Raft.Host.Rendering;
using Raft.Host.Watch;

namespace Raft.Host.Commands.Using;

/// <summary><c>raft kv watch</c>: prints changes of keys as they happen.</summary>
internal static class KeyValueWatch
{
    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var prefix = new Argument<string>("PREFIX")
        {
            Description = "Watch the keys that start with this text; all keys if it is omitted.",
            DefaultValueFactory = _ => "",
        };
        var exact = new Option<bool>("--exact") { Description = "Watch only the key that is equal to PREFIX." };
        var after = new Option<string?>("--after")
        {
            Description = "Begin after this log index, or after the id of an earlier change: 12.3 is the third of several "
                + "changes in entry 12. Default: begin with the next change.",
            HelpName = "ID",
        };
        after.Refusing(text => IdOf(text) is null
            ? $"--after is '{text}'; it must be a log index, such as 12, or the id of a change, such as 12.3."
            : null);
        var json = new Option<bool>("--json") { Description = "Print each change as a line of JSON, with its value in base64." };
        var nodes = NodeOption.Several();
        var command = new Command("watch", "Print changes of keys as they happen, each once. Ctrl-C ends the command.")
        {
            prefix, exact, after, json, nodes,
        };
        command.Validators.Add(result =>
        {
            if (result.GetValue(exact) && string.IsNullOrEmpty(result.GetValue(prefix))) result.AddError("--exact needs a key.");
        });
        return command.SetReportingAction((parsed, cancellationToken) => RunAsync(
            parsed.InvocationConfiguration,
            parsed.GetRequiredValue(nodes),
            $"{(parsed.GetValue(exact) ? "key" : "prefix")}={Uri.EscapeDataString(parsed.GetValue(prefix)!)}",
            parsed.GetValue(after) is { } id ? IdOf(id) : null,
            parsed.GetValue(json),
            cancellationToken));
    }

    private static string? IdOf(string text) => ChangeIds.Parse(text.Trim().TrimStart('+')) is { } id ? ChangeIds.Of(id) : null;

    private static async Task<int> RunAsync(
        InvocationConfiguration console,
        Uri[] nodes,
        string keys,
        string? after,
        bool isJson,
        CancellationToken cancellationToken)
    {
        var watch = new KeyWatch(nodes, reason => Terminal.WriteLine(
            console.Error, $"raft: {Readable.Printable(reason.TrimEnd('.'))}; the watch resumes from there.", Tone.Warning));
        using var api = new NodeApi([nodes[0]]);
        await foreach (var item in watch.ReadAsync(keys, after, cancellationToken).ConfigureAwait(false))
        {
            var change = api.Parse<ChangeAnswer>(item.Data);
            var line = new ChangeLine(change.Key, change.Value, change.Index, item.EventId ?? $"{change.Index}");
            if (isJson) await console.Output.WriteLineAsync(RaftJson.Text(line), CancellationToken.None).ConfigureAwait(false);
            else KeyValueText.Write(console.Output, line.Id, change);
            await console.Output.FlushAsync(cancellationToken).ConfigureAwait(false);
        }

        return ExitCode.Done;
    }

    private sealed record ChangeLine(string Key, ReadOnlyMemory<byte>? Value, long Index, string Id);
}
