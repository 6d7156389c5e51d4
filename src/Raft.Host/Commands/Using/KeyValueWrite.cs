using System.CommandLine;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.Formatting;
using Raft.Host.Client;
using Raft.Host.Commands.Shared;

namespace Raft.Host.Commands.Using;

/// <summary><c>raft kv put</c> and <c>raft kv delete</c>: write keys.</summary>
internal static class KeyValueWrite
{
    private const string Json = "key, revision, index and term";

    /// <summary>Creates <c>put</c>.</summary>
    /// <param name="openInput">Opens the stream from which the value <c>-</c> is read.</param>
    public static ClientCommand CreatePut(Func<Stream> openInput)
    {
        var key = KeyValueCommands.Key();
        var value = TextOption.Argument(
            "VALUE", "The value. - reads it from standard input. Write -- before a value such as -1.");
        var file = FileOption.Create("--file", "Read the value from a file.");
        var (ifRevision, idempotencyKey) = (IfRevision(), IdempotencyKey());
        var ifAbsent = new Option<bool>("--if-absent") { Description = "Write only if the key does not exist." };
        var lease = NumberOption.Position("--lease", "The lease with which the key ends.");
        var timeToLive = DurationArgument.TimeToLive($"Delete the key after this time, {DurationArgument.Rule}.");
        var command = new ClientCommand("put", "Set a key. Without --lease or --ttl it stays, also if it had either.", Json)
        {
            key, value, file, ifRevision, ifAbsent, lease, timeToLive, idempotencyKey,
        };
        command.Validators.Add(result =>
        {
            if (result.GetResult(ifRevision) is not null && result.GetValue(ifAbsent))
                result.AddError("--if-revision and --if-absent are mutually exclusive; use only one of them.");
            if (result.GetResult(lease) is not null && result.GetResult(timeToLive) is not null)
                result.AddError("Use either --lease or --ttl.");
            var isTyped = result.GetResult(value) is { Tokens.Count: > 0 };
            if (isTyped == result.GetResult(file) is not null)
                result.AddError("Use either VALUE or --file PATH.");
        });
        return command.Does(async (call, cancellationToken) =>
        {
            var (parsed, input) = (call.Parsed, new CommandInput("value", ApiLimits.MaxValueBytes, openInput));
            var bytes = await input.ReadAsync(parsed.GetValue(value), parsed.GetValue(file), cancellationToken)
                .ConfigureAwait(false);
            var revision = parsed.GetValue(ifAbsent) ? 0 : parsed.GetValue(ifRevision);
            var write = new Write(parsed.GetRequiredValue(key), bytes, revision, parsed.GetValue(idempotencyKey));
            var ending = parsed.GetValue(timeToLive) is { } time ? $"?ttl={Readable.Number((long)time.TotalMilliseconds)}ms"
                : parsed.GetValue(lease) is { } id and > 0 ? $"?lease={Readable.Number(id)}"
                : "";
            await SendAsync(call, write with { Ending = ending }, cancellationToken).ConfigureAwait(false);
        });
    }

    /// <summary>Creates <c>delete</c>. <c>--prefix</c> precedes the text, as in <c>list</c>, or follows it.</summary>
    public static ClientCommand CreateDelete()
    {
        var key = KeyValueCommands.Key();
        key.Arity = ArgumentArity.ZeroOrOne;
        var prefix = new Option<string?>("--prefix")
        {
            Description = "Delete all keys that start with this text, or with KEY, in one revision.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var limit = NumberOption.Position("--limit", "With --prefix, delete only the first keys, at most so many.");
        var (ifRevision, idempotencyKey) = (IfRevision(), IdempotencyKey());
        var command = new ClientCommand("delete", "Delete a key, or the keys with a prefix.", $"{Json}, or the number of keys,")
        {
            key, prefix, limit, ifRevision, idempotencyKey,
        };
        command.Validators.Add(result =>
        {
            var isPrefix = result.GetResult(prefix) is not null;
            var texts = (result.GetResult(key)?.Tokens ?? []).Concat(result.GetResult(prefix)?.Tokens ?? []).ToArray();
            if (!isPrefix && texts.Length == 0) result.AddError("raft kv delete needs the argument KEY.");
            if (isPrefix && texts is not [{ Value.Length: > 0 }])
                result.AddError("--prefix needs exactly one text, which must not be empty.");
            if (result.GetResult(isPrefix ? ifRevision : limit) is { Option.Name: var other })
                result.AddError($"{other} can't be used {(isPrefix ? "with" : "without")} --prefix.");
        });
        return command.Does((call, cancellationToken) =>
        {
            var parsed = call.Parsed;
            var (text, once) = (parsed.GetValue(key) ?? parsed.GetValue(prefix)!, parsed.GetValue(idempotencyKey));
            var most = (int)Math.Min(parsed.GetValue(limit) ?? 0, int.MaxValue);
            return parsed.GetResult(prefix) is null
                ? SendAsync(call, new Write(text, Value: null, parsed.GetValue(ifRevision), once), cancellationToken)
                : KeyValueTransaction.DeletePrefixAsync(call, text, most, once, cancellationToken);
        });
    }

    private static Option<long?> IfRevision() =>
        NumberOption.Position("--if-revision", "Write only if the key has this revision.");

    /// <summary>Creates the option <c>--idempotency-key</c>.</summary>
    public static Option<string?> IdempotencyKey()
    {
        var option = new Option<string?>("--idempotency-key")
        {
            Description = "An identifier for this write, such as a UUID. Repeating the write with the same identifier applies "
                + "it only once.",
            HelpName = "KEY",
        };
        return option.Refusing(Checks.Parses(Raft.Actors.Protocol.IdempotencyKey.Parse, "--idempotency-key is not valid. "));
    }

    private static async Task SendAsync(ClientCall call, Write write, CancellationToken cancellationToken)
    {
        var path = KeyValueCommands.PathOf(write.Key) + write.Ending;
        using var request = new HttpRequestMessage(write.Value is null ? HttpMethod.Delete : HttpMethod.Put, path);
        if (write.Value is { } value) request.Content = new ByteArrayContent(value);
        if (write.IfRevision == 0) request.Headers.Add("If-None-Match", "*");
        else if (write.IfRevision is { } revision) request.Headers.Add("If-Match", $"\"{Readable.Number(revision)}\"");
        if (write.IdempotencyKey is not null) request.Headers.Add(ApiNames.IdempotencyKeyHeader, write.IdempotencyKey);

        using var answer = await call.Api.SendAsync(request, cancellationToken).ConfigureAwait(false);
        var text = await answer.Content.ReadAsStringAsync(cancellationToken).ConfigureAwait(false);
        var done = call.Api.Parse<WriteAnswer>(text);
        if (write.Ending.Length > 0 && done.Lease == 0)
            throw new CommandFailedException("the key is set, but will not end: the node runs a release before 0.5. Upgrade it.");
        await call.Out.WriteLineAsync(call.IsJson
            ? text
            : $"{Readable.Printable(done.Key)} is {(write.Value is null ? "deleted" : "set")}: revision {done.Revision}, "
                + $"index {done.Index}, term {done.Term}{(done.Lease == 0 ? "" : $", lease {done.Lease}")}",
                CancellationToken.None)
            .ConfigureAwait(false);
    }

    /// <summary>A put, or without a value a deletion. The revision 0 stands for a key that does not exist.</summary>
    private sealed record Write(string Key, byte[]? Value, long? IfRevision, string? IdempotencyKey)
    {
        /// <summary>The query that gives the key a lease or a time to live; empty for neither.</summary>
        public string Ending { get; init; } = "";
    }
}
