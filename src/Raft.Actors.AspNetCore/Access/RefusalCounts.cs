using Raft.Actors.StateMachines.KeyValue.Proto;

namespace Raft.Actors.AspNetCore.Access;

/// <summary>
/// Turns any number of refusals into a few records a minute: the first different ones at once, and at the end of the minute how
/// often each came, and how many others. Thread-safe.
/// </summary>
/// <param name="write">Appends a request to the trail, or else the outcome that is given with it.</param>
/// <param name="time">The clock.</param>
/// <param name="stopping">Ends the minute early.</param>
internal sealed class RefusalCounts(Func<AuditRecord, AuditRecord?, Task> write, TimeProvider time, CancellationToken stopping)
{
    /// <summary>The number of different refusals in a minute that get a record of their own.</summary>
    public const int MaxDifferent = 10;

    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private Minute? _minute;

    public Task AddAsync(AuditRecord refusal)
    {
        if (stopping.IsCancellationRequested) return Task.CompletedTask;
        lock (_lock)
        {
            if (_minute is null) _ = EndAsync(_minute = new Minute());
            if (!_minute.Add(refusal)) return Task.CompletedTask;
        }

        return write(refusal, null);
    }

    private async Task EndAsync(Minute minute)
    {
        await Task.Delay(Period, time, stopping)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        lock (_lock) _minute = null;
        foreach (var (first, count) in minute.Different.Values.Where(one => one.Count > 1))
            await write(first, new AuditRecord { Status = first.Status, Count = count }).ConfigureAwait(false);
        if (minute.Others is { } others) await write(others, null).ConfigureAwait(false);
    }

    private sealed class Minute
    {
        public Dictionary<(string, string, string, int), (AuditRecord First, long Count)> Different { get; } = [];

        public AuditRecord? Others { get; private set; }

        /// <summary>Counts a refusal, and returns whether it gets a record of its own.</summary>
        public bool Add(AuditRecord refusal)
        {
            var key = (refusal.Who, refusal.From, refusal.What, refusal.Status);
            if (Different.TryGetValue(key, out var known))
            {
                Different[key] = (known.First, known.Count + 1);
                return false;
            }

            if (Different.Count < MaxDifferent) return Different.TryAdd(key, (refusal, 1));
            Others ??= new AuditRecord(refusal) { What = "other requests" };
            if (Others.Who != refusal.Who) Others.Who = "(several)";
            if (Others.From != refusal.From) Others.From = "(several)";
            Others.Count++;
            return false;
        }
    }
}
