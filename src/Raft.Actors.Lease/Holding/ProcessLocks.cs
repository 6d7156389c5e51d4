namespace Raft.Actors.Lease.Holding;

/// <summary>All locks that a process has used with one lease. Thread-safe.</summary>
/// <param name="lease">The lease.</param>
internal sealed class ProcessLocks(ProcessLease lease)
{
    /// <summary>How many locks take their turn in each audit, so that its cost does not grow with the number of shards.</summary>
    public const int AuditedInTurn = 16;

    private readonly OrderedDictionary<string, SharedLock> _locks = new(StringComparer.Ordinal);
    private int _next;

    public ProcessLease Lease => lease;

    private SharedLock[] All
    {
        get
        {
            lock (_locks) return [.. _locks.Values];
        }
    }

    public SharedLock Get(string name)
    {
        lock (_locks) return _locks.TryGetValue(name, out var known) ? known : _locks[name] = new SharedLock(name, lease);
    }

    /// <summary>Keeps the lease, and audits the locks, until it is cancelled.</summary>
    public Task RunAsync(CancellationToken cancellationToken) => lease.RunAsync(AuditAsync, cancellationToken);

    /// <inheritdoc cref="SharedLock.VacateAsync"/>
    public Task VacateAsync() => Task.WhenAll(All.Select(one => one.VacateAsync()));

    /// <summary>A restored store that lacks any held lock lacks the newest, so each audit includes that one.</summary>
    private Task AuditAsync(SharedLease current)
    {
        var all = All;
        if (all.Length == 0) return Task.CompletedTask;
        var first = _next = (_next + AuditedInTurn) % all.Length;
        var inTurn = Enumerable.Range(first, AuditedInTurn).Select(i => all[i % all.Length]);
        var newest = all.MaxBy(one => one.Held?.Token ?? 0)!;
        var audited = inTurn.Append(newest).Union(all.Where(one => one.HasLeftover));
        return Task.WhenAll(audited.Select(one => one.AuditAsync(current)));
    }
}
