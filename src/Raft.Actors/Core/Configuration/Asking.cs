using Akka.Actor;

namespace Raft.Actors.Configuration;

/// <summary>Asks actors whose silence is no failure.</summary>
internal static class Asking
{
    /// <summary>Returns the answer; null if none came in time.</summary>
    public static async Task<T?> TryAskAsync<T>(
        this ICanTell actor, object message, TimeSpan timeout, CancellationToken cancellationToken = default)
        where T : class
    {
        try
        {
            return await actor.Ask<T>(message, timeout, cancellationToken).ConfigureAwait(false);
        }
        catch (AskTimeoutException)
        {
            return null;
        }
    }
}
