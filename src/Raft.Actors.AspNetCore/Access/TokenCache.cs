using System.Security.Cryptography;
using Google.Protobuf;
using Microsoft.AspNetCore.Http;
using Raft.Actors.AspNetCore.Http;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines.KeyValue.Access;
using Raft.Actors.StateMachines.KeyValue.Proto;

namespace Raft.Actors.AspNetCore.Access;

/// <summary>
/// Finds the owners of tokens, without a read of the replicated state for each request. Whatever strangers send, one read is
/// under way at a time. Thread-safe.
/// </summary>
/// <param name="access">Reads the tokens.</param>
/// <param name="readRoot">Returns the root token; null if there is none.</param>
/// <param name="time">The clock.</param>
internal sealed class TokenCache(AccessClient access, Func<string?> readRoot, TimeProvider time)
{
    /// <summary>A revoked token changes nothing with a request that arrives this much later.</summary>
    public static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(1);

    /// <summary>How long one read may take, and so how long a reader waits while there is no leader.</summary>
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(1);

    /// <summary>So many reads outlast an election.</summary>
    private const int AttemptsOfWriters = 5;

    private readonly Lock _lock = new();
    private volatile Known _known = new([], LogIndex.Zero, AskedAt: long.MinValue, IsConfirmed: false);
    private volatile RootHash _root = new(null, long.MinValue);
    private Task _reading = Task.CompletedTask;

    /// <summary>Returns the hash of a token, or of the token that a session stands for.</summary>
    public Func<string, byte[]> HashOfSecret { get; init; } = TokenSecret.HashOf;

    /// <summary>Returns the owner of a token; null if there is no such token, or it has expired.</summary>
    /// <param name="secret">The token, or a session that stands for it.</param>
    /// <param name="mayBeStale">Whether the last known tokens count while no leader confirms them.</param>
    /// <exception cref="RequestProblemException">Nobody can tell at the moment.</exception>
    public async ValueTask<Caller?> FindAsync(string secret, bool mayBeStale)
    {
        var isWellFormed = TokenSecret.IsWellFormed(secret);
        var hash = UnsafeByteOperations.UnsafeWrap(isWellFormed ? HashOfSecret(secret) : TokenSecret.HashOf(secret));
        var arrived = time.GetTimestamp();
        var age = (long)(MaxAge.TotalSeconds * time.TimestampFrequency);
        if (_root.ReadAt < arrived - age)
            _root = new RootHash(readRoot() is { } root ? TokenSecret.HashOf(root) : null, arrived);
        if (CryptographicOperations.FixedTimeEquals(_root.Hash, hash.Span)) return Caller.Root;
        if (!isWellFormed) return null;

        // Under load the next read is done before anybody has to wait for it.
        if (_known.AskedAt < arrived - (age / 2)) _ = Refresh();
        for (var attempt = 0; ; attempt++)
        {
            var known = _known;
            var caller = known.Callers.GetValueOrDefault(hash);
            if (caller?.ExpiresAt <= time.GetUtcNow()) return null;

            // Another server may have created an unknown token a moment ago.
            var isRecent = known.AskedAt >= (caller is null ? arrived : arrived - age);
            if (isRecent && (known.IsConfirmed || (mayBeStale && caller is not null))) return caller;
            if (attempt == AttemptsOfWriters) throw Unconfirmed();
            await Refresh().ConfigureAwait(false);
        }
    }

    /// <summary>Reads the tokens after a change, so that this server applies it at once.</summary>
    public async Task OnChangedAsync()
    {
        var changed = time.GetTimestamp();
        do await Refresh().ConfigureAwait(false);
        while (_known.AskedAt < changed);
    }

    private static RequestProblemException Unconfirmed() => new(
        StatusCodes.Status503ServiceUnavailable,
        "Unavailable",
        "No leader is available to confirm the token. Nothing was done. Try again; only the root token needs no leader.");

    private static ByteString HashOf(Token token) =>
        !token.LimitedHash.IsEmpty ? token.LimitedHash : token.ExpiringHash.IsEmpty ? token.Hash : token.ExpiringHash;

    private Task Refresh()
    {
        lock (_lock) return _reading.IsCompleted ? _reading = Task.Run(RefreshAsync) : _reading;
    }

    /// <summary>An older state must not bring a revoked token back.</summary>
    private async Task RefreshAsync() => _known = await ReadAsync(ReadConsistency.Linearizable).ConfigureAwait(false)
        ?? (await ReadAsync(ReadConsistency.Stale).ConfigureAwait(false) is { } stale && stale.Index >= _known.Index
            ? stale
            : _known with { AskedAt = time.GetTimestamp(), IsConfirmed = false });

    private async Task<Known?> ReadAsync(ReadConsistency consistency)
    {
        var askedAt = time.GetTimestamp();
        using var late = new CancellationTokenSource(ReadTimeout);
        try
        {
            var read = await access.QueryAsync(new AccessQuery { Tokens = true }, consistency, late.Token).ConfigureAwait(false);
            var callers = TokenList.Parser.ParseFrom(read.Answer.Span).Tokens.DistinctBy(HashOf).ToDictionary(HashOf, Caller.Of);
            return new Known(callers, read.AppliedIndex, askedAt, consistency == ReadConsistency.Linearizable);
        }
        catch (Exception e) when (e is OperationCanceledException || KnownProblems.Of(e) is not null)
        {
            return null;
        }
    }

    private sealed record Known(Dictionary<ByteString, Caller> Callers, LogIndex Index, long AskedAt, bool IsConfirmed);

    private sealed record RootHash(byte[]? Hash, long ReadAt);
}
