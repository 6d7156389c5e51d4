using System.Net.Http.Headers;
using System.Text;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.AspNetCore.Http;
using Raft.Client;
using Raft.Coordination;
using Raft.Host.Client;
using Raft.Host.Commands.Shared;
using Raft.Host.Rendering;

namespace Raft.Host.Commands.Using;

/// <summary><c>raft kv txn</c> and <c>raft kv delete --prefix</c>: change several keys in one revision.</summary>
internal static class KeyValueTransaction
{
    private const string Description = """
        Compare keys, and then read and write keys, in one step. The exit code is 1 if a comparison fails. For example:
          {"if":   [{"key":"a", "version":0}],
           "then": [{"put":"a", "text":"1"}, {"delete":"b"}],
           "else": [{"get":"a"}]}
        A comparison has a key, an operator (=, !=, < or >; = by default), and one of text, value (base64), version,
        createRevision, revision and lease. The operations are put (with text or value, and lease or ttlMs), get, delete,
        getPrefix (with limit and after) and deletePrefix (with limit).
        """;

    /// <summary>Creates <c>txn</c>.</summary>
    /// <param name="openInput">Opens standard input.</param>
    public static ClientCommand Create(Func<Stream> openInput)
    {
        var json = TextOption.Argument(
            "JSON", "The transaction. - reads it from standard input, as does giving neither JSON nor --file.");
        var file = FileOption.Create("--file", "Read the transaction from a file.");
        var idempotencyKey = KeyValueWrite.IdempotencyKey();
        var command = new ClientCommand("txn", Description, "the response of /api/txn") { json, file, idempotencyKey };
        command.Validators.Add(result =>
        {
            if (result.GetResult(json) is { Tokens.Count: > 0 } && result.GetResult(file) is not null)
                result.AddError("Use either JSON or --file PATH.");
        });
        return command.Does(async (call, cancellationToken) =>
        {
            var input = new CommandInput("transaction", ApiLimits.MaxTransactionBytes, openInput);
            var body = await input.ReadAsync(call.Parsed.GetValue(json) ?? "-", call.Parsed.GetValue(file), cancellationToken)
                .ConfigureAwait(false);
            var (result, text) = await SendAsync(call, AsUtf8(body), call.Parsed.GetValue(idempotencyKey), cancellationToken)
                .ConfigureAwait(false);
            await call.PrintAsync(result, text, KeyValueText.Write).ConfigureAwait(false);
            return result.Succeeded ? ExitCode.Done : ExitCode.Failed;
        });
    }

    /// <summary>Deletes the keys with a prefix.</summary>
    public static async Task DeletePrefixAsync(
        ClientCall call, string prefix, int limit, string? idempotencyKey, CancellationToken cancellationToken)
    {
        var body = TransactionJson.Of(new Transaction { Then = [KeyOperation.DeletePrefix(prefix, limit)] });
        var (result, _) = await SendAsync(call, body, idempotencyKey, cancellationToken).ConfigureAwait(false);
        var deleted = DeletedAnswer.Of(prefix, result);
        await call.PrintAsync(deleted, RaftJson.Text(deleted), KeyValueText.Write).ConfigureAwait(false);
    }

    private static byte[] AsUtf8(byte[] text)
    {
        try
        {
            using var utf8 = new MemoryStream();
            TextInput.AsUtf8(new MemoryStream(text)).CopyTo(utf8);
            return utf8.ToArray();
        }
        catch (DecoderFallbackException)
        {
            throw new CommandFailedException(
                "the transaction is not in the encoding that its byte order mark names. Nothing was sent.");
        }
    }

    public static Task<(TransactionAnswer Answer, string Text)> SendAsync(
        ClientCall call, ReadOnlyMemory<byte> body, string? idempotencyKey, CancellationToken cancellationToken) =>
        call.Api.WriteAsync<TransactionAnswer>(
            HttpMethod.Post,
            "/api/txn",
            new ReadOnlyMemoryContent(body) { Headers = { ContentType = new MediaTypeHeaderValue("application/json") } },
            idempotencyKey,
            cancellationToken);
}
