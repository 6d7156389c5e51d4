using Medallion.Threading;
using Raft.Coordination;

namespace Raft.DistributedLock;

/// <summary>
/// A lock that is held until the handle is disposed, or collected as garbage. Disposal never throws: if the store can't be
/// reached, the lock expires. Thread-safe.
/// </summary>
public sealed class RaftDistributedLockHandle : IDistributedSynchronizationHandle
{
#pragma warning disable CA2213 // The token must stay usable after the disposal, and the source has no timer.
    private readonly CancellationTokenSource _lost = new();
#pragma warning restore CA2213
    private readonly CancellationTokenRegistration _onLost;
    private LockHandle? _held;

    internal RaftDistributedLockHandle(LockHandle held)
    {
        (_held, Key, FencingToken) = (held, held.Key, held.FencingToken);

        // The renewals keep the callback alive, so it must not refer to this handle.
        _onLost = held.Lost.UnsafeRegister(static lost => ((CancellationTokenSource)lost!).Cancel(), _lost);
    }

    /// <summary>Releases a lock that was abandoned, and tells those who still have its token.</summary>
    ~RaftDistributedLockHandle() =>
        ThreadPool.UnsafeQueueUserWorkItem(static held => _ = held?.DisposeAsync().AsTask(), _held, preferLocal: false);

    /// <inheritdoc cref="LockHandle.FencingToken"/>
    public long FencingToken { get; }

    /// <inheritdoc cref="LockHandle.Key"/>
    public string Key { get; }

    /// <summary>
    /// Cancelled when the lock is lost: before it can expire, or after somebody has revoked it. Disposal does not cancel it.
    /// Reading it costs no request.
    /// </summary>
    /// <exception cref="ObjectDisposedException">The handle is disposed.</exception>
    public CancellationToken HandleLostToken
    {
        get
        {
            // After a pause of the process, the clock shows the loss before the timer does.
            var isHeld = Volatile.Read(ref _held)?.IsHeld == true;
            ObjectDisposedException.ThrowIf(Volatile.Read(ref _held) is null, this);
            if (!isHeld) _ = _lost.CancelAsync();
            return _lost.Token;
        }
    }

    /// <summary>Releases the lock, and blocks until the store has answered or the client gives up.</summary>
    public void Dispose()
    {
        GC.SuppressFinalize(this);
        ReleaseAsync().GetAwaiter().GetResult();
    }

    /// <summary>Releases the lock.</summary>
    public ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        return new ValueTask(ReleaseAsync());
    }

    private Task ReleaseAsync()
    {
        if (Interlocked.Exchange(ref _held, null) is not { } held) return Task.CompletedTask;

        // Disposing the registration would wait for a callback of the holder, which may itself wait for this call.
        _onLost.Unregister();
        return held.DisposeAsync().AsTask();
    }
}
