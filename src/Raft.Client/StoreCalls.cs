using System.Text;
using System.Text.Json.Serialization.Metadata;

namespace Raft.Client;

/// <summary>Sends the requests of leases, transactions and locks, and reads their JSON. Thread-safe.</summary>
internal sealed class StoreCalls(ConnectionSettings settings, Failover nodes, TimeProvider time)
{
    private volatile Failure? _lastFailure;

    private Action<Uri, Answer> Note =>
        field ??= (node, answer) => _lastFailure = answer is { Problem: not null, IsTransient: true } ? new(node, answer) : null;

    /// <summary>Returns a key, a name or a prefix that UTF-8 can carry.</summary>
    /// <exception cref="ArgumentException">It has half a surrogate pair, which would be replaced.</exception>
    public static string Unicode(string text, string parameter)
    {
        ArgumentNullException.ThrowIfNull(text, parameter);
        return Ascii.IsValid(text) || Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text)) == text
            ? text
            : throw new ArgumentException($"The {parameter} is not valid Unicode.", parameter);
    }

    /// <summary>Escapes such a text for a URL.</summary>
    public static string Escape(string text, string parameter) => Uri.EscapeDataString(Unicode(text, parameter));

    /// <summary>Escapes a key or a name for a path, in which a URL would resolve dots.</summary>
    /// <exception cref="ArgumentException">The request would miss it.</exception>
    public static string Segment(string text, string parameter)
    {
        ArgumentException.ThrowIfNullOrEmpty(text, parameter);
        return text is "." or ".."
            ? throw new ArgumentException($"A URL can't carry the {parameter} {text}, so use another one.", parameter)
            : Escape(text, parameter);
    }

    /// <returns>Null for the problem that is the call's <see cref="StoreCall.Negative"/> answer.</returns>
    /// <exception cref="RaftRequestException">A node refused the request, or the time is over.</exception>
    public async Task<T?> SendAsync<T>(StoreCall call, JsonTypeInfo<T> type, CancellationToken cancellationToken)
        where T : class => (T?)(await AskAsync(call, type, cancellationToken).ConfigureAwait(false)).Json;

    /// <summary>Sends a call that has no negative answer.</summary>
    /// <returns>The JSON, and the log index that it reflects if the response names one.</returns>
    /// <exception cref="RaftRequestException">A node refused the request, or the time is over.</exception>
    public async Task<(T Json, long Index)> RequireAsync<T>(
        StoreCall call, JsonTypeInfo<T> type, CancellationToken cancellationToken)
        where T : class
    {
        var answer = await AskAsync(call, type, cancellationToken).ConfigureAwait(false);
        return ((T)answer.Json!, answer.Index);
    }

    /// <summary>Returns the exception of a call that was given up. A cancellation alone would not say what was wrong.</summary>
    public RaftRequestException Unavailable(string message)
    {
        var (node, answer) = _lastFailure ?? new(nodes.Current, new Answer(null, "The node did not answer in time."));
        return new RaftRequestException(node, answer, isOutcomeUnknown: false, message);
    }

    private Task<Answer> AskAsync(StoreCall call, JsonTypeInfo type, CancellationToken cancellationToken)
    {
        StoreAttempts NewAttempts() => new(settings, time, call, type) { OnOutcome = Note };
        return call.IsUrgent
            ? nodes.HedgeAsync(NewAttempts, cancellationToken)
            : nodes.SendAsync(NewAttempts(), cancellationToken);
    }

    private sealed record Failure(Uri Node, Answer Answer);
}
