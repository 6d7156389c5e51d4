using System.ComponentModel;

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
internal sealed record AuditAnswer(IReadOnlyList<AuditRecordAnswer> Records);

/// <summary>A request that was allowed to run. It may still have failed.</summary>
internal sealed record AuditRecordAnswer(
    [property: Description("The index of the log entry that contains the record.")] long Index,
    [property: Description("The time of the process that received the request.")] DateTimeOffset At,
    [property: Description("The name of the token.")] string Who,
    [property: Description("The IP address of the connection.")] string From,
    [property: Description("Method, path and JSON body; never the value of a key.")] string What);
