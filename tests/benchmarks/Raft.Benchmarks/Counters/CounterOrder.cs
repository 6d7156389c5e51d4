namespace Raft.Benchmarks.Counters;

/// <summary>The orders that a node obeys: the first word of a line, which numbers follow.</summary>
internal static class CounterOrder
{
    /// <summary>Call each counter of a range: callers, first, end.</summary>
    public const string Each = "each";

    /// <summary>Say whether this process has a counter: its number. The answer is 1 or 0.</summary>
    public const string Has = "has";

    /// <summary>Call a counter until it answers: its number.</summary>
    public const string UntilAnswered = "until-answered";
}
