namespace Raft.Actors.State;

/// <summary>The election timeout has elapsed without a message from a leader or an outcome of the election.</summary>
internal sealed record ElectionTimeout
{
    public static readonly ElectionTimeout Instance = new();
}
