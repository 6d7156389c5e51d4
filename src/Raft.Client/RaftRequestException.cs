using System.Net;

namespace Raft.Client;

/// <summary>A node refused a request, or no node served it in time.</summary>
public sealed class RaftRequestException : Exception
{
    internal RaftRequestException(Uri node, Answer last, bool isOutcomeUnknown, string? outcome = null)
        : base((outcome
            ?? (isOutcomeUnknown ? "The write may have been applied, or may still be." : "This call changed nothing."))
            + $" {ReasonOf(node, last)}") =>
        (StatusCode, IsOutcomeUnknown, IsTransient, Reason) =
        (last.Status, isOutcomeUnknown, last.IsTransient, ReasonOf(node, last));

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

    /// <summary>The message, without the outcome.</summary>
    internal string Reason { get; }

    private static string ReasonOf(Uri node, Answer last) => $"The last attempt failed at {node.Authority}: {last.Problem}";
}
