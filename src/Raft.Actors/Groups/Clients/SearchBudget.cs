using Akka.Actor;
using Raft.Actors.Configuration;

namespace Raft.Actors.Clients;

/// <summary>
/// Limits how many clients of a process repeat their search for a leader. The searches of a thousand groups would overload the
/// processes that elect the leaders, and a node that was asked names the next leader by itself. Thread-safe.
/// </summary>
internal sealed class SearchBudget : IExtension
{
    /// <summary>So many searches are repeated within <see cref="Window"/>.</summary>
    public const int Searches = 20;

    /// <summary>The time after which the budget is full again.</summary>
    public static readonly TimeSpan Window = TimeSpan.FromMilliseconds(50);

    private readonly Lock _lock = new();
    private long _window;
    private int _taken;

    /// <summary>The budget of an ActorSystem.</summary>
    public static SearchBudget Of(ActorSystem system) => system.GetOrAdd(_ => new SearchBudget());

    /// <summary>Returns whether a client may repeat its search now.</summary>
    public bool TryTake(TimeSpan now)
    {
        var window = now.Ticks / Window.Ticks;
        lock (_lock)
        {
            if (window != _window) (_window, _taken) = (window, 0);
            return ++_taken <= Searches;
        }
    }
}
