using System.Text;
using Raft.Coordination;

namespace Raft.Actors.Lease.Holding;

/// <summary>
/// A lock that is held with the process's shared lease. To the store all owners of a process are one contender, so this class
/// keeps them apart. It has at most one place at a time, and takes a new one only when the last is gone for certain. Thread-safe.
/// </summary>
/// <param name="name">The lock's name in the store.</param>
/// <param name="process">The process's lease and store.</param>
internal sealed class SharedLock(string name, ProcessLease process)
{
    /// <summary>The share of an operation's time for which it waits for another holder, who may just be handing over.</summary>
    private const double WaitFraction = 0.2;

    private readonly Turns _turns = new(1);
    private volatile Place? _place;
    private LockOwner? _lastOwner;

    /// <summary>The place that an owner of this process holds; null if none does.</summary>
    public Place? Held => _place is { IsHeld: true } place ? place : null;

    /// <summary>Whether the store may have a place that nobody holds.</summary>
    public bool HasLeftover => _place is { IsHeld: false };

    /// <returns>The place, which the owner may have held before; null if another owner holds the lock.</returns>
    /// <exception cref="OperationCanceledException">The time is up. The owner does not get the lock later.</exception>
    public async Task<Place?> AcquireAsync(LockOwner owner)
    {
        using var timeout = process.NewTimeout();
        try
        {
            return await _turns.RunAsync(() => ContendAsync(owner, timeout.Token), timeout.Token).ConfigureAwait(false);
        }
        finally
        {
            if (HasLeftover) _ = TidyAsync();
        }
    }

    /// <summary>Releases the lock if the owner holds it.</summary>
    /// <param name="owner">The owner.</param>
    /// <param name="stopped">Completes when its work has stopped. Until then nobody else gets the lock.</param>
    /// <exception cref="OperationCanceledException">The operation has timed out. The release goes on.</exception>
    public async Task<bool> ReleaseAsync(LockOwner owner, Task stopped)
    {
        using var timeout = process.NewTimeout();
        var token = timeout.Token;
        async Task<bool> InTurnAsync()
        {
            if (_place is not { } place || place.Owner != owner) return true;
            _ = place.ReleaseAsync(stopped);
            if (place.Lease.Check()) await process.RetryAsync(store => ClearAsync(store, token), token).ConfigureAwait(false);
            return true;
        }

        // A release that gave up its turn would leave the lock held.
        return await _turns.RunAsync(InTurnAsync, CancellationToken.None).WaitAsync(token).ConfigureAwait(false);
    }

    /// <summary>
    /// Stops the holder's work and then frees the lock, because the process ends. A lock whose work is unknown is left to expire.
    /// </summary>
    /// <exception cref="OperationCanceledException">The operation has timed out.</exception>
    public Task VacateAsync() => _place?.Owner is { } owner && owner.Dismiss() is { } stopped
        ? ReleaseAsync(owner, stopped)
        : HasLeftover ? TidyAsync() : Task.CompletedTask;

    /// <summary>Tries to give up a place that nobody holds. It does not throw.</summary>
    /// <param name="suspected">A lease that may have a place of which this process does not know; null for none.</param>
    public Task TidyAsync(SharedLease? suspected = null) => process.TryAsync((store, token) => _turns.RunAsync(
        () =>
        {
            if (suspected is not null && _lastOwner is { } owner) _place ??= new Place(suspected, owner);
            return HasLeftover ? ClearAsync(store, token) : Task.FromResult(true);
        },
        token));

    /// <summary>
    /// Compares the lock with the store. Renewals succeed although a key was deleted, and a request that was given up can arrive
    /// at any later time. It does not throw.
    /// </summary>
    public Task AuditAsync(SharedLease lease)
    {
        if (Held is not { } place) return TidyAsync(lease);
        return process.TryAsync(async (store, token) =>
        {
            var state = await store.ReadAsync(name, place.Lease.Id, token).ConfigureAwait(false);
            if (place.IsHeld && (state.Status != LockStatus.Held || state.FencingToken != place.Token)) Contradict(place);
        });
    }

    /// <summary>A store that has lost its data gives the ids of leases anew, so another process can have this one's.</summary>
    private static bool IsForeign(LockState state, Place place) =>
        state.Status == LockStatus.Held && Encoding.UTF8.GetString(state.Holder!.Value.Span) != place.Owner.Name;

    private async Task<Place?> ContendAsync(LockOwner owner, CancellationToken cancellationToken)
    {
        while (true)
        {
            if (owner.IsDismissed) return null;
            if (Held is { } held) return held.Owner == owner ? held : null;
            var status = await process.RetryAsync(store => EnqueueAsync(store, owner, cancellationToken), cancellationToken)
                .ConfigureAwait(false);
            if (status == LockStatus.Waiting) return null;
        }
    }

    private async Task<LockStatus> EnqueueAsync(LockStore store, LockOwner owner, CancellationToken cancellationToken)
    {
        await ClearAsync(store, cancellationToken).ConfigureAwait(false);
        var lease = await process.GetLeaseAsync(cancellationToken).ConfigureAwait(false);
        var place = _place = new Place(lease, _lastOwner = owner);
        var state = await store.EnqueueAsync(name, lease.Id, owner.Name, cancellationToken).ConfigureAwait(false);
        if (state.Status == LockStatus.Waiting)
        {
            var wait = process.Times.OperationTimeout * WaitFraction;
            state = await store.WaitAsync(name, lease.Id, wait, cancellationToken).ConfigureAwait(false);
        }

        if (state.Status == LockStatus.Absent || IsForeign(state, place)) return Contradict(place);
        place.Token = state.FencingToken;
        if (state.Status == LockStatus.Held && lease.Check()) place.Hold();
        return state.Status;
    }

    private async Task<bool> ClearAsync(LockStore store, CancellationToken cancellationToken)
    {
        if (_place is not { } place) return true;
        await place.WhenVacatedAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        if (place.Token == 0)
        {
            var state = await store.ReadAsync(name, place.Lease.Id, cancellationToken).ConfigureAwait(false);
            if (IsForeign(state, place)) Contradict(place);
            else place.Token = state.FencingToken;
        }

        if (place.Token != 0) await store.LeaveAsync(name, place.Lease.Id, place.Token, cancellationToken).ConfigureAwait(false);
        _place = null;
        return true;
    }

    /// <summary>What has happened to one lock may have happened to all, so all are given up.</summary>
    private LockStatus Contradict(Place place)
    {
        place.Lease.Lose($"The key of the lock '{name}' is gone: it was deleted or has expired, or the store was restored.");
        return LockStatus.Absent;
    }
}
