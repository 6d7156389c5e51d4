using System.Reflection;

namespace Raft.ReplicatedActors;

/// <summary>Says that the classes below one are no actors themselves, and names the actor that runs each of them.</summary>
/// <param name="actor">The class of that actor.</param>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class RunsInAttribute(Type actor) : Attribute
{
    public Type Actor => actor;

    /// <summary>Returns the class that has the handlers and the state of a kind.</summary>
    public static Type Of(Type kind) => kind.GetCustomAttribute<RunsInAttribute>()?.Actor ?? kind;
}

/// <summary>A message of the library or of an operator, which the program's filters don't see.</summary>
internal interface IUnfiltered;

/// <summary>The synchronization context of code that is replayed, and so must make no call that its history lacks.</summary>
internal interface IReplayedCode
{
    /// <summary>Stops the code for good, and returns the exception for its caller.</summary>
    /// <param name="mistake">What it does and should do instead, as the rest of a sentence about it.</param>
    Exception Refuse(string mistake);
}
