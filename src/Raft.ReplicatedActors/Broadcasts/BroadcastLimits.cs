using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Broadcasts;

/// <summary>The sizes and times of broadcasts.</summary>
internal static class BroadcastLimits
{
    public const int MaxMessageBytes = 128 << 10;

    /// <summary>What waits for the watchers of one name or for one process, and what one command sends.</summary>
    public const int MaxBufferBytes = 4 << 20;

    /// <summary>A load takes no further item beyond this, so it fits a frame of Akka.Remote.</summary>
    public const int LoadBytes = 128 << 10;

    /// <summary>About what the objects around a message or a name take.</summary>
    public const int Overhead = 200;

    public static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(250);

    /// <summary>How often an idle session is polled.</summary>
    public static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(1);

    /// <summary>After this, no watch waits for a node any more, and a client takes another one.</summary>
    public static readonly TimeSpan Silence = TimeSpan.FromSeconds(3);

    /// <summary>After this, a node forgets a silent process with its watches and its messages.</summary>
    public static readonly TimeSpan Expiry = TimeSpan.FromSeconds(10);

    /// <summary>How long unused sessions stay open, so that the next watch or message finds them.</summary>
    public static readonly TimeSpan Linger = TimeSpan.FromMinutes(1);

    /// <summary>What may wait for all watchers of a process; and as much for other processes, and for filters.</summary>
    public static long BytesOf(HeapBudget heap) => Math.Min(64 << 20, heap.MaxValueBytes);

    public static long WeightOf(string key) => Overhead + (sizeof(char) * key.Length);

    public static long WeightOf(BroadcastMessage message) => WeightOf(message.Key) + message.Payload.Length;

    public static long WeightOf(BroadcastAsk ask) => WeightOf(ask.Key) + ask.CalculateSize();
}
