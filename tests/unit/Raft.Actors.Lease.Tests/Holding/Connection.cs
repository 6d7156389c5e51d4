using Raft.Coordination;

namespace Raft.Actors.Lease.Tests.Holding;

internal enum Request
{
    Grant,
    KeepAlive,
    Revoke,
    Enqueue,
    Read,
    Wait,
    Delete,
}

/// <summary>What becomes of a request.</summary>
/// <param name="Arrival">When it reaches the store; null for never.</param>
/// <param name="End">When the caller hears of it: the answer if it has arrived by then, and a failure otherwise.</param>
internal readonly record struct Fate(TimeSpan? Arrival, TimeSpan End)
{
    public static readonly Fate Prompt = new(World.Step, 2 * World.Step);
    public static readonly Fate Lost = new(Arrival: null, TimeSpan.FromSeconds(5));
    public static readonly Fate Refused = new(Arrival: null, World.Step);

    /// <summary>The caller gives up at once, and the request arrives all the same.</summary>
    public static Fate Late(double seconds) => new(TimeSpan.FromSeconds(seconds), World.Step);
}

/// <summary>One process's way to the store, in virtual time.</summary>
internal sealed class Connection(ModelStore store, TimeProvider time) : ICoordinationStore
{
    private readonly int _thread = Environment.CurrentManagedThreadId;
    private readonly List<ITimer> _timers = [];
    private int _underWay;

    public Func<Request, Fate> Fates { get; set; } = _ => Fate.Prompt;

    public List<Request> Sent { get; } = [];

    public int MostUnderWay { get; private set; }

    public bool HasLeftThread { get; private set; }

    /// <summary>Gives the next request of a kind a fate.</summary>
    public void Next(Request kind, Fate fate)
    {
        var usual = Fates;
        Fates = request =>
        {
            if (request == kind) Fates = usual;
            return request == kind ? fate : usual(request);
        };
    }

    public Task<long> GrantLeaseAsync(TimeSpan timeToLive, CancellationToken cancellationToken = default) =>
        SendAsync(Request.Grant, () => store.Grant(timeToLive), cancellationToken);

    public Task<TimeSpan?> KeepAliveAsync(long lease, CancellationToken cancellationToken = default) =>
        SendAsync(Request.KeepAlive, () => store.KeepAlive(lease), cancellationToken);

    public Task<bool> RevokeLeaseAsync(long lease, CancellationToken cancellationToken = default) =>
        SendAsync(Request.Revoke, () => store.Revoke(lease), cancellationToken);

    public Task<LockState> EnqueueAsync(
        string name, long lease, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default) =>
        SendAsync(Request.Enqueue, () => store.Enqueue(name, lease, value), cancellationToken);

    /// <summary>It answers when the time is up, which is the latest that the store does.</summary>
    public Task<LockState> WaitForLockAsync(
        string name, long lease, TimeSpan wait, CancellationToken cancellationToken = default) =>
        SendAsync(wait > TimeSpan.Zero ? Request.Wait : Request.Read, () => store.StateOf(name, lease), cancellationToken, wait);

    public Task DeleteAsync(string key, long revision, CancellationToken cancellationToken) =>
        SendAsync(Request.Delete, () => store.Delete(key, revision), cancellationToken);

    public Task<bool> ProclaimAsync(
        string name, long lease, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    public Task<LockContender?> WaitForHolderAsync(
        string name, long revision, TimeSpan wait, CancellationToken cancellationToken = default) =>
        throw new NotSupportedException();

    public bool IsTransient(Exception failure) => failure is IOException;

    private async Task<T> SendAsync<T>(Request kind, Func<T> apply, CancellationToken cancellationToken, TimeSpan wait = default)
    {
        HasLeftThread |= Environment.CurrentManagedThreadId != _thread;
        Sent.Add(kind);
        var (fate, answer, hasArrived, result) = (Fates(kind), new TaskCompletionSource<T>(), false, default(T));
        if (fate.Arrival is { } arrival) After(arrival + wait, () => (hasArrived, result) = (true, apply()));
        After(fate.End + wait, () =>
        {
            if (hasArrived) answer.SetResult(result!);
            else answer.SetException(new IOException("Cut."));
        });
        MostUnderWay = Math.Max(MostUnderWay, ++_underWay);
        try
        {
            return await answer.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            _underWay--;
        }
    }

    /// <summary>A fake timer that nothing refers to is collected, and never fires.</summary>
    private void After(TimeSpan delay, Action action) =>
        _timers.Add(time.CreateTimer(_ => action(), null, delay, Timeout.InfiniteTimeSpan));
}
