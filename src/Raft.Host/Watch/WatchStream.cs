using System.Runtime.CompilerServices;
using Raft.Client;
using Raft.Host.Client;

namespace Raft.Host.Watch;

/// <summary>Follows <c>/api/events</c> of one node, and of the next one when that node is gone.</summary>
/// <param name="nodes">The nodes; at least one.</param>
internal sealed class WatchStream(IReadOnlyList<Uri> nodes)
{
    /// <summary>A node sends a sample every second.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(5);

    /// <summary>Yields the state after every event and every failure, without end.</summary>
    public async IAsyncEnumerable<WatchState> FollowAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var state = WatchState.Empty;
        await foreach (var (node, item, failure) in ItemsAsync(new(nodes, Silence, TimeProvider.System), cancellationToken))
        {
            state = state with { Source = node.Authority };
            yield return state = failure switch
            {
                null => state.After(item.EventType, item.Data),
                EventsEndedException { IsClosed: true } => state with { Trouble = $"{failure.Message}; trying the next node" },
                _ => state with { Trouble = failure.Message },
            };
        }
    }

    /// <summary>Returns the first complete state that any of the nodes sends.</summary>
    /// <exception cref="CommandFailedException">No node sends one.</exception>
    public async Task<WatchState> FirstAsync(CancellationToken cancellationToken)
    {
        var failures = new List<Exception>();
        var follower = new EventFollower(nodes, Silence, TimeProvider.System) { Pause = TimeSpan.Zero };
        await foreach (var (node, item, failure) in ItemsAsync(follower, cancellationToken))
        {
            if (failure is not null) failures.Add(failure);
            else if (item.EventType == "cluster")
                return (WatchState.Empty with { Source = node.Authority }).After("cluster", item.Data);
            if (failures.Count == nodes.Count) break;
        }

        throw failures.Find(failure => failure is not EventsEndedException { IsClosed: true }) is { } first
            ? NodeEvents.Explain(first)
            : new CommandFailedException($"{nodes[0]} sent no events. Is it a raft node?");
    }

    private static IAsyncEnumerable<StreamItem> ItemsAsync(EventFollower follower, CancellationToken cancellationToken) =>
        NodeEvents.FollowAsync(follower, _ => "/api/events", cancellationToken);
}
