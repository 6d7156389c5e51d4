using System.Runtime.CompilerServices;
using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;

namespace Raft.Actors.Monitoring;

/// <summary>
/// Monitors a group. It polls each node once a second, which also gives the group's activity. With Akka.Cluster, nodes push their
/// role, term and leader when these change, and their indexes about ten times a second while somebody watches. Without it, the
/// monitor polls five times a second for its readers. Thread-safe.
/// </summary>
/// <example>
/// <code>
/// await foreach (var change in group.Monitor.WatchAsync(cancellationToken))
/// {
///     if (change is NodeTransition transition) Console.WriteLine(transition.Text);
/// }
/// </code>
/// </example>
public sealed class RaftMonitor
{
    /// <summary>How long the first reader waits for a new poll, which a silent node delays.</summary>
    private static readonly TimeSpan PollTimeout = TimeSpan.FromSeconds(1);

    private readonly Lock _changes = new();
    private readonly MonitoringState _state = new();
    private readonly HashSet<MonitoringReader> _readers = [];
    private readonly TaskCompletionSource _polled = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private IActorRef _hub = ActorRefs.Nobody;
    private bool _hasEnded;

    internal RaftMonitor()
    {
    }

    /// <summary>The current readers.</summary>
    internal IReadOnlyCollection<MonitoringReader> Readers
    {
        get
        {
            lock (_changes) return [.. _readers];
        }
    }

    /// <summary>A snapshot of the group. It contains no nodes before the first poll has ended.</summary>
    public GroupView Current
    {
        get
        {
            lock (_changes) return _state.Snapshot;
        }
    }

    /// <summary>
    /// Watches the group: first a <see cref="GroupView"/>, then its changes. A reader that is too slow misses changes and gets a
    /// <see cref="GroupView"/> again. The stream completes when the ActorSystem terminates.
    /// </summary>
    /// <param name="cancellationToken">Stops watching.</param>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was canceled.</exception>
    public async IAsyncEnumerable<MonitoringEvent> WatchAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        if (Readers.Count == 0) await PollAsync(cancellationToken).ConfigureAwait(false);
        await _polled.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        var reader = new MonitoringReader(() => _state.Snapshot, _changes);
        Join(reader);
        try
        {
            await foreach (var change in reader.ReadAsync(cancellationToken).ConfigureAwait(false)) yield return change;
        }
        finally
        {
            lock (_changes) _readers.Remove(reader);
        }
    }

    /// <summary>Starts monitoring.</summary>
    /// <param name="system">The ActorSystem.</param>
    /// <param name="name">The name of the actor that listens and polls.</param>
    /// <param name="group">The group.</param>
    /// <param name="pollAll">Requests the status of all nodes.</param>
    internal static RaftMonitor Start(
        ActorSystem system, string name, GroupId group, Func<TimeSpan, Task<IReadOnlyList<NodeView>>> pollAll)
    {
        var monitor = new RaftMonitor();
        var mediator = PubSub.MediatorOf(system);
        monitor._hub = system.ActorOf(ActorProps.Create(() => new MonitoringHub(mediator, monitor, group, pollAll)), name);
        return monitor;
    }

    /// <summary>Stops monitoring. The streams of all readers complete.</summary>
    /// <param name="timeout">How long to wait for the actor's end.</param>
    internal Task StopAsync(TimeSpan timeout) => _hub.GracefulStop(timeout);

    /// <summary>Changes the state and passes the events to all readers.</summary>
    internal void Change(Func<MonitoringState, IEnumerable<MonitoringEvent>> change)
    {
        lock (_changes)
        {
            foreach (var news in change(_state))
            {
                foreach (var reader in _readers) reader.Put(news);
            }
        }
    }

    /// <summary>The first poll has ended.</summary>
    internal void OnPolled() => _polled.TrySetResult();

    /// <summary>Completes the streams of all readers.</summary>
    internal void End()
    {
        OnPolled();
        lock (_changes)
        {
            _hasEnded = true;
            foreach (var reader in _readers) reader.End();
        }
    }

    /// <summary>Nodes push little while nobody watches, so the state may be a second old.</summary>
    private async Task PollAsync(CancellationToken cancellationToken)
    {
        if (_hub.IsNobody()) return;
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _hub.Tell(new MonitoringHub.PollWanted(done));
        await done.Task.WaitAsync(PollTimeout, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private void Join(MonitoringReader reader)
    {
        lock (_changes)
        {
            if (_hasEnded) reader.End();
            _readers.Add(reader);
        }

        _hub.Tell(MonitoringHub.Watched.Instance);
    }
}
