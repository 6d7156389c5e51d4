namespace Raft.Actors.Protocol;

/// <summary>Asks a process with placement which replicas it runs. The answer is <see cref="ProcessReported"/>.</summary>
internal sealed record GetProcessReport;

/// <summary>The report of a process. It is not sent as bare bytes, because the transport drops those.</summary>
/// <param name="Json">The report; empty if the process could not write one.</param>
internal sealed record ProcessReported(ReadOnlyMemory<byte> Json);
