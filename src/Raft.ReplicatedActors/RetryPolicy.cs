namespace Raft.ReplicatedActors;

/// <summary>
/// What happens when the handler of an actor's message or of a reminder fails: it throws anything but an
/// <see cref="ActorRefusedException"/>, or exceeds its time. The default tries for about an hour and then parks the message.
/// </summary>
/// <example><code>actors.Retry&lt;Account&gt;(new RetryPolicy { MaxAttempts = 5 });</code></example>
public sealed record RetryPolicy
{
    private static readonly TimeSpan LongestDelay = TimeSpan.FromDays(1);

    /// <summary>One failure ends the message.</summary>
    public static RetryPolicy Never { get; } = new() { MaxAttempts = 1, Parks = false };

    /// <summary>How often the handler may fail for one message, from 1. Default 20.</summary>
    public int MaxAttempts { get; init; } = 20;

    /// <summary>The pause after the first failure, from 1 millisecond. It doubles each time. Default 1 second.</summary>
    public TimeSpan FirstDelay { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The longest pause, at most one day. Default 5 minutes.</summary>
    public TimeSpan MaxDelay { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// Whether the message is parked after its last attempt, until an operator resends or discards it. Otherwise it ends as if it
    /// had been discarded. A refused message is kept in any case. Default true.
    /// </summary>
    public bool Parks { get; init; } = true;

    /// <exception cref="ActorDefinitionException">A value is out of range.</exception>
    internal RetryPolicy Checked() =>
        MaxAttempts < 1 ? throw new ActorDefinitionException($"MaxAttempts is {MaxAttempts}; use 1 or more.")
        : FirstDelay.TotalMilliseconds < 1
            ? throw new ActorDefinitionException($"FirstDelay is {FirstDelay}; use 1 millisecond or more.")
        : MaxDelay < FirstDelay || MaxDelay > LongestDelay
            ? throw new ActorDefinitionException($"MaxDelay is {MaxDelay}; use FirstDelay ({FirstDelay}) to one day.")
        : this;

    /// <summary>Returns the pause after so many attempts.</summary>
    internal TimeSpan DelayAfter(int attempts) => TimeSpan.FromMilliseconds(
        Math.Min(FirstDelay.TotalMilliseconds * Math.Pow(2, attempts - 1), MaxDelay.TotalMilliseconds));
}
