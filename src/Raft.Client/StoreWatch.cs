using System.Globalization;
using System.Net;
using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;

namespace Raft.Client;

/// <summary>One watch of <see cref="RaftKeyValueClient.WatchAsync"/>.</summary>
internal sealed class StoreWatch(ConnectionSettings settings, Failover nodes, TimeProvider time, string prefix, long? after)
{
    public async IAsyncEnumerable<KeyChange> ReadAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var (start, hasBegun) = (time.GetTimestamp(), false);
        var follower = new EventFollower(settings.Apis, EventFollower.ChangesSilence, time);
        await foreach (var (node, item, failure) in follower.FollowAsync<RaftRequestException>(OpenAsync, cancellationToken)
            .ConfigureAwait(false))
        {
            if (failure is RaftRequestException { IsTransient: false }) throw failure;
            hasBegun |= failure is null;
            if (failure is null)
            {
                if (item.EventType == "gone") throw Gone(node, item.Data);
                if (item.EventType == "change") yield return ChangeOf(node, item);
            }
            else if (!hasBegun && time.GetElapsedTime(start) + follower.Pause >= settings.Timeout)
            {
                throw failure as RaftRequestException ?? Failed(node, new Answer(null, $"{failure.Message}."));
            }
        }
    }

    private async Task<HttpResponseMessage> OpenAsync(Uri node, string? lastId, CancellationToken cancellationToken)
    {
        var position = lastId ?? after?.ToString(CultureInfo.InvariantCulture) ?? "";
        var path = $"changes?prefix={Uri.EscapeDataString(prefix)}&after={Uri.EscapeDataString(position)}";
        var attempt = new StoreAttempts(settings, time, new StoreCall(HttpMethod.Get, path)) { IsOfEvents = true };
        var answer = await nodes.SendOnceAsync(node, attempt, cancellationToken).ConfigureAwait(false);
        return answer.Events ?? throw Failed(node, answer with { Problem = answer.Problem ?? Answer.NoNode });
    }

    /// <summary>The id has a dot unless the change is the last of its entry that the watch gets.</summary>
    private static KeyChange ChangeOf(Uri node, SseItem<string> item) =>
        Answer.Parse(item.Data, ApiJson.Default.Changed) is { Key: { } key } changed
            ? new KeyChange(key, changed.Value is null ? default(ReadOnlyMemory<byte>?) : changed.Value.AsMemory(), changed.Index)
            {
                ResumeAfter = item.EventId?.Contains('.', StringComparison.Ordinal) == true ? changed.Index - 1 : changed.Index,
            }
            : throw Failed(node, new Answer(HttpStatusCode.OK, Answer.NoNode));

    private static RaftRequestException Gone(Uri node, string data) =>
        Failed(node, new Answer(HttpStatusCode.Gone, Answer.Parse(data, ApiJson.Default.Problem)?.Detail ?? Answer.NoNode));

    private static RaftRequestException Failed(Uri node, Answer answer) => new(node, answer, isOutcomeUnknown: false);
}
