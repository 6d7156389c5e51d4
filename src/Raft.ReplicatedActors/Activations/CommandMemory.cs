using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Activations;

/// <summary>Weighs what the commands of an actor hold, and lets the next one wait for room. Used on the turn.</summary>
/// <param name="scheduler">Has the group's memory.</param>
/// <param name="wake">Makes an actor ask again for its next job.</param>
internal sealed class CommandMemory(HandlerScheduler scheduler, Action<Activation> wake)
{
    /// <summary>The stored state, its object, the buffer for the new state, and that state.</summary>
    private const long OfHandler = 2 + (2 * HeapBudget.ObjectPerByte);

    /// <summary>The states before and after a decision that is not applied yet.</summary>
    private const long OfDecision = 2;

    /// <summary>The limit of pending commands bounds the changes up to this size.</summary>
    private const int SmallBytes = 16 << 10;

    private GroupMemory Memory => scheduler.Memory;

    /// <summary>Whether a job that is next may start. If not, its actor holds next to nothing and is woken later.</summary>
    public bool Admits(ActorJob job)
    {
        var activation = job.Activation;
        var bytes = WeightOf(Math.Max(job.GrowsTo, SizeOf(job, activation.Tentative)), activation, OfHandler);
        var isAwaited = job.Call.Chain.Count > 0 || job.Inner is not null || job.Resumed is not null;
        if (Memory.TryHold(ref activation.Bytes, bytes, isAwaited)) return true;
        if (activation.Unsettled > 0) return false;
        var cause = CauseOf(job);
        if (cause.Chain.Count > 0 && Memory.TryHold(ref activation.Bytes, bytes, isAwaited: true)) return true;
        if (Memory.MayOverdraw(cause))
        {
            Memory.Hold(ref activation.Bytes, bytes);
            Memory.OnOverdrawn(job);
            return true;
        }

        scheduler.End(activation.Instance);
        (activation.Tentative, activation.Instance) = (null, null);
        if (activation.AwaitsMemory) return false;
        activation.AwaitsMemory = true;
        Memory.Wait(bytes, () => CauseOf(job), isAwaited, () =>
        {
            activation.AwaitsMemory = false;
            wake(activation);
        });
        return false;
    }

    /// <summary>A handler has returned. Nobody knew before how much it would store.</summary>
    /// <returns>0 if it is kept; otherwise its size, and the command runs again when there is room for that.</returns>
    public int Keep(ActorJob job)
    {
        var (activation, sent) = (job.Activation, SentBy(job));
        var size = Math.Max(SizeOf(job, job.After), sent);
        var bytes = WeightOf(size, activation, OfHandler);
        if (bytes > activation.Bytes && !Memory.TryHold(ref activation.Bytes, bytes, isAwaited: job.Call.Chain.Count > 0))
        {
            if (job is { GrowsTo: 0, Transaction: null, Record: null or { IsWorthKeeping: false, Head: null }, Timer: null }
                && job is { IsFollowed: false, IsImport: false, Handler: { IsAsynchronous: false } or { MayWorkOutside: false } })
                return size;
            Memory.Hold(ref activation.Bytes, bytes);
        }

        activation.SentBytes += sent;
        return 0;
    }

    /// <summary>No handler of an actor runs.</summary>
    public void OnPaused(Activation activation)
    {
        var isSettled = activation is { Unsettled: 0, Holder: null };
        if (isSettled) activation.SentBytes = 0;
        Memory.Hold(ref activation.Bytes, isSettled ? 0 : WeightOf(activation.Tentative?.State.Length ?? 0, activation, 1));
    }

    /// <summary>Returns what a job that has returned stores or sends; 0 if that is little. Any thread may ask.</summary>
    public static int LargeSizeOf(ActorJob job) =>
        Math.Max(job.After?.State.Length is int bytes and > SmallBytes ? bytes : 0, SentBy(job));

    /// <summary>Returns the calls of an actor's queues that handlers await, as calls with the chains of those handlers.</summary>
    private static IEnumerable<Call> AwaitedAt(Activation activation)
    {
        foreach (var queued in activation.Waiting.Concat(activation.Joining ?? []))
        {
            if (queued.Call.Chain.Count > 0) yield return queued.Call;
            else if (queued.Sequencer.Activations.Find(queued.Call.Sender)?.Running is { } sender
                && sender.AwaitedReceivers.Contains(activation.Key))
                yield return new Call { Chain = { sender.Call.Chain, sender.Key } };
        }
    }

    /// <summary>Whoever awaits a call awaits the jobs before it. Returns the most urgent such call, or the job's own.</summary>
    private Call CauseOf(ActorJob next) =>
        AwaitedAt(next.Activation).FirstOrDefault(Memory.MayOverdraw) ?? AwaitedAt(next.Activation).FirstOrDefault(next.Call);

    private static int SentBy(ActorJob job) =>
        job.Change is { Steps.Count: > 0 } change && change.CalculateSize() is > SmallBytes and var bytes ? bytes : 0;

    /// <summary>A state of many small objects counts as a longer one.</summary>
    private int SizeOf(ActorJob job, ActorRecord? actor) => int.CreateSaturating(
        Memory.Weights.Of(job.HasHandler ? job.Kind : null, actor?.State.Length ?? 0) / HeapBudget.ObjectPerByte);

    private long WeightOf(int stateBytes, Activation activation, long own) =>
        Math.Min((stateBytes * own) + (activation.SentBytes * OfHandler), Memory.Budget.MaxWeight)
        + (stateBytes * OfDecision * activation.Unsettled);
}
