using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Shapes;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Activations.Handlers;

/// <summary>
/// Reads and writes the state of a job's actor, with the rows of its collections. Used on the handler's thread.
/// </summary>
internal static class JobStates
{
    /// <inheritdoc cref="StateVersions.Load" path="/exception"/>
    public static void LoadState(this HandlerJob job, ReplicatedActor actor, ActorRecord stored)
    {
        // Changes that were made to the former state must not reach the rows.
        job.DiscardRows();
        using var rows = stored.Rows is null ? default(RowScopes.Entered?) : RowScopes.Enter(job.Rows);
        job.Catalog.Shapes.StatesOf(job.Kind).Load(actor, stored.State, stored.Shape, job.Scheduler.Shapes.History);
    }

    /// <summary>While a member runs an earlier release, stored collections are written as ordinary ones.</summary>
    public static (ReadOnlyMemory<byte> State, NamedShape Shape) SaveState(this HandlerJob job, ReplicatedActor actor)
    {
        var states = job.Catalog.Shapes.StatesOf(job.Kind);
        if (!states.HasRows) return states.Save(actor);
        using var rows = RowScopes.Enter(job.Rows, isStoring: job is ActorJob { Sequencer.KeepsRows: true });
        return states.Save(actor);
    }
}
