using Raft.Actors.Protocol;

namespace Raft.Actors.Inspection;

/// <summary>Measures the round trip to a peer. One ping is not enough: the first also waits while .NET compiles code.</summary>
internal static class Pings
{
    private const int Count = 3;

    /// <summary>Returns the result of the fastest ping; that of the first one if the peer does not answer.</summary>
    /// <param name="ping">Pings the peer once, and waits at most the given time.</param>
    /// <param name="timeout">The time for all pings together.</param>
    public static async Task<PeerView> FastestAsync(Func<TimeSpan, Task<PeerView>> ping, TimeSpan timeout)
    {
        List<PeerView> results = [];
        while (results.Count < Count && timeout > TimeSpan.Zero)
        {
            results.Add(await ping(timeout).ConfigureAwait(false));
            if (results[^1].RoundTripMicroseconds is not { } used) break;
            timeout -= TimeSpan.FromMicroseconds(used);
        }

        return results.MinBy(result => result.RoundTripMicroseconds ?? long.MaxValue)!;
    }
}
