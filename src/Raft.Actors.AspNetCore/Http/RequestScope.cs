using Microsoft.AspNetCore.Http;
using Raft.Actors.Clients;
using Raft.Actors.Clients.KeyValue;
using Raft.Actors.StateMachines.KeyValue.Keys;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>The keys that a request may reach: all, unless the server has made a <see cref="KeyScope"/> its feature.</summary>
internal static class RequestScope
{
    /// <summary>Returns the client of the store for one request.</summary>
    public static KeyValueClient For(this KeyValueClient store, HttpRequest request) =>
        Of(request) is { } scope ? store.LimitedTo(scope) : store;

    /// <summary>Checks a key or a prefix that a route reads without that client.</summary>
    /// <exception cref="OutOfScopeException">The request may not reach it.</exception>
    public static void Require(HttpRequest request, string text, string kind)
    {
        if (Of(request) is { } scope && !scope.Contains(text)) throw new OutOfScopeException($"The {kind} '{text}'", scope);
    }

    private static KeyScope? Of(HttpRequest request) => request.HttpContext.Features.Get<KeyScope>();
}
