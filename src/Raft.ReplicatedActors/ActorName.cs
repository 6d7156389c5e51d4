using Raft.Actors.Protocol;

namespace Raft.ReplicatedActors;

/// <summary>What the name of an actor may be.</summary>
internal static class ActorName
{
    public const int MaxLength = 255;

    /// <summary>Says what is wrong with a name; null if nothing is.</summary>
    public static string? ProblemOf(string name) => name.Length is > 0 and <= MaxLength
        ? null
        : $"An actor's name has 1 to {MaxLength} characters, but this one has {name.Length}.";

    /// <summary>Returns what a caller gets for a wrong name. A web application answers it with 400.</summary>
    public static ArgumentException Invalid(string problem, string parameter) =>
        new(problem, parameter, new InvalidNameException(problem));
}
