using System.CommandLine;
using Raft.Actors.Backups;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Actors.Sql;
using Raft.Host.Client;
using Raft.Host.Hosting;
using Raft.Host.Rendering;
using Raft.Programs.Configuration;

namespace Raft.Host.Commands;

/// <summary>The cluster with which <c>raft recover</c> or <c>raft restore</c> replaces an old one.</summary>
/// <param name="folder">The data folder of its first voter.</param>
/// <param name="recovery">Its id, its other members and its floor.</param>
internal sealed class NewCluster(OfflineFolder folder, ClusterRecovery recovery)
{
    private readonly ClusterId _id = recovery.Cluster;
    private readonly INodeJournals _journals = folder.Journals;
    private IReadOnlyList<NodeId> _setAside = [];

    /// <summary>Describes a new cluster, for which the id in the nodes' settings stays valid.</summary>
    /// <param name="others">The nodes that get a vote when they have caught up.</param>
    /// <param name="floor">The operator's floor.</param>
    /// <param name="variables">The variables of the node.</param>
    /// <param name="former">The groups that it continues; none for a backup, whose cluster may still run elsewhere.</param>
    /// <exception cref="CommandFailedException">The clock is wrong.</exception>
    public static ClusterRecovery Plan(NodeId[] others, HistoryFloor floor, Variables variables, NodeStatus[] former)
    {
        if (new NewHistory(DateTimeOffset.UtcNow, floor).Problem is { } problem)
            throw new CommandFailedException($"nothing was changed. {problem}");
        var names = ConfiguredId(variables) is { } configured
            ? [new ClusterId(configured)]
            : former.Select(group => group.ClusterId).Where(id => id.IsChosen());
        return new(JournalImport.NewClusterId().Inheriting(names), others) { IndexFloor = floor.Index, TermFloor = floor.Term };
    }

    /// <summary>Returns <c>RAFT_CLUSTER_ID</c>; null if it is not set.</summary>
    public static string? ConfiguredId(Variables variables) =>
        variables.Parse("RAFT_CLUSTER_ID", text => ClusterId.Parse(text).Value);

    /// <summary>Warns if the floor or the logs of these groups are ahead of the clock.</summary>
    public static void WarnIfAhead(TextWriter error, HistoryFloor floor, params NodeStatus[] groups)
    {
        var history = new NewHistory(DateTimeOffset.UtcNow, floor);
        if (history.WarningAfter(groups.Max(group => group.LastLogIndex), groups.Max(group => group.Term)) is { } warning)
            Terminal.WriteLine(error, warning, Tone.Warning);
    }

    /// <summary>Sets the journals of the old cluster aside. It comes first, so that there are never two clusters.</summary>
    /// <param name="kept">The node whose journal continues; null for none.</param>
    /// <param name="output">Receives what was done.</param>
    /// <exception cref="StartupException">A process uses one of the journals, or the database failed.</exception>
    public void SetOldJournalsAside(NodeId? kept, TextWriter output)
    {
        _setAside = ProgramJournals.Try(() => _journals.SetAside(kept, _id));
        if (_setAside.Count > 0) RecoverText.WriteSetAside(output, _setAside, _id);
    }

    /// <summary>Makes the node of the data folder the only voter.</summary>
    /// <returns>The status of the node.</returns>
    /// <exception cref="IOException">The node does not lead. The new cluster may be on disk nevertheless.</exception>
    public async Task<NodeStatus> BeginAsync(InvocationConfiguration console, CancellationToken cancellationToken)
    {
        try
        {
            var node = await new Progress(console.Error)
                .GetAsync("Saving the state as a new cluster", () => folder.RecoverAsync(recovery, cancellationToken))
                .ConfigureAwait(false);
            WarnIfAhead(console.Error, recovery.Floor, node);
            return node;
        }
        catch (Exception e) when (e is NodeDownException or RaftClientException)
        {
            throw new IOException($"the node did not become leader: {e.Message}", e);
        }
    }

    /// <summary>Writes the result, and how to start the cluster.</summary>
    /// <param name="output">Receives the text.</param>
    /// <param name="node">The result of <see cref="BeginAsync"/>.</param>
    /// <param name="former">The members of the old cluster, as far as they are known.</param>
    public void WriteDone(TextWriter output, NodeStatus node, IEnumerable<NodeId> former)
    {
        NodeId[] elsewhere = [.. recovery.Others.Union(former).Except([node.NodeId, .. _setAside])];
        var statement = elsewhere.Length == 0 ? null : _journals.SetAsideStatement(elsewhere, _id);
        RecoverText.WriteDone(output, node, recovery.Others, elsewhere, statement);
    }
}
