using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Raft.Client;
using Raft.Host.Client;

namespace Raft.Host.Watch;

/// <summary>Follows <c>/api/changes</c> of one node, and goes on at the next one without a gap when that node fails.</summary>
/// <param name="nodes">The nodes; at least one.</param>
/// <param name="onFailure">Called with the reason when a node fails.</param>
internal sealed class KeyWatch(IReadOnlyList<Uri> nodes, Action<string> onFailure)
{
    /// <summary>Returns the event of each change without end.</summary>
    /// <param name="keys">The query parameters that select the keys.</param>
    /// <param name="after">The event id after which to begin; null to begin with the next change.</param>
    /// <param name="cancellationToken">Ends the watch.</param>
    /// <exception cref="CommandFailedException">
    /// No node responds at the start, or the changes after the last one are gone.
    /// </exception>
    public async IAsyncEnumerable<SseItem<string>> ReadAsync(
        string keys, string? after, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var (hasBegun, failures) = (false, 0);
        var follower = new EventFollower(nodes, EventFollower.ChangesSilence, TimeProvider.System);
        var items = NodeEvents.FollowAsync(follower, id => $"/api/changes?{keys}&after={id ?? after}", cancellationToken);
        await foreach (var (_, item, failure) in items.ConfigureAwait(false))
        {
            if (failure is null)
            {
                hasBegun = true;
                if (item.EventType == "change") yield return item;
                if (item.EventType == "gone")
                    throw new CommandFailedException(JsonElement.Parse(item.Data).GetProperty("detail").GetString()!);
                continue;
            }

            var why = failure is EventsEndedException { IsClosed: true }
                ? new CommandFailedException("the node ended the watch", ExitCode.NotNow)
                : NodeEvents.Explain(failure);
            var isOfNode = why.ExitCode is ExitCode.NotReachable or ExitCode.NotNow || why.IsNotImplemented;
            if (!isOfNode || (!hasBegun && ++failures == nodes.Count)) throw why;
            onFailure(why.Message);
        }
    }
}
