using Raft.Actors.StateMachines.KeyValue.Proto;

namespace Raft.Actors.AspNetCore.Access;

/// <summary>
/// Turns any number of refusals into a few records for each period: the first different ones at once, and at its end how often
/// each came, and how many others. Periods grow while refusals go on, or those would soon push out all writes. Thread-safe.
/// </summary>
/// <param name="write">Appends a request to the trail, or else the outcome that is given with it.</param>
/// <param name="time">The clock.</param>
/// <param name="stopping">Ends the period early.</param>
internal sealed class RefusalCounts(Func<AuditRecord, AuditRecord?, Task> write, TimeProvider time, CancellationToken stopping)
{
    /// <summary>The number of different refusals in a period that get a record of their own.</summary>
    public const int MaxDifferent = 10;

    private static readonly TimeSpan Shortest = TimeSpan.FromMinutes(1), Longest = TimeSpan.FromHours(1);

    private readonly Lock _lock = new();
    private Period? _period;
    private (TimeSpan Length, long EndedAt)? _last;

    public Task AddAsync(AuditRecord refusal)
    {
        if (stopping.IsCancellationRequested) return Task.CompletedTask;
        lock (_lock)
        {
            if (_period is null) _ = EndAsync(_period = new Period());
            if (!_period.Add(refusal)) return Task.CompletedTask;
        }

        return write(refusal, null);
    }

    private async Task EndAsync(Period period)
    {
        var length = _last is var (before, ended) && time.GetElapsedTime(ended) < Longest ? before * 2 : Shortest;
        if (length > Longest) length = Longest;
        await Task.Delay(length, time, stopping)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        lock (_lock) (_period, _last) = (null, (length, time.GetTimestamp()));
        foreach (var (first, count) in period.Different.Values.Where(one => one.Count > 1))
            await write(first, new AuditRecord { Status = first.Status, Count = count }).ConfigureAwait(false);
        if (period.Others is { } others) await write(others, null).ConfigureAwait(false);
    }

    private sealed class Period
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
