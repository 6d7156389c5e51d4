using System.Runtime.InteropServices;
using System.Text.Json;
using Raft.Actors.Formatting;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Shapes;

namespace Raft.ReplicatedActors.Activations.Decisions;

/// <summary>
/// Writes down the state that a command leaves, with its rows and its index entries. Used on the handler's thread.
/// </summary>
internal static class NewState
{
    /// <summary>From this size on, reading and writing the state takes longer than all else that a command does.</summary>
    public const int LargeBytes = 256 << 10;

    public static Handled Of(ActorJob job, ReplicatedActor actor, ActorContext? context, ReadOnlyMemory<byte> result)
    {
        var isNew = job.HasNewState(actor) && !(actor.HasUsedState && (job.Handler.Method.IsSetter || IsDrawn(job, actor)));
        var (state, shape) = actor.Unreadable is null ? job.SaveState(actor) : (default, Versions(job).Current);
        var change = Changes.Of(job, state, shape, context, isNew);
        if (actor.Unreadable is { } why && !change.IsDeleted) throw why;
        return Complete(job, new Handled(Outcomes.Done(result), change, state), actor.CurrentState);
    }

    /// <summary>
    /// Takes a state that an operator imports. The importing process has checked it, and written it in its own shape.
    /// </summary>
    public static Handled Imported(ActorJob job)
    {
        static byte[] Result(ImportOutcome outcome) => [(byte)outcome];

        if (job.Kind.IsWorkflow)
            throw new ActorRefusedException($"{job.Kind.Name} is a workflow, which can't be imported: restore a backup instead.");
        var (import, shape) = (ImportedState.Parser.ParseFrom(job.Call.Message), Versions(job).Current);
        var state = import.Transfer.IsEmpty ? import.State.ToByteArray() : job.Scheduler.Transfers.Take(import.Transfer);
        if (job.Before is not null && !import.Replaces) return new Handled(Outcomes.Done(Result(ImportOutcome.Exists)));
        if (state is null) return new Handled(Outcomes.Done(Result(ImportOutcome.TransferLost)));
        if (import.Shape != shape.Id)
            throw new ActorRefusedException($"The leader of {job.Key} runs another build: import when the deploy is over.");

        var (holder, stored) = (Versions(job).Hold(state, shape.Id, ShapeHistory.Empty), Result(ImportOutcome.Stored));
        return holder.CurrentState is null
            ? Complete(job, new Handled(Outcomes.Done(stored), Changes.Of(job, state, shape, context: null), state), state: null)
            : Of(job, holder, context: null, stored);
    }

    private static StateVersions Versions(ActorJob job) => job.Catalog.Shapes.StatesOf(job.Kind);

    /// <summary>Whether the handler may have passed on an initial value, such as a random id, that only this state has.</summary>
    private static bool IsDrawn(ActorJob job, ReplicatedActor actor)
    {
        using var rows = Versions(job).HasRows ? RowScopes.EnterNone() : default(RowScopes.Entered?);
        return actor.DiffersFromNewState((IStateCodec)job.Catalog.Codec);
    }

    private static Handled Complete(ActorJob job, Handled handled, object? state)
    {
        var change = handled.Change!;
        if (change.IsDeleted || !change.ReplacesState() || !job.Sequencer.KeepsRows) return handled;
        if (handled.State.Length >= LargeBytes && job.Kind.IsFirstLargeState()) Warn(job, handled.State);
        job.Catalog.Shapes.IndexesOf(job.Kind).AddEntries(state, change.IndexEntries);
        if (!job.MayHaveRows || job.Rows.ChangesFor(handled.State) is not { } rows) return handled;
        change.Rows = rows;
        foreach (var shape in rows.Rows.Select(row => row.Shape).Distinct()) ShapeRecorder.Add(job, change, shape);
        return handled with { Rows = job.Rows.After(rows) };
    }

    private static void Warn(ActorJob job, ReadOnlyMemory<byte> state)
    {
        if (Versions(job).Current.Shape is not { Types: not null } shape) return;
        using var json = JsonDocument.Parse(state, new JsonDocumentOptions { MaxDepth = int.MaxValue });
        var (path, value, type) = ("State", json.RootElement, (TypeInShape?)TypeInShape.RootOf(shape));
        while (type?.Type?.Members is not null && value.ValueKind == JsonValueKind.Object && value.GetPropertyCount() > 0)
        {
            var largest = value.EnumerateObject().MaxBy(member => JsonMarshal.GetRawUtf8Value(member.Value).Length);
            (path, value, type) = ($"{path}.{largest.Name}", largest.Value, type.Value.Member(largest.Name));
        }

        ActorLog.LargeState(job.Host.Log, job.Key, Readable.Bytes(state.Length), path);
    }
}
