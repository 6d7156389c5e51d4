using Raft.Actors.Remote.Addresses;

namespace Raft.Actors.Remote.Joining;

/// <summary>Why an ActorSystem must be replaced by a new one.</summary>
/// <param name="Reason">A sentence for the log.</param>
/// <param name="Through">Processes to join through first; none if the usual ones suffice.</param>
internal sealed record Ending(string Reason, IReadOnlyList<HostPort> Through);
