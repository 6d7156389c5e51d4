namespace Raft.Mutants;

/// <summary>No mutant can be judged. The message tells the developer why.</summary>
internal sealed class MutantsException(string message) : Exception(message);
