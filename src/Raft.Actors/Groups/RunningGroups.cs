using System.Collections.Concurrent;
using Akka;
using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;

namespace Raft.Actors.Groups;

/// <summary>
/// The groups that run in an ActorSystem, for what happens when it ends: leaders end their work and transfer their
/// leadership in the first phases of a shutdown, while the nodes still reach each other, and typed state machines take a snapshot
/// in the last one. Akka.NET keeps each action for its end for good, so all groups share these. They also share one
/// <see cref="ChangeSource"/>.
/// </summary>
internal sealed class RunningGroups : IExtension
{
    private const string WorkPhase = "raft-leader-work";
    private const string LastPhase = CoordinatedShutdown.PhaseBeforeActorSystemTerminate;

    /// <summary>The share of that phase's timeout that the snapshots may use, so that the phase does not time out.</summary>
    private const double Usable = 0.9;

    private readonly ConcurrentDictionary<GroupId, RaftGroup> _groups = new();
    private readonly Dictionary<GroupId, (LeaderJobs Jobs, bool IsUsed)> _jobs = [];
    private readonly Lock _lock = new();
    private readonly Lazy<CoordinatedShutdown> _shutdown;

    private RunningGroups(ExtendedActorSystem system)
    {
        _shutdown = new Lazy<CoordinatedShutdown>(() =>
        {
            var shutdown = CoordinatedShutdown.Get(system);
            shutdown.AddTask(WorkPhase, WorkPhase, EndWorkAndHandlersAsync);
            shutdown.AddTask(CoordinatedShutdown.PhaseBeforeServiceUnbind, "raft-transfer-leadership", TransferAllAsync);
            shutdown.AddTask(LastPhase, "raft-snapshots", () => SnapshotAllAsync(shutdown.Timeout(LastPhase) * Usable));
            return shutdown;
        });
        system.ActorOf(ActorProps.Create(() => new ChangeSource(group => _groups.GetValueOrDefault(group))), ChangeSource.Name);
        system.RegisterOnTermination(() =>
        {
            foreach (var group in _groups.Values) group.Release();
        });
    }

    /// <summary>Cancelled when the host of the ActorSystem begins to stop.</summary>
    public CancellationToken HostStopping { get; set; }

    /// <summary>For how long a leader lets its handlers end before a transfer, by the settings of this process.</summary>
    public TimeSpan HandlerTime { get; set; }

    /// <summary>What a shutdown waits for when all work has ended, while the leaders still lead.</summary>
    public Func<Task> AfterWork { get; set; } = () => Task.CompletedTask;

    /// <summary>The groups of an ActorSystem.</summary>
    public static RunningGroups Of(ActorSystem system) => system.GetOrAdd(own => new RunningGroups(own));

    /// <summary>Adds a group that has started.</summary>
    public void Add(RaftGroup group)
    {
        _groups[group.Settings.Group] = group;
        _ = _shutdown.Value;
    }

    /// <summary>Removes a group that is about to stop.</summary>
    public void Remove(GroupId group)
    {
        _groups.TryRemove(group, out _);
        lock (_lock)
        {
            if (!_jobs.GetValueOrDefault(group).IsUsed) _jobs.Remove(group);
        }
    }

    /// <summary>Returns the work of a group's leader.</summary>
    /// <param name="group">The group.</param>
    /// <param name="isUsed">Whether the caller has such work, which outlasts a replica that moves away and back.</param>
    public LeaderJobs JobsOf(GroupId group, bool isUsed = true)
    {
        lock (_lock)
        {
            var known = _jobs.GetValueOrDefault(group);
            return (_jobs[group] = (known.Jobs ?? new LeaderJobs(), known.IsUsed || isUsed)).Jobs;
        }
    }

    /// <summary>The alarms of work whose replica has moved away, which therefore no node reports.</summary>
    public IReadOnlyList<string> AlarmsWithoutNode()
    {
        lock (_lock)
            return [.. _jobs.ExceptBy(_groups.Keys, one => one.Key).Select(one => one.Value.Jobs.Alarm).OfType<string>()];
    }

    /// <summary>A host stops its services one by one, so the first one's work ends that of all, within one time limit.</summary>
    /// <param name="work">Work for the leader.</param>
    /// <param name="stop">Ends it.</param>
    public async Task EndTogetherAsync(Task work, CancellationToken stop)
    {
        using var together = stop.Register(() => _ = HostStopping.IsCancellationRequested ? EndWorkAsync() : null);
        await work.ConfigureAwait(false);
    }

    private Task EndWorkAsync() => Task.WhenAll(_groups.Values.Select(group => group.EndWorkAsync()));

    private async Task<Done> EndWorkAndHandlersAsync()
    {
        await EndWorkAsync().ConfigureAwait(false);
        await Task.WhenAll(_groups.Values.Select(group => group.DrainHandlersAsync())).ConfigureAwait(false);
        await AfterWork().ConfigureAwait(false);
        return Done.Instance;
    }

    private async Task<Done> TransferAllAsync()
    {
        var leaving = _groups.Values.Where(group => group.Settings.IsTransferAtShutdownOn);
        await Task.WhenAll(leaving.Select(group => group.TransferOnShutdownAsync())).ConfigureAwait(false);
        return Done.Instance;
    }

    private async Task<Done> SnapshotAllAsync(TimeSpan timeout)
    {
        await Task.WhenAll(_groups.Values.Select(group => group.SnapshotOnShutdownAsync(timeout))).ConfigureAwait(false);
        return Done.Instance;
    }
}
