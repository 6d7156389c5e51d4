namespace Raft.Actors.Clients;

/// <summary>
/// A request of an <see cref="IRaftClient"/> failed. The type says whether the command was applied. Calls of a group fail with a
/// <c>RaftGroupException</c> instead.
/// </summary>
public abstract class RaftClientException : Exception
{
    private protected RaftClientException(string message)
        : base(message)
    {
    }

    /// <inheritdoc cref="Protocol.RequestRefused.Code"/>
    internal string? Code { get; init; }

    /// <summary>Whether a request that has changed nothing has failed because its client was stopped.</summary>
    internal bool IsClientStopped { get; init; }
}

/// <summary>
/// No node accepted the command, so it was not and will not be applied; or no node answered the query. Retry is safe.
/// </summary>
/// <param name="message">The reason.</param>
public sealed class RaftUnavailableException(string message) : RaftClientException(message);

/// <summary>A limit was reached, and the command was not applied. Retry after a pause.</summary>
/// <param name="message">The limit.</param>
public sealed class OverloadedException(string message) : RaftClientException(message);

/// <summary>
/// The state exceeds <c>raft.max-state-bytes</c>, the store has <c>raft.max-leases</c>, or the disks are full, and the command
/// was not applied. Queries and deletions still work. Retry when there is space.
/// </summary>
/// <param name="message">What has run out, and what to do.</param>
public sealed class NoSpaceException(string message) : RaftClientException(message);

/// <summary>The request can't succeed as it is, and the command was not applied. A retry does not help.</summary>
/// <param name="message">What to change.</param>
public sealed class RequestRefusedException(string message) : RaftClientException(message)
{
    /// <inheritdoc cref="Protocol.RequestRefused.Redirect"/>
    internal byte[]? Redirect { get; init; }
}

/// <summary>A write names a lease that has ended or never existed, and was not applied.</summary>
/// <param name="lease">The lease.</param>
public sealed class LeaseNotFoundException(long lease)
    : RaftClientException($"Lease {lease} has ended or never existed; nothing was changed. Grant a new one.")
{
    /// <summary>The lease.</summary>
    public long Lease => lease;
}

/// <summary>
/// The command may or may not have been applied, or may be applied later: the client sent it as often as its time allowed, and no
/// answer came. The group applies it at most once; but a caller that sends it again sends a new command. Read the state first,
/// use an idempotent command such as compare-and-set, or give the command an <see cref="Protocol.IdempotencyKey"/> from the
/// start.
/// </summary>
/// <param name="message">What happened.</param>
public sealed class OutcomeUnknownException(string message) : RaftClientException(message)
{
    /// <inheritdoc cref="Protocol.OutcomeUnknown.IsFinal"/>
    internal bool IsFinal { get; init; }
}
