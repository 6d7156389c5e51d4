using Raft.Actors.Protocol;

namespace Raft.Actors.Configuration;

/// <summary>
/// An operator's decision to continue a group without a majority of its voters, because they are gone for good. The node with
/// this setting becomes the only voter of a new cluster, which continues the node's state with much higher indexes and terms.
/// Writes that the node lacks are lost (docs/design/lost-journals.md).
/// </summary>
/// <param name="Cluster">
/// The id of the new cluster, never used before. A node that already belongs to it does nothing.
/// </param>
/// <param name="Others">The nodes that get a vote as soon as they have caught up. They start with empty journals.</param>
public sealed record ClusterRecovery(ClusterId Cluster, IReadOnlyList<NodeId> Others);
