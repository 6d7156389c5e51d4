namespace Raft.ReplicatedActors;

/// <summary>
/// An actor refuses a message. A handler throws it to refuse; the caller gets it from <c>AskAsync</c>. The state is unchanged.
/// </summary>
/// <param name="message">Why, and what the caller can do, as a sentence.</param>
public sealed class ActorRefusedException(string message) : Exception(message)
{
    /// <summary>The answer that it stands for; null if the program has created it.</summary>
    internal object? Outcome { get; init; }
}

/// <summary>
/// A handler failed with an exception that is not an <see cref="ActorRefusedException"/>: a defect of the actor. The state is
/// unchanged. <see cref="Exception.InnerException"/> is a copy of the handler's exception, and the node's log has its stack.
/// </summary>
public sealed class ActorFailedException : Exception
{
    /// <summary>Creates the exception.</summary>
    /// <param name="message">Which handler failed, as a sentence.</param>
    public ActorFailedException(string message)
        : base(message)
    {
    }

    internal ActorFailedException(string message, Exception cause)
        : base(message, cause)
    {
    }

    /// <summary>The answer that it stands for; null if the program has created it.</summary>
    internal object? Outcome { get; init; }
}

/// <summary>The class of an actor can't be used, or an option is wrong.</summary>
/// <param name="message">What is wrong and what to do, as a sentence.</param>
public sealed class ActorDefinitionException(string message) : Exception(message);
