using System.Globalization;
using Akka.Event;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Actors.Applying;

/// <summary>Logs what a node gets back from its journal, and how far it is if that takes long.</summary>
/// <param name="node">The node.</param>
/// <param name="log">The node's log.</param>
/// <param name="clock">Returns the current time.</param>
internal sealed class RecoveryLog(NodeId node, ILoggingAdapter log, Func<TimeSpan> clock)
{
    private const double Megabyte = 1e6;
    private const long All = 100;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private TimeSpan _loggedAt = clock();
    private TimeSpan _restoresSince;

    /// <summary>An event was read.</summary>
    /// <param name="events">The number of events so far.</param>
    public void OnReplayed(long events)
    {
        if (IsDue()) log.Info("{Node} is reading its journal: {Events} events so far", node, events);
    }

    /// <summary>The state machine begins to restore a snapshot.</summary>
    public void OnRestoreBegins() => _restoresSince = _loggedAt = clock();

    /// <summary>The state machine has restored a part of a snapshot.</summary>
    /// <param name="snapshot">The snapshot.</param>
    /// <param name="offset">The number of bytes so far.</param>
    public void OnPartRestored(StoredSnapshot snapshot, long offset)
    {
        if (IsDue()) log.Info("{Node} is restoring its state: {Percent} %", node, All * offset / snapshot.Length);
    }

    /// <summary>The state machine has restored a snapshot.</summary>
    public void OnRestored(StoredSnapshot snapshot) => log.Info(
        "{Node} restored its state up to entry {Index} from a snapshot of {Size} MB in {Seconds} s",
        node,
        snapshot.Last.Index.Value,
        (snapshot.Length / Megabyte).ToString("0.0", CultureInfo.InvariantCulture),
        (clock() - _restoresSince).TotalSeconds.ToString("0.0", CultureInfo.InvariantCulture));

    /// <summary>The node has found its state in its state store, or the first bytes of its snapshot.</summary>
    public void OnStoreOpened(LogIndex index, long restoredBytes) => log.Info(
        restoredBytes > 0
            ? "{Node} continues to restore its state up to entry {Index} into its state store"
            : "{Node} has its state up to entry {Index} in its state store",
        node,
        index.Value);

    private bool IsDue()
    {
        var now = clock();
        if (now - _loggedAt < Interval) return false;
        _loggedAt = now;
        return true;
    }
}
