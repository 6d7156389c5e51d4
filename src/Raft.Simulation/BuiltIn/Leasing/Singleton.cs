using Raft.Actors.Lease.Holding;
using Raft.Simulation.Clusters;

namespace Raft.Simulation.Leasing;

/// <summary>An actor that runs under a lease. It can only be stopped between two messages.</summary>
internal sealed class Singleton
{
    /// <summary>The time for one message: less than half of the margin, as the lease demands.</summary>
    private static readonly TimeSpan Message = TimeSpan.FromMilliseconds(150);

    private readonly HostProcess _process;
    private readonly TimeProvider _time;
    private readonly List<TaskCompletionSource> _watchers = [];
    private long _begun;
    private bool _wasSuspended;
    private bool _isStopping;
    private bool _hasStopped;

    public Singleton(Place place, HostProcess process, TimeProvider time)
    {
        (Place, _process, _time) = (place, process, time);
        _ = RunAsync();
    }

    public Place Place { get; }

    /// <summary>Whether it runs, and its process has been neither killed nor suspended since its start.</summary>
    public bool RunsUndisturbed => !_hasStopped && !_process.IsDead && !_wasSuspended && !IsLate;

    private bool IsLate => _time.GetElapsedTime(_begun) > Message * 1.5;

    public Task StopAsync()
    {
        _isStopping = true;
        return WatchAsync();
    }

    /// <summary>Each watcher has its own task, because a second one that awaits a task continues in the thread pool.</summary>
    public Task WatchAsync()
    {
        if (_hasStopped) return Task.CompletedTask;
        _watchers.Add(new TaskCompletionSource());
        return _watchers[^1].Task;
    }

    private async Task RunAsync()
    {
        while (!_isStopping)
        {
            _begun = _time.GetTimestamp();
            await _process.Tasks.PauseAsync(Message).ConfigureAwait(false);
            _wasSuspended |= IsLate;
        }

        _hasStopped = true;
        foreach (var watcher in _watchers) watcher.SetResult();
    }
}
