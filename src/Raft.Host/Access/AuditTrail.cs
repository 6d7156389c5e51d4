using System.Text.Json;
using Microsoft.AspNetCore.Http.Extensions;
using Raft.Actors.AspNetCore.Http;
using Raft.Actors.Clients;
using Raft.Host.Access.Proto;
using Raft.Programs.Logging;

namespace Raft.Host.Access;

/// <summary>Appends who asks for what to the log, before the request runs (docs/design/security.md).</summary>
internal sealed class AuditTrail(AccessClient access)
{
    private const int MaxPartChars = 400;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    /// <summary>Records the write of a key.</summary>
    /// <exception cref="RaftClientException">The record may be missing, so the write must not run.</exception>
    public Task RecordWriteAsync(HttpContext context, Caller caller) => access.WriteAsync(
        new StoreCommand { Audit = RecordOf(context, caller, body: "", isWrite: true) }, context.RequestAborted);

    /// <summary>
    /// Records the request of an administrator, who must be able to mend a cluster without a leader. Then only the log of this
    /// process has the record.
    /// </summary>
    public async Task RecordAsync(HttpContext context, Caller caller, ReadOnlyMemory<byte> body)
    {
        var record = RecordOf(context, caller, Plain(body), isWrite: false);
        var line = $"Audit: {record.Who} from {record.From}: {record.What}";
        using var late = new CancellationTokenSource(Timeout);
        try
        {
            await access.WriteAsync(new StoreCommand { Audit = record }, late.Token).ConfigureAwait(false);
            ProgramLog.Info(line);
        }
        catch (Exception e) when (e is OperationCanceledException || KnownProblems.Of(e) is not null)
        {
            ProgramLog.Warn($"{line} (raft audit may lack this: no leader confirmed the record)");
        }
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
