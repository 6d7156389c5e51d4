namespace Raft.Actors.Protocol;

/// <summary>
/// A gateway's request for the changes that the leader has applied. The leader waits a moment if there are none yet. A node that
/// does not lead answers with <see cref="NodeDown"/>.
/// </summary>
/// <param name="Cluster">The cluster that the request is for.</param>
/// <param name="Group">The group.</param>
/// <param name="After">The gateway has the changes of all entries up to this one.</param>
/// <param name="Offset">How many bytes it has of the next entry's changes.</param>
internal sealed record GetChanges(ClusterId Cluster, GroupId Group, LogIndex After, long Offset);

/// <summary>Encoded changes. A page may end anywhere, because one change can be larger than a frame of Akka.Remote.</summary>
/// <param name="After">
/// The index of the request; or a later one if the node no longer has the changes before it, and then the offset is 0.
/// </param>
/// <param name="UpTo">With this page, the changes of all entries up to this one are complete.</param>
/// <param name="Bytes">The changes.</param>
internal sealed record ChangesPage(LogIndex After, LogIndex UpTo, ReadOnlyMemory<byte> Bytes);
