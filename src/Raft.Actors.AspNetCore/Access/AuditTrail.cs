using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Extensions;
using Microsoft.Extensions.Logging;
using Raft.Actors.AspNetCore.Http;
using Raft.Actors.Clients;
using Raft.Actors.Formatting;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Actors.StateMachines.KeyValue.Proto;

namespace Raft.Actors.AspNetCore.Access;

/// <summary>Appends who asks for what to the log, before the request runs (docs/design/security.md).</summary>
internal sealed class AuditTrail(AccessClient access, ILoggerFactory logs)
{
    private const int MaxPartChars = 400;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    /// <summary>Records the write of a key.</summary>
    /// <exception cref="RaftClientException">The record may be missing, so the write must not run.</exception>
    public Task RecordWriteAsync(HttpContext context, Caller caller) => access.WriteAsync(
        new AccessCommand { Audit = RecordOf(context, caller, body: "", isWrite: true) }, context.RequestAborted);

    /// <summary>
    /// Records the request of an administrator, who must be able to mend a cluster without a leader. Then only the log of this
    /// process has the record.
    /// </summary>
    public async Task RecordAsync(HttpContext context, Caller caller, ReadOnlyMemory<byte> body)
    {
        var record = RecordOf(context, caller, Plain(body), isWrite: false);
        var line = $"Audit: {record.Who} from {record.From}: {record.What}";
        using var late = new CancellationTokenSource(Timeout);
        WriteOutcome? outcome;
        try
        {
            outcome = await access.WriteAsync(new AccessCommand { Audit = record }, late.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is OperationCanceledException || KnownProblems.Of(e) is not null)
        {
            outcome = null;
        }

        line = Readable.Printable(line);
        var (level, text) = outcome == WriteOutcome.Done
            ? (LogLevel.Information, line)
            : (LogLevel.Warning, $"{line} (raft audit may lack this: no leader confirmed the record)");
        logs.CreateLogger("Raft").Log(level, default, text, null, static (state, _) => state);
    }

    private static AuditRecord RecordOf(HttpContext context, Caller caller, string body, bool isWrite) => new()
    {
        At = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(),
        Who = caller.Name,
        From = $"{context.Connection.RemoteIpAddress}",
        What = $"{context.Request.Method} {Short(context.Request.GetEncodedPathAndQuery())} {Short(body)}".TrimEnd(),
        IsWrite = isWrite,
    };

    /// <summary>Keeps only visible ASCII, so that a request can neither forge a line nor hide behind spaces.</summary>
    private static string Short(string text) => string.Concat(text.Where(c => c is > ' ' and <= '~').Take(MaxPartChars));

    /// <summary>The body says which node or token is meant. Escapes could push that out of the record.</summary>
    private static string Plain(ReadOnlyMemory<byte> body)
    {
        try
        {
            return body.IsEmpty ? "" : JsonSerializer.Serialize(JsonElement.Parse(body.Span));
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return "(no-JSON)";
        }
    }
}
