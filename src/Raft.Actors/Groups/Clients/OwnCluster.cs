using Raft.Actors.Protocol;

namespace Raft.Actors.Clients;

/// <summary>
/// The cluster that receives a process's requests. A process learns it once and keeps it, so that an address that leads to
/// another cluster, later or by mistake, never gets requests. Thread-safe.
/// </summary>
/// <param name="configured"><c>raft.cluster-id</c>; null if it is not set.</param>
internal sealed class OwnCluster(ClusterId? configured = null)
{
    private volatile string? _id = configured?.Value;

    /// <summary>The cluster; null until it is certain.</summary>
    public ClusterId? Id => _id is { } id ? new ClusterId(id) : null;

    /// <summary>Whether no cluster is known yet, or only the name or a predecessor of this one.</summary>
    public bool MayLearn(ClusterId cluster) => Id is not { } id || (id != cluster && id.Covers(cluster));

    /// <summary>A leader and enough other nodes reported the cluster. A cluster that is known already stays.</summary>
    public void Learn(ClusterId cluster)
    {
        var known = _id;
        if (MayLearn(cluster)) Interlocked.CompareExchange(ref _id, cluster.Value, known);
    }

    /// <summary>
    /// The catalogue names a recovered cluster. It replaces only a predecessor that nodes have reported, because after a
    /// restore the catalogue is outdated for a moment.
    /// </summary>
    public void Supersede(ClusterId cluster)
    {
        if (Id is { } id && id != configured && cluster.Supersedes(id)) Learn(cluster);
    }

    /// <summary>
    /// The process's own node reported its cluster, which it knows from its disk. The process does not follow a node whose
    /// database went back and which has repeated its recovery.
    /// </summary>
    public void LearnFromOwnNode(ClusterId cluster)
    {
        if (Id is not { } id || !(id.IsRivalOf(cluster) || id.Supersedes(cluster))) _id = cluster.Value;
    }
}
