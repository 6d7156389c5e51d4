namespace Raft.Actors.Protocol;

/// <summary>Marks an <see cref="ArgumentException"/> about the name of an actor, which often comes from a request.</summary>
/// <param name="message">What is wrong, as a sentence for whoever sent the name.</param>
internal sealed class InvalidNameException(string message) : Exception(message);
