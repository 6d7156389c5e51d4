using Akka.Actor;
using Akka.Hosting;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;

namespace Raft.Actors.Sql;

/// <summary>
/// The folder that a replica of a service holds among <see cref="ReplicaFolders"/>. The holder keeps touching the lock, and a new
/// replica takes the free folder that was held last. So after a restart of all replicas the same nodes run as before, and not
/// those that were scaled away earlier, whichever groups they were members of.
/// </summary>
internal sealed class ReplicaClaim
{
    private static readonly TimeSpan TouchInterval = TimeSpan.FromSeconds(1);

    private ReplicaClaim(NodeId node, string folder, FileStream held) => (Node, Folder, Held) = (node, folder, held);

    /// <summary>The node whose folder it is.</summary>
    public NodeId Node { get; }

    /// <summary>The full path of the folder.</summary>
    public string Folder { get; }

    /// <summary>The lock of the folder, which the journal releases.</summary>
    public FileStream Held { get; }

    /// <summary>
    /// Why the node must not plan a cluster; null if it may. A node promises one plan at a time, so with a single planner there
    /// is one cluster, however many blank replicas start and whomever they reach.
    /// </summary>
    public string? WhyNoBootstrap => Node == ReplicaFolders.First
        ? null
        : $"of the replicas that share {Path.GetDirectoryName(Folder)}, only {ReplicaFolders.First} begins one";

    /// <summary>Takes a folder.</summary>
    /// <param name="root">The shared folder.</param>
    /// <exception cref="RaftConfigurationException">It can't be used.</exception>
    public static ReplicaClaim Take(string root)
    {
        string PathOf(NodeId node) => Path.GetFullPath(Path.Combine(root, node.Value));
        DateTime LastHeld(NodeId node) => File.GetLastWriteTimeUtc(Path.Combine(PathOf(node), FolderLock.LockFile));
        ReplicaClaim? TakeFree(NodeId node) => FolderLock.Take(PathOf(node)) is { } held ? new(node, PathOf(node), held) : null;
        try
        {
            return ReplicaFolders.Claim(root, nodes => nodes.OrderByDescending(LastHeld), TakeFree, TakeFree);
        }
        catch (Exception e) when (e is UnusableJournalException or IOException or UnauthorizedAccessException)
        {
            throw new RaftConfigurationException(e.Message, e);
        }
    }

    /// <summary>Makes the groups that are added later nodes with this id.</summary>
    public AkkaConfigurationBuilder AddTo(AkkaConfigurationBuilder builder)
    {
        if (WhyNoBootstrap is { } why) builder.AddSetup(new BootstrapGuardSetup(why));
        return builder
            .AddHocon($"raft.node-id = {HoconText.Quoted(Node.Value)}", HoconAddMode.Prepend)
            .StartActors((system, _) => Start(system));
    }

    private void Start(ActorSystem system)
    {
        if (RaftConfig.NodeIdsIn(system.Settings.Config).FirstOrDefault(id => id != Node.Value) is { } other)
            throw new RaftConfigurationException(
                $"This replica has the folder of {Node}, but its node id is set to {other}. Remove that setting.");
        system.Scheduler.Advanced.ScheduleRepeatedly(TimeSpan.Zero, TouchInterval, () => _ = Task.Run(Touch));
    }

    private void Touch()
    {
        try
        {
            File.SetLastWriteTimeUtc(Held.SafeFileHandle, TimeProvider.System.GetUtcNow().UtcDateTime);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ObjectDisposedException)
        {
            // The time only orders free folders, and the journal reports a failing disk.
        }
    }
}
