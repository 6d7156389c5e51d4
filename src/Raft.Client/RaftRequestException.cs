using System.Net;

namespace Raft.Client;

/// <summary>A node refused a request, or no node served it in time.</summary>
public sealed class RaftRequestException : Exception
{
    internal RaftRequestException(Uri node, Answer last, bool isOutcomeUnknown)
        : base((isOutcomeUnknown ? "The write may have been applied, or may still be." : "This call changed nothing.")
            + $" The last attempt failed at {node.Authority}: {last.Problem}") =>
        (StatusCode, IsOutcomeUnknown, IsTransient) = (last.Status, isOutcomeUnknown, last.IsTransient);

    /// <summary>
    /// The status of the last attempt; null if it got no response, and 501 if the server has no leases, transactions and locks.
    /// </summary>
    public HttpStatusCode? StatusCode { get; }

    /// <summary>
    /// Whether the write may have been applied, or may still be. Repeat such a write only with the same idempotency key.
    /// The value covers this call alone: a refused repetition says nothing about an earlier call with the same key.
    /// </summary>
    public bool IsOutcomeUnknown { get; }

    /// <summary>Whether another attempt may succeed.</summary>
    internal bool IsTransient { get; }
}
