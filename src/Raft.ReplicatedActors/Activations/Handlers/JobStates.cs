using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Shapes;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Activations.Handlers;

/// <summary>
/// Reads and writes the state of a job's actor, with the rows of its collections. Used on the handler's thread.
/// </summary>
internal static class JobStates
{
    /// <summary>The number of elements up to which a state is stored whole for the sake of an earlier version.</summary>
    private const int MaxElementsBack = 100_000;

    /// <inheritdoc cref="StateVersions.Load" path="/exception"/>
    public static void LoadState(this HandlerJob job, ReplicatedActor actor, ActorRecord stored)
    {
        // Changes that were made to the former state must not reach the rows.
        job.DiscardRows();
        using var rows = stored.Rows is null ? default(RowScopes.Entered?) : RowScopes.Enter(job.Rows);
        var before = job.Host.Heap.Allocated;
        job.Catalog.Shapes.StatesOf(job.Kind).Load(actor, stored.State, stored.Shape, job.Scheduler.Shapes.History);
        job.Scheduler.Memory.Weights.OnRead(job.Kind, stored.State.Length, job.Host.Heap.Allocated - before);
    }

    /// <summary>Returns what the objects of a state take that a handler has had or left.</summary>
    public static long Weigh(this HandlerJob job, ReadOnlyMemory<byte> written)
    {
        var weights = job.Scheduler.Memory.Weights;
        if (weights.IsUnknown(job.Kind, written.Length)) Measure(job, written);
        return weights.Of(job.Kind, Math.Max(written.Length, job.Before?.State.Length ?? 0));
    }

    /// <summary>
    /// Whether a handler has changed the state. Another build may have written the stored bytes, so they are compared as this
    /// one writes them, which may load the state anew.
    /// </summary>
    public static bool HasChangedState(this HandlerJob job, ReplicatedActor actor, ActorRecord stored)
    {
        var now = job.SaveState(actor).State;
        if (now.Span.SequenceEqual(stored.State.Span)) return false;
        job.LoadState(actor, stored);
        return !now.Span.SequenceEqual(job.SaveState(actor).State.Span);
    }

    /// <summary>While a member runs an earlier release, stored collections are written as ordinary ones.</summary>
    public static (ReadOnlyMemory<byte> State, NamedShape Shape) SaveState(this HandlerJob job, ReplicatedActor actor)
    {
        var states = job.Catalog.Shapes.StatesOf(job.Kind);
        if (!states.HasRows) return states.Save(actor);
        var isStoring = job is ActorJob { Sequencer.KeepsRows: true } or { IsQuery: true, Before.Rows: not null };
        using var rows = RowScopes.Enter(job.Rows, isStoring);
        var state = actor.Save(job.Catalog.Codec);
        if (states.Migrations is not [.., { HasWayBack: true }]) return (state, states.Current);

        // A way back that only passes the collections on keeps their rows. Any other one needs the whole state.
        var earliest = job.Rows.WithoutChanges(() => states.Earliest(state), out var changesRows);
        if (!changesRows || CollectionHandle.In(state.Span, _ => true).Sum(one => (long)one.Handle.Count) > MaxElementsBack)
            return earliest;
        using var inline = RowScopes.Enter(job.Rows);
        var whole = states.Earliest(actor.Save(job.Catalog.Codec));
        return whole.Shape.Version < earliest.Shape.Version && whole.State.Length <= job.Catalog.MaxStateBytes ? whole : earliest;
    }

    /// <summary>Only the second reading counts, because the first may build the contracts.</summary>
    private static void Measure(HandlerJob job, ReadOnlyMemory<byte> state)
    {
        var (states, heap, before) = (job.Catalog.Shapes.StatesOf(job.Kind), job.Host.Heap, 0L);
        using var rows = RowScopes.EnterNone();
        for (var i = 0; i < 2; i++)
        {
            before = heap.Allocated;
            UserCode.Succeeds(() => states.Read(state, states.Current.Id, ShapeHistory.Empty));
        }

        job.Scheduler.Memory.Weights.OnRead(job.Kind, state.Length, heap.Allocated - before);
    }
}
