using System.ComponentModel;
using Raft.Actors.Formatting;
using Raft.Actors.StateMachines.KeyValue.Access;
using Raft.Actors.StateMachines.KeyValue.Proto;

namespace Raft.Actors.AspNetCore.Answers;

/// <summary>A token that was just created.</summary>
internal sealed record NewTokenAnswer(
    string Name,
    string Role,
    [property: Description("The secret. The cluster keeps only its hash.")] string Token,
    [property: Description(CallerAnswer.Expiry)] DateTimeOffset? ExpiresAt = null,
    [property: Description(CallerAnswer.Limits)] IReadOnlyList<string>? Prefixes = null);

/// <summary>All tokens but the root token.</summary>
internal sealed record TokensAnswer(IReadOnlyList<TokenAnswer> Tokens);

/// <summary>A token, without its secret. One that has expired stays until it is revoked.</summary>
internal sealed record TokenAnswer(
    string Name,
    string Role,
    DateTimeOffset CreatedAt,
    [property: Description(CallerAnswer.Expiry)] DateTimeOffset? ExpiresAt = null,
    [property: Description("Whether it has expired, by the clock of this server.")] bool Expired = false,
    [property: Description(CallerAnswer.Limits)] IReadOnlyList<string>? Prefixes = null);

/// <summary>Records of the audit trail, the newest first.</summary>
internal sealed record AuditAnswer(
    IReadOnlyList<AuditRecordAnswer> Records,
    [property: Description("The `before` of the next page; null if this is the last.")] long? Next = null);

/// <summary>A request, and how it has ended.</summary>
internal sealed record AuditRecordAnswer(
    [property: Description("The index of the log entry that contains the record.")] long Index,
    [property: Description("The time of the process that received the request.")] DateTimeOffset At,
    [property: Description("The name of the token, or a remark in parentheses.")] string Who,
    [property: Description("The IP address of the connection.")] string From,
    [property: Description("Method, path, and the JSON body or the keys of a transaction; never a key's value.")] string What,
    [property: Description("`done`, `refused`, `failed` or `unknown`.")] string Outcome = AuditRecords.Unknown,
    [property: Description("The status of the response; null if none was recorded.")] int? Status = null,
    [property: Description("The number of requests. Repeated refusals are added later, within an hour.")] long Count = 1)
{
    public static AuditRecordAnswer Of(AuditRecord record) => new(
        record.Index, DateTimeOffset.FromUnixTimeMilliseconds(record.At), record.Who, record.From, record.What,
        AuditRecords.OutcomeOf(record.Status), record.Status == 0 ? null : record.Status, Math.Max(record.Count, 1));

    /// <summary>Returns a text such as <c>refused (401), 3 times</c>.</summary>
    public string Summary() =>
        Outcome + (Status is null ? "" : $" ({Status})") + (Count > 1 ? $", {Readable.Grouped(Count)} times" : "");
}
