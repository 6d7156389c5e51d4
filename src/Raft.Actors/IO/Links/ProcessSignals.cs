using System.Collections.Concurrent;
using Akka.Actor;
using Raft.Actors.Protocol;

namespace Raft.Actors.Links;

/// <summary>
/// What the nodes of a process know of the other processes, and thus of the leaders of hibernating groups there. Thread-safe.
/// </summary>
/// <param name="epoch">The first epoch of this process, see <see cref="ProcessSignal"/>.</param>
internal sealed class ProcessSignals(long epoch)
{
    private readonly ConcurrentDictionary<NodeId, Heard> _heard = new();
    private long _epoch = epoch;

    /// <summary>The current epoch of this process.</summary>
    public long Epoch => Volatile.Read(ref _epoch);

    /// <summary>The <see cref="SignalMonitor"/>, which wakes the nodes that hibernate; nobody if there is none.</summary>
    public IActorRef Monitor { get; set; } = ActorRefs.Nobody;

    /// <summary>
    /// A node of this process that led or hibernated has stopped, so the signals no longer stand for its messages. Nodes that
    /// hibernate with it wake up.
    /// </summary>
    public void BeginEpoch() => Interlocked.Increment(ref _epoch);

    /// <summary>Records a signal.</summary>
    public void OnSignal(ProcessSignal signal, TimeSpan now) => _heard[signal.From] = new Heard(signal.Epoch, now);

    /// <summary>When the newest signal of a node's process arrived; null if there is none of this epoch.</summary>
    public TimeSpan? HeardAt(NodeId node, long epoch) =>
        _heard.TryGetValue(node, out var heard) && heard.Epoch == epoch ? heard.At : null;

    /// <summary>When the newest signal of a node's process arrived; null if there is none.</summary>
    public TimeSpan? HeardAt(NodeId node) => _heard.TryGetValue(node, out var heard) ? heard.At : null;

    /// <summary>Whether a signal of a node's process arrived within the last <paramref name="timeout"/>.</summary>
    public bool Hears(NodeId node, TimeSpan timeout, TimeSpan now) =>
        _heard.TryGetValue(node, out var heard) && now - heard.At < timeout;

    private readonly record struct Heard(long Epoch, TimeSpan At);
}
