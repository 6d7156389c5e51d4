using Akka.Hosting;
using Microsoft.Data.Sqlite;
using Raft.Actors.Backups;
using Raft.Actors.Configuration;
using Raft.Actors.Events;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization;
using Raft.Actors.Signing;

namespace Raft.Actors.Sqlite;

/// <summary>The folder of <c>WithSqliteJournal</c> while its service is stopped, without the service's code.</summary>
internal sealed class ServiceFolder : IAsyncDisposable
{
    /// <summary>The folder inside it in which a restore writes.</summary>
    public const string UnfinishedRestore = "restore.unfinished";

    /// <summary>The newest event of each journal that names its group and node. The journal's name is ambiguous.</summary>
    private static readonly string Owners = $"""
        SELECT names.persistence_id, event.manifest, event.message
        FROM (SELECT persistence_id, MAX(CASE WHEN manifest IN ('E1', 'E5', 'E9') THEN ordering END) AS newest
              FROM journal WHERE identifier = {RaftSerializer.Id} AND deleted = 0 GROUP BY persistence_id) AS names
        LEFT JOIN journal AS event ON event.ordering = names.newest
        ORDER BY names.persistence_id
        """;

    private readonly string _path;
    private readonly RaftOfflineNode _node;
    private readonly IReadOnlyList<Owner> _journals;

    private ServiceFolder(string path, NodeId id, RaftOfflineNode node, IReadOnlyList<Owner> journals) =>
        (_path, Node, _node, _journals) = (path, id, node, journals);

    /// <summary>The node whose folder it is.</summary>
    public NodeId Node { get; }

    /// <summary>Returns whether a folder has a journal.</summary>
    public static bool Exists(string path) => File.Exists(Path.Combine(path, SqliteJournals.FileName));

    /// <summary>Gives the groups of a service what the commands of <c>raft</c> have left in its folder.</summary>
    /// <exception cref="RaftConfigurationException">A restore was cut off, or the recovery can't be read.</exception>
    public static void AddTo(AkkaConfigurationBuilder builder, string path)
    {
        if (Directory.Exists(Path.Combine(path, UnfinishedRestore)))
            throw new RaftConfigurationException($"A restore into {path} was cut off. Empty the folder, and restore again.");
        if (RecoveryFile.Read(path) is { } recovery) builder.AddSetup(new RecoverySetup(recovery));
    }

    /// <summary>Opens and locks the folder.</summary>
    /// <exception cref="RaftConfigurationException">It is in use or damaged, or has not the groups of one node.</exception>
    public static async Task<ServiceFolder> OpenAsync(string folder, CancellationToken cancellationToken)
    {
        // Reading needs no name, and the journal must be checked for losses before anything else opens its file.
        var path = Path.GetFullPath(folder);
        var node = await RaftOfflineNode.OpenAsync("raft", "unknown", akka => akka.WithSqliteJournal(path), cancellationToken)
            .ConfigureAwait(false);
        try
        {
            var journals = ReadOwners(path);
            NodeId[] nodes = [.. journals.Select(journal => journal.Node).OfType<NodeId>().Distinct()];
            return nodes is [var id] ? new ServiceFolder(path, id, node, journals) : throw new RaftConfigurationException(
                $"{path} has the Raft groups of {(nodes.Length == 0 ? "no node" : string.Join(" and ", nodes))}, not of one.");
        }
        catch
        {
            await node.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Reads the journals of all groups, and changes nothing.</summary>
    /// <param name="verifier">Keys with which to compare the journals with their signatures; null for none.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public async Task<IReadOnlyList<StoredGroup>> ReadAsync(INodeKeys? verifier, CancellationToken cancellationToken)
    {
        var groups = new List<StoredGroup>();
        foreach (var (name, journal, _) in _journals)
        {
            groups.Add(journal is null
                ? new StoredGroup(name, Status: null, "no whole event says whose journal it is")
                : await ReadAsync(journal, verifier, cancellationToken).ConfigureAwait(false));
        }

        return groups;
    }

    /// <summary>Makes the node continue its groups as the only voter of a new cluster when the service starts.</summary>
    /// <param name="groups">The groups.</param>
    /// <param name="others">The nodes that get a vote when they have caught up.</param>
    /// <returns>The id of the new cluster.</returns>
    /// <exception cref="RaftConfigurationException">There are too many other nodes.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
    public ClusterId RequestRecovery(IEnumerable<NodeStatus> groups, IReadOnlyList<NodeId> others)
    {
        var recovery = new ClusterRecovery(JournalImport.NewNumbers().NextClusterId(), others)
        {
            Node = Node,
            Former = [.. groups.Select(group => group.ClusterId).Distinct()],
        };
        if (recovery.WhyUnsafe() is { } why) throw new RaftConfigurationException(why);
        RecoveryFile.Write(_path, recovery);
        return recovery.Cluster;
    }

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    private async Task<StoredGroup> ReadAsync(GroupJournal journal, INodeKeys? verifier, CancellationToken cancellationToken)
    {
        try
        {
            var status = await _node.ReadAsync(Node, journal, verifier, cancellationToken).ConfigureAwait(false);
            return new StoredGroup(journal.Group.Value, status, Problem: null);
        }
        catch (NodeDownException e)
        {
            return new StoredGroup(journal.Group.Value, Status: null, e.Down.Reason.TrimEnd('.'));
        }
    }

    private static List<Owner> ReadOwners(string path)
    {
        var file = new JournalFile(Path.Combine(path, SqliteJournals.FileName));
        try
        {
            using var connection = file.OpenForReading();
            using var command = new SqliteCommand(Owners, connection);
            using var rows = command.ExecuteReader();
            var owners = new List<Owner>();
            while (rows.Read()) owners.Add(OwnerOf(rows.GetString(0), rows.IsDBNull(1) ? null : EventOf(rows)));
            return owners;
        }
        catch (SqliteException e)
        {
            throw new RaftConfigurationException($"{file.Path} can't be read: {e.Message}", e);
        }
    }

    private static object? EventOf(SqliteDataReader row)
    {
        var (manifest, bytes) = (row.GetString(1), row.GetFieldValue<byte[]>(2));
        return RaftSerializer.FindDamage(bytes, manifest) is null ? RaftCodec.Decode(bytes.AsSpan(sizeof(uint)), manifest) : null;
    }

    private static Owner OwnerOf(string name, object? e)
    {
        ClusterId? cluster = name.Split('/') is [var first, _, _] ? new ClusterId(first) : null;
        return (e is SnapshotSaved saved ? saved.Formed : e) switch
        {
            ClusterFormed formed => new Owner(name, new GroupJournal(formed.Group, cluster), formed.Node),
            JournalBegun begun => new Owner(name, new GroupJournal(begun.Group, cluster), begun.Self.Node),
            _ => new Owner(name, Journal: null, Node: null),
        };
    }

    private sealed record Owner(string Name, GroupJournal? Journal, NodeId? Node);
}

/// <summary>What a folder has of a group.</summary>
/// <param name="Name">The group's id.</param>
/// <param name="Status">Its cluster and the end of its log; null if its journal is of no use.</param>
/// <param name="Problem">Why it is, as a clause; otherwise null.</param>
internal sealed record StoredGroup(string Name, NodeStatus? Status, string? Problem);
