using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Raft.Actors.Hosting;

/// <summary>
/// Decides whether a process should get requests, and whether the next one may be stopped. It is ready if nothing is wrong with
/// itself, the replicas with which it started have caught up, its peers have found it, and some group serves. Any other group
/// that does not serve only degrades it, because the other processes would do no better. Thread-safe.
/// </summary>
/// <param name="list">Returns the groups.</param>
/// <param name="isComplete">Returns whether the process has found all its replicas; null if it has from the start.</param>
internal sealed class ProcessReadiness(
    Func<IReadOnlyList<CheckedGroup>> list, Func<IReadOnlyList<CheckedGroup>, Task<bool>>? isComplete = null)
{
    /// <summary>A check asks other processes about so many groups without a replica here, and as many without a leader.</summary>
    public const int MaxAskedElsewhere = 64;

    /// <summary>The time to wait for a node.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    private const int MaxNamed = 10;

    private readonly Lock _looking = new();
    private Task<Verdict>? _look;

    /// <summary>
    /// The groups whose replicas have yet to serve; null for all, until the process has been ready. So a replica that it gets
    /// later, or one that falls behind under load, does not take it out of service.
    /// </summary>
    private HashSet<string>? _awaited;

    /// <summary>Returns the result of one health check. Those that run at the same time share one look at all groups.</summary>
    /// <param name="check">The name of the check's group.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async Task<HealthCheckResult> CheckAsync(string check, CancellationToken cancellationToken)
    {
        Task<Verdict> look;
        lock (_looking) look = _look = _look is { IsCompleted: false } ? _look : LookAsync();
        return (await look.WaitAsync(cancellationToken).ConfigureAwait(false)).ResultOf(check);
    }

    private async Task<Verdict> LookAsync()
    {
        var groups = list();
        GroupCondition[] all = [.. groups.Select(group => new GroupCondition(group))];
        GroupCondition[] own = [.. all.Where(one => one.Group.Self is not null)];
        await Task.WhenAll(own.Select(one => one.AskStatusAsync(Timeout))).ConfigureAwait(false);

        // A probe of Kubernetes gives up after a second by default, so silent peers must not cost a ready process that long.
        var timeout = _awaited is not null && own.Any(one => one.Serves) ? Timeout / 2 : Timeout;
        var leaderless = own.Where(one => one.KnowsNoLeader).OrderByDescending(IsAwaited).Take(MaxAskedElsewhere);
        await Task.WhenAll(leaderless.Select(one => one.AskOthersAsync(timeout))
            .Concat(all.Except(own).Select(one => one.AskStatusAsync(timeout)))).ConfigureAwait(false);

        var hasProgramGroups = groups.Any(group => group.IsOfProgram);
        var serves = all.Any(one => one.Serves && !(hasProgramGroups && one.Group.IsSystem));
        var failing = all.Where(one => one.IsFaulty || (serves ? one.IsCatchingUp && IsAwaited(one) : !one.Serves)).ToHashSet();
        if (_awaited is null) failing.UnionWith(own.Where(one => one.AwaitsPeers));
        if (_awaited is null && failing.Count == 0 && isComplete is not null && !await isComplete(groups).ConfigureAwait(false))
            return new Verdict(all, failing, IsStarting: true);
        if (_awaited is not null || failing.Count == 0)
            _awaited = [.. own.Where(one => one.IsFaulty || (IsAwaited(one) && !one.Serves)).Select(one => one.Group.Name)];
        return new Verdict(all, failing, IsStarting: false);
    }

    private bool IsAwaited(GroupCondition one) => _awaited?.Contains(one.Group.Name) != false;

    private sealed record Verdict(GroupCondition[] All, HashSet<GroupCondition> Failing, bool IsStarting)
    {
        public HealthCheckResult ResultOf(string check)
        {
            if (IsStarting) return HealthCheckResult.Unhealthy("The process is starting its replicas.");
            var troubled = All.Where(one => one.Group.Check == check && one.Trouble is not null).ToArray();
            return troubled.Any(Failing.Contains) ? HealthCheckResult.Unhealthy(Describe([.. troubled.Where(Failing.Contains)]))
                : troubled.Length > 0 ? HealthCheckResult.Degraded(Describe(troubled))
                : HealthCheckResult.Healthy(All.FirstOrDefault(one => one.Group.Name == check)?.Role);
        }

        private string? Describe(GroupCondition[] troubled) => All is [var sole]
            ? sole.Trouble
            : string.Join(' ', troubled.Take(MaxNamed).Select(one => $"Group {one.Group.Name}: {one.Trouble}"))
                + (troubled.Length > MaxNamed ? $" Further groups in trouble: {troubled.Length - MaxNamed}." : "");
    }
}
