namespace Raft.ReplicatedActors;

/// <summary>How a watch ends when its host stops.</summary>
internal static class StoppedWatch
{
    /// <summary>
    /// The actors may stop before the token of a <c>BackgroundService</c> is cancelled, and any other exception would then crash
    /// the process.
    /// </summary>
    public static OperationCanceledException Of(Exception? cause) => new("The host has stopped, and so has the watch.", cause);
}
