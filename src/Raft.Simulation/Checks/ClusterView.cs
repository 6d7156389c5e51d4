using Raft.Actors.Configuration;
using Raft.Actors.Protocol;

namespace Raft.Simulation.Checks;

/// <summary>The cluster, as checks observe it.</summary>
/// <param name="nodes">All nodes, in the order of their names.</param>
/// <param name="settings">The settings that the nodes share.</param>
internal sealed class ClusterView(IReadOnlyList<NodeView> nodes, RaftSettings settings)
{
    /// <summary>All nodes.</summary>
    public IReadOnlyList<NodeView> Nodes { get; } = nodes;

    /// <summary>The settings that the nodes share; their names and preferences differ.</summary>
    public RaftSettings Settings { get; } = settings;

    /// <summary>The shortest election timeout of any node: some runs give the nodes different ones.</summary>
    public TimeSpan ShortestElectionTimeout { get; } =
        nodes.Min(n => n.ElectionTimeoutMin) ?? settings.ElectionTimeoutMin;

    /// <summary>The number of voters with which the cluster is formed.</summary>
    public int VoterCount { get; set; } = settings.BootstrapExpect > 0 ? settings.BootstrapExpect : settings.Members.Count;

    /// <summary>The members with which the cluster is formed; all nodes until that is known.</summary>
    public ClusterConfiguration FirstMembers { get; internal set; } = ClusterConfiguration.First(
        settings.Members.Count > 0 ? settings.Members.Select(m => m.Id) : nodes.Select(n => n.Id), []);

    /// <summary>Whether a disk has the first members. A node that is alone campaigns before that.</summary>
    public bool IsFormed { get; internal set; }

    /// <summary>The members according to the newest entries that any node knows to be committed.</summary>
    public ClusterConfiguration CommittedMembers
    {
        get
        {
            var newest = Nodes[0];
            for (var i = 1; i < Nodes.Count; i++)
            {
                if (Nodes[i].State.CommitIndex > newest.State.CommitIndex) newest = Nodes[i];
            }

            return MembersOf(newest, newest.State.CommitIndex);
        }
    }

    /// <summary>Whether the run has no faults, neither random ones nor those of a scenario.</summary>
    public bool IsWithoutFaults { get; internal init; }

    /// <summary>The virtual time since the start of the run.</summary>
    public TimeSpan Now { get; internal set; }

    /// <summary>Returns the members according to the newest entry of a node's log, committed or not (Raft §6).</summary>
    public ClusterConfiguration MembersOf(NodeView node) => MembersOf(node, LogIndex.Limit);

    /// <summary>Returns the members according to a node's log up to an entry.</summary>
    public ClusterConfiguration MembersOf(NodeView node, LogIndex index) => node.Members.AsOf(index)
        ?? (!IsFormed && VoterCount == 1 ? ClusterConfiguration.First([node.Id], []) : FirstMembers);

    /// <summary>Returns the node with this name.</summary>
    public NodeView this[NodeId id]
    {
        get
        {
            // Checks call this for each message, so it allocates neither an iterator nor a closure.
            for (var i = 0; i < Nodes.Count; i++)
            {
                if (Nodes[i].Id == id) return Nodes[i];
            }

            throw new ArgumentException($"The cluster has no node {id}.", nameof(id));
        }
    }
}
