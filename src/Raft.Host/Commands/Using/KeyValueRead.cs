using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.Actors.AspNetCore.Api;
using Raft.Host.Client;
using Raft.Host.Commands.Shared;
using Raft.Host.Rendering;

namespace Raft.Host.Commands.Using;

/// <summary><c>raft kv get</c>: reads a key.</summary>
internal static class KeyValueRead
{
    private static readonly JsonSerializerOptions Readable =
        new(JsonSerializerDefaults.Web) { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Creates the command.</summary>
    /// <param name="openOutput">Opens the stream that receives the value.</param>
    /// <param name="isTerminal">Whether it is a terminal, whose prompt needs a line of its own.</param>
    public static ClientCommand Create(Func<Stream> openOutput, bool isTerminal)
    {
        var key = KeyValueCommands.Key();
        var consistency = KeyValueCommands.Consistency();
        var command = new ClientCommand(
            "get",
            "Print the value of a key. A pipe or a file gets its exact bytes.",
            "key, revision, value (base64), consistency, log index, version, create revision, lease and time to live")
        {
            key, consistency,
        };
        return command.Does((call, cancellationToken) => RunAsync(
            call,
            call.Parsed.GetRequiredValue(key),
            call.Parsed.GetRequiredValue(consistency),
            openOutput,
            isTerminal,
            cancellationToken));
    }

    private static async Task RunAsync(
        ClientCall call, string key, string consistency, Func<Stream> openOutput, bool isTerminal,
        CancellationToken cancellationToken)
    {
        var path = $"{KeyValueCommands.PathOf(key)}?consistency={consistency}";
        using var answer = await call.Api.ReadAsync(path, call.Error, cancellationToken).ConfigureAwait(false);
        var value = await answer.Content.ReadAsByteArrayAsync(cancellationToken).ConfigureAwait(false);
        if (call.IsJson)
        {
            var json = new ReadValue(
                key,
                Number(answer.Headers.ETag?.Tag.Trim('"')),
                value,
                NodeApi.HeaderOf(answer, ApiNames.ConsistencyHeader),
                Number(NodeApi.HeaderOf(answer, ApiNames.IndexHeader)),
                Number(NodeApi.HeaderOf(answer, ApiNames.VersionHeader)) ?? 0,
                Number(NodeApi.HeaderOf(answer, ApiNames.CreateRevisionHeader)) ?? 0,
                Number(NodeApi.HeaderOf(answer, ApiNames.LeaseHeader)) ?? 0,
                Number(NodeApi.HeaderOf(answer, ApiNames.TimeToLiveHeader)),
                Number(NodeApi.HeaderOf(answer, ApiNames.RemainingHeader)));
            await call.Out.WriteLineAsync(JsonSerializer.Serialize(json, Readable), CancellationToken.None).ConfigureAwait(false);
            return;
        }

        if (isTerminal) value = Encoding.UTF8.GetBytes(KeyValueText.ForTerminal(value));
        await using var output = openOutput();
        await output.WriteAsync(value, cancellationToken).ConfigureAwait(false);
        await output.FlushAsync(cancellationToken).ConfigureAwait(false);
    }

    private static long? Number(string? text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    private sealed record ReadValue(
        string Key, long? Revision, byte[] Value, string? Consistency, long? Index, long Version, long CreateRevision,
        long Lease,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] long? TtlMs,
        [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] long? RemainingMs);
}
