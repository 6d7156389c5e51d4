namespace Raft.Actors.StateMachines;

/// <summary>
/// A replica can't use its state store. The node does not halt: it restarts, and opens the store again or replaces it.
/// </summary>
internal sealed class StateLostException(string message, Exception? cause = null) : IOException(message, cause)
{
    public static StateLostException OfStore(Exception cause) => cause as StateLostException ?? new(
        $"The state store can't be used: {cause.Message.TrimEnd('.')}. The node restarts; check "
        + (cause is OutOfMemoryException ? "its memory." : "that its disk works."),
        cause);
}
