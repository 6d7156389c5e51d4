using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Http;
using Raft.Actors.Clients;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Actors.StateMachines.KeyValue.Access;
using Raft.Actors.StateMachines.KeyValue.Proto;

namespace Raft.Actors.AspNetCore.Access;

/// <summary>
/// Appends who asks for what to the log before the request runs, and how it has ended afterwards (docs/design/security.md).
/// </summary>
internal sealed class AuditTrail
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    private readonly AccessClient _access;
    private readonly ILogger _log;
    private readonly TimeProvider _time;

    /// <summary>They are counted apart, so that strangers can't hide what a token has tried.</summary>
    private readonly RefusalCounts _ofStrangers;
    private readonly RefusalCounts _ofTokens;

    public AuditTrail(AccessClient access, ILoggerFactory logs, TimeProvider time, CancellationToken stopping)
    {
        (_access, _log, _time) = (access, logs.CreateLogger("Raft"), time);
        (_ofStrangers, _ofTokens) = (new(WriteAndLogAsync, time, stopping), new(WriteAndLogAsync, time, stopping));
    }

    /// <summary>Whether all changes of the store are recorded, and not only what administrators delete.</summary>
    public bool HasWrites { get; init; }

    /// <summary>Runs a request. Then records its outcome if it has a record, and otherwise counts it if it was refused.</summary>
    public async Task WatchAsync(HttpContext context, RequestDelegate next)
    {
        await next(context).ConfigureAwait(false);
        if (context.Features.Get<Recorded>() is { } recorded) await EndAsync(context, recorded).ConfigureAwait(false);
        else if (AuditRecords.OutcomeOf(context.Response.StatusCode) == AuditRecords.Refused)
            await RefuseAsync(context).ConfigureAwait(false);
    }

    /// <summary>Records a change of the store, if the trail has such changes.</summary>
    /// <param name="context">The request.</param>
    /// <param name="caller">Its sender.</param>
    /// <param name="transaction">Its body if it is a transaction; otherwise empty.</param>
    /// <exception cref="RaftClientException">The record may be missing, so the change must not run.</exception>
    public async ValueTask RecordWriteAsync(HttpContext context, Caller caller, ReadOnlyMemory<byte> transaction)
    {
        if (!transaction.IsEmpty) context.Features.Set(new SentTransaction(transaction));
        if (!HasWrites && caller.Role != Role.Admin) return;
        var (details, deletes) = transaction.IsEmpty
            ? ("", HttpMethods.IsDelete(context.Request.Method))
            : AuditText.OfTransaction(transaction);
        var isOfOperator = deletes && caller.Role == Role.Admin;
        if (!HasWrites && !isOfOperator) return;
        var record = RecordOf(context, caller, details, isWrite: !isOfOperator);
        await _access.WriteAsync(new AccessCommand { Audit = record }, context.RequestAborted).ConfigureAwait(false);
        if (isOfOperator) Log(record, isConfirmed: true);
        context.Features.Set(new Recorded(record, IsConfirmed: true));
    }

    /// <summary>
    /// Records the request of an administrator, who must be able to mend a cluster without a leader. Then only the log of this
    /// process has the record.
    /// </summary>
    public async Task RecordAsync(HttpContext context, Caller caller, ReadOnlyMemory<byte> body)
    {
        var record = RecordOf(context, caller, AuditText.OfJson(body), isWrite: false);
        var isConfirmed = await TryWriteAsync(record).ConfigureAwait(false);
        Log(record, isConfirmed);
        context.Features.Set(new Recorded(record, isConfirmed));
    }

    private Task EndAsync(HttpContext context, Recorded recorded)
    {
        // A backup that breaks off has begun with 200.
        if (context.RequestAborted.IsCancellationRequested) return Task.CompletedTask;
        var outcome = new AuditRecord
        {
            Status = context.Response.StatusCode,
            What = context.Features.Get<TransactionAnswer>() is { Succeeded: false } ? "the condition failed, so else ran" : "",
        };
        if (recorded.Request.IsWrite) return TryWriteAsync(Completing(recorded.Request, outcome));
        var writing = WriteAndLogAsync(recorded.Request, outcome);

        // Whoever mends a cluster without a leader has waited for one already.
        return recorded.IsConfirmed ? writing : Task.CompletedTask;
    }

    private Task RefuseAsync(HttpContext context)
    {
        var caller = context.Features.Get<Caller>();
        var details = context.Features.Get<SentTransaction>() is { } sent ? AuditText.OfTransaction(sent.Body).Details : "";
        var refusal = RecordOf(context, caller, details, isWrite: true);
        refusal.Status = context.Response.StatusCode;
        return (caller is null ? _ofStrangers : _ofTokens).AddAsync(refusal);
    }

    /// <summary>The query of a stranger is left out: it may be where they have put their secret.</summary>
    private AuditRecord RecordOf(HttpContext context, Caller? caller, string details, bool isWrite) => new()
    {
        Id = (ulong)Random.Shared.NextInt64(1, long.MaxValue),
        At = _time.GetUtcNow().ToUnixTimeMilliseconds(),
        Who = caller?.Name ?? (BearerToken.Of(context.Request).Length == 0 ? "(no token)" : "(unknown token)"),
        From = $"{context.Connection.RemoteIpAddress}",
        What = AuditText.Of(context.Request, details, hasQuery: caller is not null),
        IsWrite = isWrite,
    };

    /// <summary>An outcome is kept with its request, so that it is not pushed out before it.</summary>
    private AuditRecord Completing(AuditRecord request, AuditRecord outcome) =>
        new(outcome) { OutcomeOf = request.Id, IsWrite = request.IsWrite, At = _time.GetUtcNow().ToUnixTimeMilliseconds() };

    private async Task WriteAndLogAsync(AuditRecord request, AuditRecord? outcome)
    {
        var isConfirmed = await TryWriteAsync(outcome is null ? request : Completing(request, outcome)).ConfigureAwait(false);
        Log(outcome is null ? request : AuditRecords.Joined(request, outcome), isConfirmed);
    }

    private async Task<bool> TryWriteAsync(AuditRecord record)
    {
        using var late = new CancellationTokenSource(Timeout);
        try
        {
            var outcome = await _access.WriteAsync(new AccessCommand { Audit = record }, late.Token).ConfigureAwait(false);
            return outcome == WriteOutcome.Done;
        }
        catch (Exception e) when (e is OperationCanceledException || KnownProblems.Of(e) is not null)
        {
            return false;
        }
    }

    private void Log(AuditRecord record, bool isConfirmed)
    {
        var outcome = record.Status == 0 ? "" : $": {AuditRecordAnswer.Of(record).Summary()}";
        var line = $"Audit: {record.Who} from {record.From}: {record.What}{outcome}";
        var (level, text) = isConfirmed
            ? (LogLevel.Information, line)
            : (LogLevel.Warning, $"{line} (raft audit may lack this: no leader confirmed the record)");
        _log.Log(level, default, text, null, static (state, _) => state);
    }

    /// <summary>The feature of a request that has a record.</summary>
    private sealed record Recorded(AuditRecord Request, bool IsConfirmed);

    /// <summary>The feature of a transaction, whose keys are read only if it is refused.</summary>
    private sealed record SentTransaction(ReadOnlyMemory<byte> Body);
}
