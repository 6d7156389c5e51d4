namespace Raft.ReplicatedActors;

/// <summary>The handler to which the calling code belongs, for references to actors and for the actor's own context.</summary>
internal static class RunningHandler
{
    private static readonly AsyncLocal<IHandlerScope?> Flowing = new();

    /// <summary>
    /// It may have ended, if it has left work behind. Setting it lasts until the calling asynchronous method ends.
    /// </summary>
    public static IHandlerScope? Current
    {
        get => Flowing.Value;
        set => Flowing.Value = value;
    }
}
