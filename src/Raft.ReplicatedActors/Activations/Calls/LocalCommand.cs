using Raft.Actors.Clients;
using Raft.Actors.Deciding;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Activations.Handlers;

namespace Raft.ReplicatedActors.Activations.Calls;

/// <summary>
/// A handler's command to an actor of its own group, which the leader takes without a client. Its entry follows that of its step
/// in one log, so it can't take effect without the step. If it gets no decision, it is sent the usual way.
/// </summary>
/// <param name="bytes">The command.</param>
/// <param name="trace">The span of the call.</param>
/// <param name="leader">The leader.</param>
/// <param name="runner">Continues the handler.</param>
internal sealed class LocalCommand(byte[] bytes, TraceParent? trace, IDecidingLeader leader, IHandlerRunner runner)
    : TaskCompletionSource<ReadOnlyMemory<byte>>, IPendingCommand
{
    public const string NotTaken = "The leader has not decided the command of its own handler.";

    public ReadOnlyMemory<byte> Command => bytes;

    public ReadOnlyMemory<byte> Metadata => default;

    public string? Identity => null;

    public bool HasKey => false;

    public bool IsRepeated => false;

    public TraceParent? Trace => trace;

    public void Append(ReadOnlyMemory<byte> decision) => leader.Append(decision);

    public void Pass() => End(answer: null);

    public void Overload() => End(answer: null);

    public void Refuse(string why, byte[]? redirect = null) => End(answer: null);

    public void GiveUp(string why) => End(answer: null);

    /// <summary>Returns its answer. The token ends only the wait.</summary>
    public async Task<ReadOnlyMemory<byte>> WaitAsync(CancellationToken stop)
    {
        using var cancelled = stop.Register(() => Complete(() => TrySetCanceled(stop)));
        return await Task.ConfigureAwait(false);
    }

    /// <param name="answer">That of its applied decision; null if it has none.</param>
    public void End(ReadOnlyMemory<byte>? answer) => Complete(
        () => answer is { } result ? TrySetResult(result) : TrySetException(new RequestRefusedException(NotTaken)));

    /// <summary>Under a synchronization context, the client's part would continue in the thread pool.</summary>
    private void Complete(Func<bool> set) => runner.Resume(() =>
    {
        var outer = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        set();
        SynchronizationContext.SetSynchronizationContext(outer);
    });
}
