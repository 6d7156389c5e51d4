using Raft.Actors.Protocol;
using Raft.Actors.Sql;
using Raft.Actors.Storage;

namespace Raft.Actors.Postgres;

/// <summary>
/// The file <c>journal-clusters</c>: the cluster that each journal had when the folder last used it. Staging and production may
/// name their journals alike, and a node must neither write to the other's nor measure its own by it. Not thread-safe.
/// </summary>
internal sealed class KnownClusters
{
    private readonly string _file;
    private Dictionary<string, ClusterId> _clusters = [];

    /// <param name="folder">The folder of the marks.</param>
    /// <exception cref="IOException">The file can't be read.</exception>
    public KnownClusters(string folder)
    {
        _file = Path.Combine(folder, "journal-clusters");
        foreach (var line in File.Exists(_file) ? File.ReadAllLines(_file) : [])
        {
            if (line.Split(' ') is [var name, { Length: > 0 } cluster]) _clusters[name] = new ClusterId(cluster);
        }
    }

    public bool IsEmpty => _clusters.Count == 0;

    /// <summary>Checks a journal that was last written from another data folder.</summary>
    /// <exception cref="UnusableJournalException">It belongs to another cluster than the one that this folder knows.</exception>
    public void RequireSame(JournalOwner journal, string database)
    {
        if (journal.Cluster is { } found && _clusters.TryGetValue(journal.Name, out var own) && found != own
            && !found.Supersedes(own) && !own.Supersedes(found))
            throw new UnusableJournalException(
                $"The journal {journal.Name} in {database} belongs to cluster {found}, and this data folder to cluster {own}. "
                + "Correct the connection string. To run that cluster here, use an empty data folder.");
    }

    /// <summary>Records the clusters of the journals that have one.</summary>
    /// <exception cref="IOException">The file can't be written.</exception>
    public void Note(IEnumerable<JournalOwner> journals)
    {
        Dictionary<string, ClusterId> next = new(_clusters);
        foreach (var journal in journals)
        {
            if (journal.Cluster is { } cluster) next[journal.Name] = cluster;
        }

        if (!next.Except(_clusters).Any()) return;
        FileSync.Replace(_file, string.Concat(next.Select(one => $"{one.Key} {one.Value}\n")));
        _clusters = next;
    }
}
