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

    /// <summary>Where the logs begin that this process has restored from an archive.</summary>
    public ConcurrentDictionary<GroupId, RestoredStart> Restored { get; } = new();

    /// <summary>The last news of the service's archiver that names its history.</summary>
    public GetCommitPosition? News { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The <see cref="BackupStatus.Warning"/> about this process.</summary>
    public string? Warning { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public bool IsFull => Volatile.Read(ref _bytes) > maxBytes;

    /// <returns>Null if the service has no automatic backups.</returns>
    public static NodeArchiving? Of(ActorSystem system) => system.Settings.Setup.Get<NodeArchiving>().GetOrElse(null!);

    public void Add(long bytes) => Interlocked.Add(ref _bytes, bytes);
}

/// <summary>The log of a restored cluster begins after <paramref name="Start"/>, with the state of its origin.</summary>
internal sealed record RestoredStart(RestoreOrigin Origin, ClusterId Cluster, LogPoint Start);

/// <summary>The backups that a process had before it was started without their address.</summary>
/// <param name="FirstGroup">The group whose nodes report on them.</param>
/// <param name="Address">Where they went.</param>
/// <param name="Warning">What those nodes say.</param>
internal sealed record FormerBackups(GroupId FirstGroup, string Address, string Warning) : IExtension
{
    public static FormerBackups? Of(ActorSystem system) =>
        system.HasExtension<FormerBackups>() ? system.GetExtension<FormerBackups>() : null;
}
