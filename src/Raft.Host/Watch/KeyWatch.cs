using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Raft.Host.Client;

namespace Raft.Host.Watch;

/// <summary>Follows <c>/api/changes</c> of one node, and goes on at the next one without a gap when that node fails.</summary>
/// <param name="nodes">The nodes; at least one.</param>
/// <param name="prefix">The path prefix of the API.</param>
/// <param name="onFailure">Called with the reason when a node fails.</param>
internal sealed class KeyWatch(IReadOnlyList<Uri> nodes, string prefix, Action<string> onFailure)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>A node reports its progress every ten seconds.</summary>
    private readonly EventSource _events = new(prefix, silence: TimeSpan.FromSeconds(25));

    /// <summary>The id of the last event; null before the first one.</summary>
    private string? _last;

    /// <summary>Returns the data of each change, as JSON, without end.</summary>
    /// <param name="keys">The query parameters that select the keys.</param>
    /// <param name="after">The log index after which to begin; null to begin with the next change.</param>
    /// <param name="cancellationToken">Ends the watch.</param>
    /// <exception cref="CommandFailedException">
    /// No node responds at the start, or the changes after the last one are gone.
    /// </exception>
    public async IAsyncEnumerable<string> ReadAsync(
        string keys, string? after, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        _last = after;
        var hasBegun = false;
        for (var i = 0; ; i = (i + 1) % nodes.Count)
        {
            var path = $"/api/changes?{keys}&after={_last}";
            await using var events = _events.ReadAsync(nodes[i], path, cancellationToken).GetAsyncEnumerator(cancellationToken);
            CommandFailedException? failure;
            while ((failure = await MoveAsync(events).ConfigureAwait(false)) is null)
            {
                hasBegun = true;
                if (events.Current.EventType == "change") yield return events.Current.Data;
                _last = events.Current.EventId ?? _last;
            }

            if (!hasBegun && i == nodes.Count - 1) throw failure;
            onFailure(failure.Message);
            await Task.Delay(Pause, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <returns>Why the node sends no more events; null if it has sent one.</returns>
    private static async Task<CommandFailedException?> MoveAsync(IAsyncEnumerator<SseItem<string>> events)
    {
        try
        {
            if (!await events.MoveNextAsync().ConfigureAwait(false))
                return new CommandFailedException("the node ended the watch", ExitCode.NotNow);
        }
        catch (CommandFailedException e) when (e.ExitCode is ExitCode.NotReachable or ExitCode.NotNow || e.IsNotImplemented)
        {
            return e;
        }

        if (events.Current.EventType != "gone") return null;
        throw new CommandFailedException(
            JsonSerializer.Deserialize<JsonElement>(events.Current.Data).GetProperty("detail").GetString()!);
    }
}
