using Raft.ReplicatedActors.Collections;

namespace Raft.ReplicatedActors.Activations.Handlers;

/// <summary>
/// Tells whether a state has changed since some moment. It compares the object with itself, because another reading of its bytes
/// may differ, for example in a new member with a random initial value. Used on the handler's thread.
/// </summary>
/// <param name="Assignments">How often the state had been assigned.</param>
/// <param name="Hash">The hash of its stored members; null if only assignments count, or if it can't be written.</param>
internal readonly record struct StateWatch(int Assignments, ulong? Hash)
{
    public static StateWatch Begin(HandlerJob job, ReplicatedActor actor) => new(actor.Assignments, HashOf(job, actor));

    public static StateWatch OfAssignments(ReplicatedActor actor) => new(actor.Assignments, Hash: null);

    /// <summary>Whether the state is known to be the same.</summary>
    public bool IsUnchanged(HandlerJob job, ReplicatedActor actor) => Hash is not null && Begin(job, actor) == this;

    /// <summary>
    /// Whether it is known to differ. A converter that encrypts writes other bytes each time, and those prove nothing.
    /// </summary>
    public bool IsChanged(HandlerJob job, ReplicatedActor actor) => actor.Assignments != Assignments
        || (Hash is not null && HashOf(job, actor) is var now && now != Hash && now == HashOf(job, actor));

    private static ulong? HashOf(HandlerJob job, ReplicatedActor actor)
    {
        var codec = (IStateCodec)job.Catalog.Codec;
        if (!job.Catalog.Shapes.StatesOf(job.Kind).HasRows) return actor.HashState(codec);
        using var rows = RowScopes.Enter(job.Rows);
        return job.Rows.Watch(() => actor.HashState(codec));
    }
}
