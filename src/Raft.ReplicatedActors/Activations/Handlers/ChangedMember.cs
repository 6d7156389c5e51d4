using System.Text.Json;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Activations.Handlers;

/// <summary>Finds the member that a query has changed. A watch has only a hash, so it reads the state anew.</summary>
internal static class ChangedMember
{
    /// <summary>Returns a path such as <c>State.Customer.Name</c>; null if no member is known to differ.</summary>
    public static string? Of(HandlerJob job, ReplicatedActor actor) => UserCode.OrDefault(() =>
    {
        var type = ((StateCodec)job.Catalog.Codec).GraphOf(actor.StateType)?.Root;
        return type is not null && PathIn(type, Write(job, actor), WriteFormer(job), WriteFormer(job)) is { } path
            ? $"State{path}"
            : null;
    });

    private static JsonElement Write(HandlerJob job, ReplicatedActor actor)
    {
        byte[] written = [];
        using var rows = RowScopes.Enter(job.Rows);
        job.Rows.Watch(() =>
        {
            written = actor.WriteFields((IStateCodec)job.Catalog.Codec);
            return null;
        });
        return JsonElement.Parse(written, new JsonDocumentOptions { MaxDepth = int.MaxValue });
    }

    private static JsonElement WriteFormer(HandlerJob job)
    {
        var blank = job.Kind.Factory.Create(job.Host.Services);
        try
        {
            if (job.Before is { } before) job.LoadState(blank.Actor, before);
            return Write(job, blank.Actor);
        }
        finally
        {
            job.Scheduler.End(blank);
        }
    }

    /// <summary>A member in which two readings of the former state differ, such as a new id, says nothing.</summary>
    private static string? PathIn(StoredType? declared, JsonElement now, JsonElement was, JsonElement again) => (
        from member in declared?.Of(now).Properties ?? []
        let name = member.Property.Name
        let values = new[] { now, was, again }
            .Select(one => one.ValueKind == JsonValueKind.Object && one.TryGetProperty(name, out var value) ? value : default)
            .ToArray()
        where values[0].ToString() != values[1].ToString() || values[0].ValueKind != values[1].ValueKind
        let inner = values[0].ValueKind == JsonValueKind.Object && values[1].ValueKind == JsonValueKind.Object
            ? PathIn(member.Type, values[0], values[1], values[2])
            : null
        where inner is not null || values[1].ToString() == values[2].ToString()
        select $".{member.Name}{inner}").FirstOrDefault();
}
