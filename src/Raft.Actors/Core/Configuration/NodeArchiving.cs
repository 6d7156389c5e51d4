using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Actor.Setup;
using Raft.Actors.Protocol;

namespace Raft.Actors.Configuration;


/// <summary>What the nodes of a process with automatic backups share. Thread-safe.</summary>
/// <param name="address">Where the backups go, without credentials.</param>
/// <param name="maxBytes">The memory for committed entries that the archive lacks.</param>
internal sealed class NodeArchiving(string address, long maxBytes = 64 << 20) : Setup
{
    private long _bytes;

    public string Address => address;

    /// <summary>The group whose leader archives, and whose nodes report on it.</summary>
    public GroupId FirstGroup { get; set; }

    /// <summary>Tells <see cref="CommitPosition.AwaitsFormat"/> for each group of actors, on any thread.</summary>
    public ConcurrentDictionary<GroupId, Func<bool>> AwaitsFormat { get; } = new();

    public ArchiveTags Tags { get; } = new();

    public bool IsFull => Volatile.Read(ref _bytes) > maxBytes;

    /// <returns>Null if the service has no automatic backups.</returns>
    public static NodeArchiving? Of(ActorSystem system) => system.Settings.Setup.Get<NodeArchiving>().GetOrElse(null!);

    public void Add(long bytes) => Interlocked.Add(ref _bytes, bytes);
}
