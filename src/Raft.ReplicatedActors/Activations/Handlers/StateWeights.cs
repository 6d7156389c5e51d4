using System.Collections.Concurrent;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Kinds;

namespace Raft.ReplicatedActors.Activations.Handlers;

/// <summary>
/// Learns for each kind how much memory the objects of a state take, from what reading one allocates. JSON does not tell: a text
/// takes twice its size, and a list of small sets thirty times. Thread-safe.
/// </summary>
/// <param name="heap">The budget of the process.</param>
internal sealed class StateWeights(HeapBudget heap)
{
    /// <summary>The fixed costs of reading would outweigh a smaller state.</summary>
    private const int MinBytes = 1 << 10;

    /// <summary>A larger state is measured only when it has to be read anyway.</summary>
    private const int MaxReadBackBytes = 1 << 20;

    /// <summary>The first reading of a type also builds its contracts.</summary>
    private const long MaxPerByte = 64;

    private readonly ConcurrentDictionary<ActorKind, (long PerByte, int Largest)> _known = new();

    /// <summary>Returns what the objects of a state take. A burst after a start comes before the first measurement.</summary>
    public long Of(ActorKind? kind, int bytes) => bytes * (
        bytes < MinBytes || !heap.Measures ? HeapBudget.ObjectPerByte
        : kind is not null && _known.TryGetValue(kind, out var known) ? known.PerByte
        : MaxPerByte / 2);

    /// <summary>Whether a state that commands have built must be read back: none of about its size was measured.</summary>
    public bool IsUnknown(ActorKind kind, int bytes) =>
        heap.Measures && bytes is >= MinBytes and <= MaxReadBackBytes && bytes > 2L * _known.GetValueOrDefault(kind).Largest;

    /// <summary>A weight rises at once, and falls by halves, because the states of a kind may differ.</summary>
    /// <param name="kind">The kind.</param>
    /// <param name="bytes">The size of a state that this thread has just read.</param>
    /// <param name="allocated">What that has allocated.</param>
    public void OnRead(ActorKind kind, int bytes, long allocated)
    {
        if (bytes < MinBytes || allocated == 0) return;
        var (former, now) = (_known.GetValueOrDefault(kind), Math.Clamp(allocated / bytes, HeapBudget.ObjectPerByte, MaxPerByte));
        var perByte = bytes > 2L * former.Largest ? now : Math.Max(now, (former.PerByte + now) / 2);
        _known[kind] = (perByte, Math.Max(bytes, former.Largest));
    }
}
