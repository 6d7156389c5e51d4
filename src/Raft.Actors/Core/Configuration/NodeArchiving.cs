using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Actor.Setup;
using Raft.Actors.Protocol;

namespace Raft.Actors.Configuration;

/// <summary>
/// Connects the nodes of a process with its archiver. They start and stop independently, so each leaves here what the other must
/// know. Thread-safe.
/// </summary>
/// <param name="address">Where the backups go, without credentials.</param>
internal sealed class NodeArchiving(string address) : Setup
{
    public string Address => address;

    /// <summary>Whether the process has a key to encrypt them.</summary>
    public bool HasKey { get; init; }

    /// <summary>The group whose leader archives, and whose nodes report on it.</summary>
    public GroupId FirstGroup { get; set; }

    public UnarchivedBudget Budget { get; init; } = new();

    public ArchiveTags Tags { get; } = new();

    /// <summary>Where the logs begin that this process has restored from an archive.</summary>
    public ConcurrentDictionary<GroupId, RestoredStart> Restored { get; } = new();

    /// <summary>The last news of the service's archiver that names its history.</summary>
    public GetCommitPosition? News { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The <see cref="BackupStatus.Warning"/> about this process.</summary>
    public string? Warning { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <returns>Null if the service has no automatic backups.</returns>
    public static NodeArchiving? Of(ActorSystem system) => system.Settings.Setup.Get<NodeArchiving>().GetOrElse(null!);
}

/// <summary>The log of a restored cluster begins after <paramref name="Start"/>, with the state of its origin.</summary>
internal sealed record RestoredStart(RestoreOrigin Origin, ClusterId Cluster, LogPoint Start);
