using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue.Keys;
using Raft.Actors.StateMachines.KeyValue.Proto;

namespace Raft.Actors.AspNetCore.Access;

/// <summary>What a token allows. Each role includes those before it. The replicated state has the numbers.</summary>
internal enum Role
{
    /// <summary>No token is needed.</summary>
    None = 0,

    /// <summary>Reads keys, the log without its values, the status and the metrics.</summary>
    Read = 1,

    /// <summary>Writes and deletes keys.</summary>
    Write = 2,

    /// <summary>Everything.</summary>
    Admin = 3,
}

/// <summary>Who sent a request.</summary>
/// <param name="Name">The name of the token.</param>
/// <param name="Role">Its role.</param>
/// <param name="ExpiresAt">When the token expires; null for never.</param>
internal sealed record Caller(string Name, Role Role, DateTimeOffset? ExpiresAt = null)
{
    /// <summary>The owner of the root token.</summary>
    public static Caller Root { get; } = new("root", Role.Admin);

    /// <summary>The keys to which the token is limited; null if it is not.</summary>
    public KeyScope? Scope { get; init; }

    /// <summary>An index that the log had reached when the token was created; 0 if that is unknown.</summary>
    public LogIndex CreatedAfter { get; init; }

    public static Caller Of(Token token) => new(token.Name, (Role)token.Role, ExpiryOf(token))
    {
        Scope = token.Prefixes.Count == 0 && token.LimitedHash.IsEmpty ? null : new KeyScope(token.Prefixes),
        CreatedAfter = new LogIndex(Math.Clamp(token.CreatedAfter, 0, LogIndex.Limit.Value)),
    };

    /// <summary>Any client of the group can propose a token. A time that no calendar has must not lock others out.</summary>
    private static DateTimeOffset? ExpiryOf(Token token) => token.ExpiringHash.IsEmpty && token.ExpiresAt == 0
        ? null
        : DateTimeOffset.FromUnixTimeMilliseconds(
            Math.Clamp(token.ExpiresAt, 0, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()));
}
