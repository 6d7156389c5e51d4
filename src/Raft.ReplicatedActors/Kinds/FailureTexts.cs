using System.Runtime.CompilerServices;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>
/// Says where an exception came from, for what operators are shown from memory. It is neither stored nor sent to callers.
/// </summary>
internal static class FailureTexts
{
    private const int MaxDepth = 8;

    /// <summary>A long message must not push its cause out of a text that is shortened.</summary>
    private const int MaxOuterLength = 200;

    /// <summary>Not in <see cref="Exception.Data"/>, which reaches the handler's caller.</summary>
    private static readonly ConditionalWeakTable<Exception, string> Callees = [];

    /// <summary>Notes that a call of an actor has ended with an exception, and returns that.</summary>
    public static Exception OfCallee(Exception failure, ActorKind kind, string name)
    {
        Callees.AddOrUpdate(failure, $"{kind.Name} {name}");
        return failure;
    }

    /// <summary>Returns an exception with its inner ones, and the actors whose calls have thrown them.</summary>
    /// <returns>Null if the text of its outcome says all.</returns>
    public static string? Of(Exception failure)
    {
        var isPlain = failure.InnerException is null && !Callees.TryGetValue(failure, out _);
        if (isPlain && Outcomes.Of(failure) is { Thrown: null }) return null;
        List<Exception> chain = [failure];

        // The inner exception of a callee's failure is only a copy of what its outcome says.
        while (chain[^1].InnerException is { } inner && Outcomes.Of(chain[^1])?.Thrown is null && chain.Count < MaxDepth)
            chain.Add(inner);
        var outer = chain.SkipLast(1).Select(one => ErrorTexts.Shortened(Describe(one), MaxOuterLength));
        return string.Join(" ---> ", outer.Append(Describe(chain[^1])));
    }

    private static string Describe(Exception failure)
    {
        var text = Outcomes.Of(failure) switch
        {
            { Thrown: { } thrown } => $"{StoredName.LocalOf(thrown.Type)}: {thrown.Message}",
            { } outcome => outcome.Refused + outcome.Failed,
            null => $"{failure.GetType().Name}: {UserCode.OrDefault(() => failure.Message)}",
        };
        return Callees.TryGetValue(failure, out var callee) ? $"In its call of {callee}: {text}" : text;
    }
}
