using System.Security.Cryptography;
using Raft.Actors.StateMachines.KeyValue.Access;

namespace Raft.Actors.AspNetCore.Access;

/// <summary>
/// The login links of a process, and the sessions that they opened. Each stands for the token that created the link, and has no
/// more rights and no longer a life than that token. Only hashes are kept, and only in memory. Thread-safe.
/// </summary>
internal sealed class Logins(TimeProvider time)
{
    /// <summary>The number of links, and of sessions, that are kept. One more replaces the oldest.</summary>
    public const int Limit = 100;

    public static readonly TimeSpan LinkLife = TimeSpan.FromMinutes(10);

    public static readonly TimeSpan SessionLife = TimeSpan.FromHours(12);

    private const int CodeDigits = 32;

    private readonly Lock _lock = new();
    private readonly OrderedDictionary<string, Grant> _links = [];
    private readonly OrderedDictionary<string, Grant> _sessions = [];
    private volatile bool _hasOpened;

    /// <summary>Creates a link to the dashboard. Its code is in the fragment, which no request, log or referrer has.</summary>
    /// <param name="dashboard">The URL of the dashboard.</param>
    /// <param name="secret">A token or a session.</param>
    public (string Url, DateTimeOffset ExpiresAt) CreateLink(string dashboard, string secret)
    {
        var code = RandomNumberGenerator.GetHexString(CodeDigits, lowercase: true);
        var token = TokenHashOf(secret);
        lock (_lock) return ($"{dashboard}#login={code}", Add(_links, code, token, LinkLife));
    }

    /// <summary>Uses up the code of a link.</summary>
    /// <returns>A new session; null if the code is wrong, used or expired.</returns>
    public (string Secret, DateTimeOffset ExpiresAt)? Open(string code)
    {
        lock (_lock)
        {
            if (!_links.Remove(KeyOf(code), out var link) || !IsValid(link)) return null;
            var secret = TokenSecret.New();
            _hasOpened = true;
            return (secret, Add(_sessions, secret, link.TokenHash, SessionLife));
        }
    }

    /// <summary>Ends a session, if the secret is one.</summary>
    public void End(string secret)
    {
        lock (_lock) _sessions.Remove(KeyOf(secret));
    }

    /// <summary>Returns the hash of the token that a session stands for, or the hash of any other secret.</summary>
    public byte[] TokenHashOf(string secret)
    {
        var hash = TokenSecret.HashOf(secret);

        // Every request with a token comes here, and most processes never have a session.
        if (!_hasOpened) return hash;
        var key = Convert.ToHexString(hash);
        lock (_lock) return _sessions.TryGetValue(key, out var session) && IsValid(session) ? session.TokenHash : hash;
    }

    private static string KeyOf(string secret) => Convert.ToHexString(TokenSecret.HashOf(secret));

    private bool IsValid(Grant grant) => time.GetUtcNow() < grant.ExpiresAt;

    private DateTimeOffset Add(OrderedDictionary<string, Grant> grants, string secret, byte[] tokenHash, TimeSpan life)
    {
        if (grants.Count == Limit) grants.RemoveAt(0);
        var grant = new Grant(tokenHash, time.GetUtcNow() + life);
        grants.Add(KeyOf(secret), grant);
        return grant.ExpiresAt;
    }

    private sealed record Grant(byte[] TokenHash, DateTimeOffset ExpiresAt);
}
