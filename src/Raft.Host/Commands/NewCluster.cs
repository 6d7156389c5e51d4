using System.Security.Cryptography;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;
using Raft.Actors.Sql;
using Raft.Host.Client;
using Raft.Host.Hosting;
using Raft.Host.Rendering;
using Raft.Programs.Configuration;

namespace Raft.Host.Commands;

/// <summary>The cluster with which <c>raft recover</c> or <c>raft restore</c> replaces an old one.</summary>
/// <param name="folder">The data folder of its first voter.</param>
/// <param name="others">The nodes that get a vote when they have caught up.</param>
internal sealed class NewCluster(OfflineFolder folder, IReadOnlyList<NodeId> others)
{
    private const int ClusterIdBytes = 8;

    private readonly ClusterId _id = new(Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(ClusterIdBytes)));
    private readonly INodeJournals _journals = folder.Journals;
    private IReadOnlyList<NodeId> _setAside = [];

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
    /// <exception cref="CommandFailedException">The node does not lead.</exception>
    public async Task<NodeStatus> BeginAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await folder.RecoverAsync(new ClusterRecovery(_id, others), cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is NodeDownException or RaftClientException)
        {
            // The new cluster may be on disk already.
            throw new CommandFailedException(
                $"the node did not become leader: {e.Message} Run the command without --members to see whether it already "
                + $"belongs to cluster {_id}. Keep its data.",
                ExitCode.OutcomeUnknown);
        }
    }

    /// <summary>Writes the result, and how to start the cluster.</summary>
    /// <param name="output">Receives the text.</param>
    /// <param name="node">The result of <see cref="BeginAsync"/>.</param>
    /// <param name="former">The members of the old cluster, as far as they are known.</param>
    public void WriteDone(TextWriter output, NodeStatus node, IEnumerable<NodeId> former)
    {
        NodeId[] elsewhere = [.. others.Union(former).Except([node.NodeId, .. _setAside])];
        var statement = elsewhere.Length == 0 ? null : _journals.SetAsideStatement(elsewhere, _id);
        RecoverText.WriteDone(output, node, others, elsewhere, statement);
    }
}
