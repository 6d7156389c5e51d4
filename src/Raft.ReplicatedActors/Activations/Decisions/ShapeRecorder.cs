using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Shapes;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Activations.Decisions;

/// <summary>Writes down the shapes that a group lacks. <see cref="GroupShapes"/> records them.</summary>
internal static class ShapeRecorder
{
    /// <summary>Adds the shapes of what a handler has stored and sent. This runs on the handler's thread.</summary>
    public static void Add(ActorJob job, ActorChange change, IReadOnlyList<RecordedAction>? actions)
    {
        if (change.HasShape) Add(job, change, change.Shape);
        if (change.HasShape && job.Scheduler.Shapes.LacksProgram)
            change.Shapes.Add(new StoredShape(job.Catalog.Shapes.Kinds.Program.Stored)
            {
                Since = job.UtcNow.ToUnixTimeMilliseconds(),
            });
        for (var i = 0; i < actions?.Count; i++)
        {
            var written = (WrittenAction)actions[i];
            Add(job, change, written.Effect?.Call?.IfRefused?.ShapeId ?? 0);
            Add(job, change, written.ShapeId);
            foreach (var message in written.ToSubscribers ?? []) Add(job, change, message.Effect.Call.ShapeId);
        }
    }

    /// <summary>
    /// Records what a new leader's build says about data that it may never write. Data of earlier releases is assumed to have its
    /// shapes. And its state's shape shows later builds which members had already been removed.
    /// </summary>
    public static void Review(ActorStore store, ActorCatalog catalog, CommandSequencer sequencer)
    {
        var decision = new Decision();
        foreach (var kind in catalog.Kinds.OrderBy(kind => kind.Name, StringComparer.Ordinal))
            decision.Shapes.Add(MissingOf(kind, catalog.Shapes, store.Shapes));

        // A group that has stored nothing must still know the kinds, because a renamed one has its actors in other groups.
        if (store.Shapes.LacksProgram && (store.Shapes.History.Count > 0 || !store.Shapes.IsOnlyGroup()))
            decision.Shapes.Add(catalog.Shapes.Kinds.Program.Stored.Clone());
        if (decision.Shapes.Count == 0) return;
        foreach (var shape in decision.Shapes) shape.Since = sequencer.UtcNow().ToUnixTimeMilliseconds();
        sequencer.Append(decision);
    }

    public static string NoVersionsYet(string kind) =>
        $"{kind} has a [StateVersion], which its group can store only once all members run this release and have been reached.";

    public static void Add(ActorJob job, ActorChange change, ulong id)
    {
        if (id == 0 || job.Scheduler.Shapes.History.Find(id) is not null || change.Shapes.Any(shape => shape.Id == id)) return;
        var own = job.Catalog.Shapes.Find(id)!;
        if (job.Scheduler.Shapes.WhyUnsettled(own) is { } why) throw Outcomes.Unreadable(why).ToException();
        change.Shapes.Add(new StoredShape(own.Stored) { Since = job.UtcNow.ToUnixTimeMilliseconds(), IsAssumed = false });
    }

    private static IEnumerable<StoredShape> MissingOf(ActorKind kind, ProgramShapes program, GroupShapes group)
    {
        var (states, history) = (program.StatesOf(kind), group.History);
        IEnumerable<NamedShape> assumed = group.HasUnshaped(kind.Name) && history.AssumedFor(states.Current) is null
            ? program.CommandsOf(kind).Prepend(states.First)
            : [];
        var changed = states.Shapes.Where(own => history.Find(own.Id) is null && group.WhyUnsettled(own) is null
            && history.All.Any(other => other.Version == own.Version && other.IsNamedLike(own)));
        return assumed.Select(shape => new StoredShape(shape.Stored) { IsAssumed = true })
            .Concat(changed.Select(shape => shape.Stored.Clone()));
    }
}
