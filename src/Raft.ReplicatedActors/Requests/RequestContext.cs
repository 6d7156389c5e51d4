using System.Collections.Immutable;
using System.Security.Claims;
using Google.Protobuf;
using Raft.Actors.Protocol;

namespace Raft.ReplicatedActors.Requests;

/// <summary>
/// Values that travel with the calls of actors without being arguments, such as a tenant, and the user on whose behalf they are
/// made. Filters and handlers see those of their caller, and pass them on to their own calls, messages, reminders and timers.
/// Nothing travels back. A handler's context ends with it, also for work that it has left running.
/// </summary>
/// <remarks>
/// Like an <see cref="AsyncLocal{T}"/>, a change lasts until the asynchronous method that has made it ends. The context is stored
/// with durable messages and reminders, so keep secrets out of it. Any process that may call actors can claim any user.
/// </remarks>
/// <example>
/// <code>
/// RequestContext.Set("tenant", "north");
/// await actors.Get&lt;ICart&gt;("ann").Add("apples");
/// </code>
/// </example>
public static class RequestContext
{
    /// <summary>The size of all keys and values and of the user, as they are sent: 4,096 bytes.</summary>
    public const int MaxBytes = 4096;

    private static readonly AsyncLocal<RequestValues?> Flowing = new();

    /// <summary>The handler or stateless worker after whose end the calling code has got a context of its own.</summary>
    private static readonly AsyncLocal<object?> Outlived = new();

    /// <summary>The user also owns the idempotency keys that the clients of state machines send.</summary>
    static RequestContext() => KeyOwner.Current = static () => Own.Owner;

    /// <summary>All values, by their keys, which are case-sensitive.</summary>
    public static IReadOnlyDictionary<string, string> Values => Own.Values;

    /// <summary>
    /// The authenticated user; null if there is none. Only the name, the identifier, its issuer and the roles travel. In a web
    /// service with <c>UseRaft</c>, it begins as the user of the HTTP request.
    /// </summary>
    /// <exception cref="ArgumentException">The context would exceed <see cref="MaxBytes"/>.</exception>
    public static ClaimsPrincipal? User
    {
        get => Own.User;
        set => Current = Own.WithUser(value);
    }

    private static RequestValues Own => Current ?? RequestValues.Empty;

    /// <summary>A worker that a handler has started must not act for that handler's user ever after.</summary>
    private static RequestValues? Current
    {
        get => Flowing.Value is { } values && (Ended is not { } ended || Outlived.Value == ended) ? values : null;
        set
        {
            Flowing.Value = value;
            if (Ended is { } ended) Outlived.Value = ended;
        }
    }

    private static object? Ended => RunningHandler.Current is { IsEnded: true } handler ? handler
        : RunningWorker.Current is { IsEnded: true } worker ? worker
        : null;

    /// <summary>Returns a value; null if there is none.</summary>
    /// <param name="key">Its key.</param>
    public static string? Get(string key) => Own.Values.GetValueOrDefault(key);

    /// <summary>Sets or removes a value.</summary>
    /// <param name="key">Its key.</param>
    /// <param name="value">The value; null to remove it.</param>
    /// <exception cref="ArgumentException">The key is empty, or the context would exceed <see cref="MaxBytes"/>.</exception>
    public static void Set(string key, string? value)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        ImmutableSortedDictionary<string, string> values = Own.Values;
        Current = Own.WithValues(value is null ? values.Remove(key) : values.SetItem(key, value));
    }

    /// <summary>Removes all values and the user, for example before a reminder that is not on the caller's behalf.</summary>
    public static void Clear() => Flowing.Value = null;

    /// <summary>Returns the context as a message carries it; empty if it has nothing.</summary>
    /// <exception cref="ArgumentException">With a user that was found late, it is too large.</exception>
    internal static ByteString Capture() => Current?.ToBytes() ?? ByteString.Empty;

    /// <summary>Replaces the context, and returns the one before.</summary>
    internal static RequestValues? Exchange(RequestValues? values)
    {
        var former = Flowing.Value;
        if (former != values) Flowing.Value = values;
        return former;
    }

    /// <summary>The user is looked up at each call, because a web request is authenticated only after it has begun.</summary>
    internal static void FindUserWith(Func<ClaimsPrincipal?> find) => Current = Own.WithLateUser(find);
}
