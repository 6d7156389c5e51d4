using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Events;

/// <summary>How many events each actor keeps.</summary>
/// <param name="Count">Their number.</param>
/// <param name="Bytes">Their size.</param>
/// <param name="Age">Their age in log time.</param>
internal sealed record EventLimits(int Count, int Bytes, TimeSpan Age)
{
    /// <summary>The size of one event, so that a page fits into a message.</summary>
    public const int MaxEventBytes = 128 * 1024;

    private const int MaxBytes = 64 * 1024 * 1024;

    public static EventLimits Default { get; } = new(10_000, 4 * 1024 * 1024, TimeSpan.FromDays(1));

    /// <exception cref="ActorDefinitionException">An option is wrong.</exception>
    public EventLimits Checked() =>
        Count < 1 ? throw new ActorDefinitionException($"KeptEvents is {Count}; use 1 or more.")
        : Bytes is < 1024 or > MaxBytes ? throw new ActorDefinitionException($"KeptEventBytes is {Bytes}; use 1 KiB to 64 MiB.")
        : Age < TimeSpan.FromSeconds(1) ? throw new ActorDefinitionException($"KeepEventsFor is {Age}; use a second or more.")
        : this;

    /// <exception cref="ActorDefinitionException">The event is too large.</exception>
    public static void RequireSize(string type, int bytes)
    {
        if (bytes > MaxEventBytes)
            throw new ActorDefinitionException($"The event {type} has {bytes} bytes; at most {MaxEventBytes} are allowed.");
    }

    /// <summary>Collects what a handler has published; null if there is nothing.</summary>
    /// <exception cref="ActorDefinitionException">No subscriber could get all of it.</exception>
    public PublishedEvents? Collect(IEnumerable<PublishedEvent> events)
    {
        PublishedEvents? published = null;
        var bytes = 0L;
        foreach (var written in events)
        {
            published ??= new PublishedEvents { MaxCount = Count, MaxBytes = Bytes, MaxAge = (long)Age.TotalMilliseconds };
            published.Events.Add(written);
            bytes += KeptEvent.BytesOf(written);
        }

        return published is null || (published.Events.Count <= Count && bytes <= Bytes)
            ? published
            : throw new ActorDefinitionException(
                $"The command publishes {published.Events.Count} events with {bytes} bytes, but an actor keeps only {Count} with "
                + $"{Bytes}. Publish less, or raise KeptEvents and KeptEventBytes.");
    }
}
