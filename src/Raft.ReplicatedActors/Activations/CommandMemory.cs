using Raft.ReplicatedActors.Activations.Handlers;

namespace Raft.ReplicatedActors.Activations;

/// <summary>Weighs what the commands of an actor hold, and lets the next one wait for room. Used on the turn.</summary>
/// <param name="scheduler">Has the group's memory.</param>
/// <param name="wake">Makes an actor ask again for its next job.</param>
internal sealed class CommandMemory(HandlerScheduler scheduler, Action<Activation> wake)
{
    /// <summary>The stored state, its object, the buffer for the new state, and that state.</summary>
    private const long OfHandler = 2 + (2 * GroupMemory.ObjectPerByte);

    /// <summary>The states before and after a decision that is not applied yet.</summary>
    private const long OfDecision = 2;

    private GroupMemory Memory => scheduler.Memory;

    /// <summary>Whether a job that is next may start. If not, its actor holds next to nothing and is woken later.</summary>
    public bool Admits(ActorJob job)
    {
        var activation = job.Activation;
        var bytes = WeightOf(Math.Max(job.GrowsTo, activation.Tentative?.State.Length ?? 0), activation, OfHandler);
        var isAwaited = job.Call.Chain.Count > 0 || job.Inner is not null || job.Resumed is not null;
        if (Memory.TryHold(ref activation.Bytes, bytes, isAwaited)) return true;
        if (activation.Unsettled > 0) return false;
        scheduler.End(activation.Instance);
        (activation.Tentative, activation.Instance) = (null, null);
        if (activation.AwaitsMemory) return false;
        activation.AwaitsMemory = true;
        Memory.Wait(bytes, isAwaited, () =>
        {
            activation.AwaitsMemory = false;
            wake(activation);
        });
        return false;
    }

    /// <summary>A handler has returned. Nobody knew before how much it would store.</summary>
    /// <returns>False if there is no room for that, and the command can run again when there is.</returns>
    public bool TryKeep(ActorJob job)
    {
        var activation = job.Activation;
        var bytes = WeightOf(job.After?.State.Length ?? 0, activation, OfHandler);
        if (bytes <= activation.Bytes || Memory.TryHold(ref activation.Bytes, bytes, isAwaited: true)) return true;
        if (job is { GrowsTo: 0, Transaction: null, Record: null, Timer: null, IsFollowed: false, IsImport: false }
            && !job.Handler.IsAsynchronous)
            return false;
        Memory.Hold(ref activation.Bytes, bytes);
        return true;
    }

    /// <summary>No handler of an actor runs.</summary>
    public void OnPaused(Activation activation) => Memory.Hold(
        ref activation.Bytes,
        activation is { Unsettled: 0, Holder: null } ? 0 : WeightOf(activation.Tentative?.State.Length ?? 0, activation, 1));

    private long WeightOf(int stateBytes, Activation activation, long own) =>
        Math.Min(stateBytes * own, Memory.Budget.MaxWeight) + (stateBytes * OfDecision * activation.Unsettled);
}
