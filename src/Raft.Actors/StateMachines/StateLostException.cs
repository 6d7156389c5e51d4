namespace Raft.Actors.StateMachines;

/// <summary>
/// A state machine has lost the file in which it keeps its state. The node does not halt: it restarts, and builds the state anew
/// from its journal.
/// </summary>
internal sealed class StateLostException(string message, Exception? cause = null) : IOException(message, cause);
