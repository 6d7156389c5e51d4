using Akka.Hosting;
using Raft.Actors.Backups;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;

namespace Raft.Actors.Sql;

/// <summary>The folder of a service's journal while its service is stopped, without the service's code.</summary>
internal sealed class ServiceFolder : IAsyncDisposable
{
    /// <summary>The folder inside it in which a restore writes.</summary>
    public const string UnfinishedRestore = "restore.unfinished";

    private readonly string _path;
    private readonly RaftOfflineNode _node;
    private readonly IReadOnlyList<JournalOwner> _journals;

    private ServiceFolder(string path, NodeId id, RaftOfflineNode node, IReadOnlyList<JournalOwner> journals) =>
        (_path, Node, _node, _journals) = (path, id, node, journals);

    /// <summary>The node whose folder it is.</summary>
    public NodeId Node { get; }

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
    public static async Task<ServiceFolder> OpenAsync(string folder, IServiceJournals store, CancellationToken cancellationToken)
    {
        // Reading needs no name, and the journal must be checked for losses before anything else opens its file.
        var path = Path.GetFullPath(folder);
        var node = await RaftOfflineNode.OpenAsync("raft", "unknown", akka => store.AddTo(akka, path), cancellationToken)
            .ConfigureAwait(false);
        try
        {
            var journals = store.OwnersIn(path);
            NodeId[] nodes = [.. journals.Select(journal => journal.Node).OfType<NodeId>().Distinct()];
            return nodes is [var id] ? new ServiceFolder(path, id, node, journals) : throw new RaftConfigurationException(
                nodes.Length == 0
                    ? $"The journal of {path} has the Raft groups of no node. If it is in a database, check the connection."
                    : $"{path} has the Raft groups of {string.Join(" and ", nodes)}, not of one.");
        }
        catch (Exception e)
        {
            await node.DisposeAsync().ConfigureAwait(false);
            if (e is UnusableJournalException) throw new RaftConfigurationException(e.Message, e);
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

    /// <summary>Returns what names the journals of these groups.</summary>
    public IReadOnlyList<GroupJournal> JournalsOf(IEnumerable<NodeStatus> groups) =>
        [.. _journals.Select(owner => owner.Journal).OfType<GroupJournal>().IntersectBy(
            groups.Select(group => group.GroupId), journal => journal.Group)];

    /// <summary>Returns a recovery, decided now, with which the node continues groups as the only voter.</summary>
    /// <param name="groups">The groups.</param>
    /// <param name="wanted">The new cluster.</param>
    /// <exception cref="RaftConfigurationException">There are too many other nodes.</exception>
    public ClusterRecovery PlanRecovery(IEnumerable<NodeStatus> groups, ClusterRecovery wanted)
    {
        var recovery = wanted with
        {
            Node = Node,
            Former = [.. groups.Select(group => group.ClusterId).Distinct()],
            DecidedAt = DateTimeOffset.FromUnixTimeSeconds(TimeProvider.System.GetUtcNow().ToUnixTimeSeconds()),
        };
        return recovery.WhyUnsafe() is { } why ? throw new RaftConfigurationException(why) : recovery;
    }

    /// <inheritdoc cref="RecoveryCoverage.WhyIncompleteAsync"/>
    public Task<string?> WhyIncompleteAsync(ClusterRecovery recovery) =>
        _node.WhyIncompleteAsync(Node, [.. _journals.Select(owner => owner.Journal).OfType<GroupJournal>()], recovery);

    /// <summary>Makes the node carry out a recovery when the service starts.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public void Request(ClusterRecovery recovery) => RecoveryFile.Write(_path, recovery);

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
}

/// <summary>What a folder has of a group.</summary>
/// <param name="Name">The group's id.</param>
/// <param name="Status">Its cluster and the end of its log; null if its journal is of no use.</param>
/// <param name="Problem">Why it is, as a clause; otherwise null.</param>
internal sealed record StoredGroup(string Name, NodeStatus? Status, string? Problem);
