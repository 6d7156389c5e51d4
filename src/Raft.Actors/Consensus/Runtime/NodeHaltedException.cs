namespace Raft.Actors.Runtime;

/// <summary>
/// A node can't continue, and a restart would not help: its journal is unusable, or an invariant is violated. The message is for
/// the operator.
/// </summary>
/// <param name="message">What was found, and what the operator should do.</param>
internal sealed class NodeHaltedException(string message) : Exception(message);

/// <summary>
/// Tells the supervisor not to start the node again. Unlike a halt it does not end the process, whose next start would serve
/// until the node finds the reason again.
/// </summary>
/// <param name="Reason">Why, and what to do, as a clause.</param>
internal sealed record StayDown(string Reason);
