using System.CommandLine;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Formatting;
using Raft.Host.Api;
using Raft.Host.Client;
using Raft.Host.Rendering;
using Raft.Host.Watch;
using Raft.Programs.Configuration;

namespace Raft.Host.Commands;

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
        var after = new Option<long?>("--after")
        {
            Description = "Begin after this log index, such as that of an earlier change. Default: begin with the next change.",
            HelpName = "INDEX",
        };
        after.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value: var text }] && !(long.TryParse(text, out var index) && index >= 0))
                result.AddError($"--after is '{text}'; it must be a log index, a whole number, 0 or greater.");
        });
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
        command.SetAction((parsed, cancellationToken) => ClientCommand.ReportAsync(
            parsed.InvocationConfiguration,
            () => RunAsync(
                parsed.InvocationConfiguration,
                parsed.GetRequiredValue(nodes),
                $"{(parsed.GetValue(exact) ? "key" : "prefix")}={Uri.EscapeDataString(parsed.GetValue(prefix)!)}",
                parsed.GetValue(after) is { } index ? Readable.Number(index) : null,
                parsed.GetValue(json),
                cancellationToken),
            cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(
        InvocationConfiguration console,
        Uri[] nodes,
        string keys,
        string? after,
        bool isJson,
        CancellationToken cancellationToken)
    {
        var prefix = ApiEnvironment.Prefix(new Variables(Environment.GetEnvironmentVariable));
        var watch = new KeyWatch(nodes, prefix, reason => Terminal.WriteLine(
            console.Error, $"raft: {Terminal.Printable(reason.TrimEnd('.'))}; the watch resumes from there.", Tone.Warning));
        using var api = new NodeApi(nodes[0], prefix);
        await foreach (var change in watch.ReadAsync(keys, after, cancellationToken).ConfigureAwait(false))
        {
            if (isJson) await console.Output.WriteLineAsync(change).ConfigureAwait(false);
            else KeyValueText.Write(console.Output, api.Parse<ChangeAnswer>(change));
            await console.Output.FlushAsync(cancellationToken).ConfigureAwait(false);
        }

        return ExitCode.Done;
    }
}
