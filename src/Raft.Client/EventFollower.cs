using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;

namespace Raft.Client;

/// <summary>Requests a stream of events at one node.</summary>
/// <param name="node">The node.</param>
/// <param name="lastId">The id of the last event that had one; null before it.</param>
/// <param name="cancellationToken">Cancels the request.</param>
/// <returns>A successful response whose body is still arriving.</returns>
internal delegate Task<HttpResponseMessage> OpenEvents(Uri node, string? lastId, CancellationToken cancellationToken);

/// <summary>An event of a node, or why the node sends no more.</summary>
/// <param name="Node">The node.</param>
/// <param name="Event">The event, unless the node has failed.</param>
/// <param name="Failure">Its refusal, or an <see cref="EventsEndedException"/>; null for an event.</param>
internal sealed record StreamItem(Uri Node, SseItem<string> Event, Exception? Failure = null);

/// <summary>A stream of events was closed, broke or fell silent. The message is a clause.</summary>
internal sealed class EventsEndedException(string message, bool isClosed = false) : Exception(message)
{
    /// <summary>Whether the node itself ended the response.</summary>
    public bool IsClosed => isClosed;
}

/// <summary>Follows the server-sent events of one node, and those of the next one when it fails.</summary>
/// <param name="nodes">The nodes; at least one.</param>
/// <param name="silence">How long a node may send nothing. Unless it hangs, it has something to say more often.</param>
/// <param name="time">The clock.</param>
internal sealed class EventFollower(IReadOnlyList<Uri> nodes, TimeSpan silence, TimeProvider time)
{
    /// <summary>The silence for the changes of keys: a node reports its progress every ten seconds.</summary>
    public static readonly TimeSpan ChangesSilence = TimeSpan.FromSeconds(25);

    /// <summary>The pause after a node has failed.</summary>
    public TimeSpan Pause { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>Returns all events and failures, without end. The caller decides which failure is final.</summary>
    /// <typeparam name="TRefusal">What <paramref name="open"/> throws if a node does not serve the stream.</typeparam>
    public async IAsyncEnumerable<StreamItem> FollowAsync<TRefusal>(
        OpenEvents open, [EnumeratorCancellation] CancellationToken cancellationToken)
        where TRefusal : Exception
    {
        string? lastId = null;
        for (var i = 0; ; i = (i + 1) % nodes.Count)
        {
            await foreach (var item in ReadAsync<TRefusal>(open, nodes[i], lastId, cancellationToken).ConfigureAwait(false))
            {
                lastId = item.Event.EventId ?? lastId;
                yield return item;
            }

            await Task.Delay(Pause, time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Returns the events of one node, and then its failure.</summary>
    private async IAsyncEnumerable<StreamItem> ReadAsync<TRefusal>(
        OpenEvents open, Uri node, string? lastId, [EnumeratorCancellation] CancellationToken cancellationToken)
        where TRefusal : Exception
    {
        Exception? failure;
        var events = EventsAsync(open, node, lastId, cancellationToken).GetAsyncEnumerator(cancellationToken);
        await using (events.ConfigureAwait(false))
        {
            while ((failure = await MoveAsync<TRefusal>(events, node, cancellationToken).ConfigureAwait(false)) is null)
                yield return new StreamItem(node, events.Current);
        }

        yield return new StreamItem(node, Event: default, failure);
    }

    private async IAsyncEnumerable<SseItem<string>> EventsAsync(
        OpenEvents open, Uri node, string? lastId, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var response = await open(node, lastId, cancellationToken).ConfigureAwait(false);
        using var silent = new CancellationTokenSource(silence, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(silent.Token, cancellationToken);
        var body = await response.Content.ReadAsStreamAsync(either.Token).ConfigureAwait(false);
        await foreach (var item in SseParser.Create(body).EnumerateAsync(either.Token).ConfigureAwait(false))
        {
            // The time that the caller takes is not the node's silence.
            silent.CancelAfter(Timeout.InfiniteTimeSpan);
            yield return item;
            silent.CancelAfter(silence);
        }
    }

    /// <returns>Why the node sends no more events; null if it has sent one.</returns>
    private async Task<Exception?> MoveAsync<TRefusal>(
        IAsyncEnumerator<SseItem<string>> events, Uri node, CancellationToken cancellationToken)
        where TRefusal : Exception
    {
        try
        {
            return await events.MoveNextAsync().ConfigureAwait(false)
                ? null
                : new EventsEndedException($"{node.Authority} closed the event stream", isClosed: true);
        }
        catch (TRefusal e)
        {
            return e;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new EventsEndedException($"{node.Authority} has sent nothing for {silence.TotalSeconds} s");
        }
        catch (Exception e) when (e is IOException or HttpRequestException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return new EventsEndedException($"the connection to {node.Authority} broke");
        }
    }
}
