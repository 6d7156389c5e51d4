using System.CommandLine;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Host.Commands.Shared;
using Raft.Host.Rendering;

namespace Raft.Host.Commands.Using;

/// <summary><c>raft kv</c>: reads and writes keys.</summary>
internal static class KeyValueCommands
{
    /// <summary>Creates the command with its subcommands get, put, delete, list, watch and txn.</summary>
    public static Command Create() => Create(Console.OpenStandardInput, Console.OpenStandardOutput, !Console.IsOutputRedirected);

    /// <summary>Creates the command with other streams than those of the process.</summary>
    /// <param name="openInput">Opens the stream from which <c>put KEY -</c> reads the value.</param>
    /// <param name="openOutput">Opens the stream to which <c>get</c> writes the value.</param>
    /// <param name="isTerminal">Whether that stream is a terminal.</param>
    internal static Command Create(Func<Stream> openInput, Func<Stream> openOutput, bool isTerminal) =>
        new("kv", "Read and write keys.")
        {
            KeyValueRead.Create(openOutput, isTerminal),
            KeyValueWrite.CreatePut(openInput),
            KeyValueWrite.CreateDelete(),
            CreateList(),
            KeyValueWatch.Create(),
            KeyValueTransaction.Create(openInput),
        };

    /// <summary>Creates the argument KEY.</summary>
    internal static Argument<string> Key() => new Argument<string>("KEY") { Description = "The key; 1 to 1024 bytes of UTF-8." }
        .Refusing(key => KeyValueStore.IsValidKey(key, out var problem) ? null : problem)
        .Refusing(key => key is "." or ".." ? $"The key '{key}' can't be used over HTTP, because every URL drops it." : null);

    /// <summary>Creates the option <c>--consistency</c>.</summary>
    internal static Option<string> Consistency() => ChoiceOption.Create(
        "--consistency",
        "'linearizable' reflects every write acknowledged before; 'follower' does too, and the contacted node answers from its "
        + "own state; 'lease' does too as long as no clock drifts too far; 'stale' returns the contacted node's state, which "
        + "may be behind.",
        ConsistencyName.All);

    /// <summary>Returns the path of a key in the API.</summary>
    internal static string PathOf(string key) => $"/api/kv/{Uri.EscapeDataString(key)}";

    private static ClientCommand CreateList()
    {
        var prefix = TextOption.Create("--prefix", "List only keys that start with this text.");
        var limit = NumberOption.Limit("keys");
        var cursor = TextOption.Create("--cursor", "Continue a listing: the cursor that the previous page printed.");
        var consistency = Consistency();
        var command = new ClientCommand("list", "List keys in order, a page at a time.", "the response of /api/kv")
        {
            prefix, limit, cursor, consistency,
        };
        return command.Does((call, cancellationToken) =>
            ListAsync(call, $"/api/kv?{call.QueryOf(prefix, limit, cursor, consistency)}", cancellationToken));
    }

    private static async Task ListAsync(ClientCall call, string path, CancellationToken cancellationToken)
    {
        var page = await call.ShowAsync<KeyPageAnswer>(path, KeyValueText.Write, cancellationToken).ConfigureAwait(false);
        if (page.Cursor is { } cursor && !call.IsJson)
            await call.Error.WriteLineAsync(
                $"There are more keys. Continue with --cursor {cursor}", CancellationToken.None).ConfigureAwait(false);
    }
}
