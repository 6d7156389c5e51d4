using System.Collections;
using System.Diagnostics;
using Raft.Actors.Formatting;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Clients;

/// <summary>What spans and log scopes say about a call. An actor's name may be personal data, so it needs a setting.</summary>
internal static class CallLabels
{
    public const string KindTag = "raft.actor.kind";
    public const string CallSpan = "raft.actor.call";
    public const string HandleSpan = "raft.actor.handle";

    /// <summary>Gives a span its tags, and the name that exporters show. Its operation name stays, for samplers.</summary>
    public static Activity Describe(this Activity span, string verb, ActorCatalog catalog, Call call)
    {
        var method = catalog.Find(call.Kind)?.Find(call.Type, call.FullType)?.MethodName ?? call.Type;
        return span.Describe(verb, call.Kind, method, call.Type, catalog.NamesInTelemetry ? call.Name : null);
    }

    /// <summary>The same for any callee, whose name is null if it is not shown.</summary>
    public static Activity Describe(this Activity span, string verb, string kind, string method, string message, string? name)
    {
        span.DisplayName = $"{verb} {kind}.{method}";
        span.SetTag(KindTag, kind).SetTag("raft.actor.message", message);
        return name is null ? span : span.SetTag("raft.actor.name", name);
    }
}

/// <summary>The scope of a handler's log lines. It is formatted only if a provider writes it.</summary>
/// <param name="kind">The kind of the actor.</param>
/// <param name="method">The method.</param>
/// <param name="name">The actor's name; null if it is not shown.</param>
internal sealed class CallLogScope(string kind, string method, string? name) : IReadOnlyList<KeyValuePair<string, object?>>
{
    public int Count => name is null ? 2 : 3;

    public KeyValuePair<string, object?> this[int index] => index switch
    {
        0 => new("ActorKind", kind),
        1 => new("ActorMethod", method),
        2 when name is not null => new("ActorName", Readable.Printable(name)),
        _ => throw new ArgumentOutOfRangeException(nameof(index)),
    };

    public IEnumerator<KeyValuePair<string, object?>> GetEnumerator()
    {
        for (var i = 0; i < Count; i++) yield return this[i];
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    public override string ToString() => name is null ? $"{kind}.{method}" : $"{kind}.{method} of {Readable.Printable(name)}";
}
