namespace Raft.Actors.Protocol;

/// <summary>Asks an actor that reports on its process. The answer is <see cref="ProcessReported"/>.</summary>
/// <param name="Question">What is wanted, in the format of the actor; empty for its usual report.</param>
internal sealed record GetProcessReport(ReadOnlyMemory<byte> Question = default);

/// <summary>The report of a process. It is not sent as bare bytes, because the transport drops those.</summary>
/// <param name="Report">The report, in the format of the actor; empty if the process could not write one.</param>
internal sealed record ProcessReported(ReadOnlyMemory<byte> Report);

/// <summary>Asks a process to continue the system group as the only voter of a new cluster. It has no answer.</summary>
internal sealed record RecoverSystemGroup(ClusterId Cluster, long IndexFloor = 0, long TermFloor = 0);

/// <summary>
/// Says that the system group continues as another cluster. A node of the old one notes the id on disk, so that no later recovery
/// gets its generation, and answers with its status. A process looks for that cluster, and does not answer.
/// </summary>
/// <param name="Cluster">The new cluster.</param>
/// <param name="Processes">Some of its processes.</param>
internal sealed record ClusterRecovers(ClusterId Cluster, IReadOnlyList<string> Processes);
