using Akka.Actor;
using Raft.Actors.Protocol;
using Raft.Actors.Watching;

namespace Raft.Actors.Groups;

/// <summary>
/// Answers <see cref="GetChanges"/> for all groups of an ActorSystem. It keeps nothing about a gateway between two requests, so a
/// slow or dead one costs nothing.
/// </summary>
internal sealed class ChangeSource : ReceiveActor
{
    /// <summary>The actor's name below <c>/user</c>.</summary>
    public const string Name = "raft.changes";

    /// <summary>How long a request waits for a change.</summary>
    public static readonly TimeSpan Wait = TimeSpan.FromSeconds(1);

    /// <summary>The maximum number of requests that wait. A gateway has one for each group that it follows.</summary>
    private const int MaxWaiting = 4096;

    private int _waiting;

    /// <param name="find">Returns a group of this process; null if there is none with that name.</param>
    public ChangeSource(Func<GroupId, RaftGroup?> find) => Receive<GetChanges>(request =>
    {
        if (find(request.Group) is not { } group) return;
        if (Volatile.Read(ref _waiting) >= MaxWaiting) Sender.Tell(Refusal(group, $"it already serves {MaxWaiting} gateways"));
        else AnswerAsync(group, request).PipeTo(Sender, failure: _ => Refusal(group, "it did not report its status"));
    });

    private static NodeDown Refusal(RaftGroup group, string why) => new(group.Settings.NodeId, why, IsHalted: false);

    private static ChangesPage Read(RaftGroup group, GetChanges request) =>
        ChangePages.Read(group.Changes, request.After, request.Offset, group.Settings.MaxAppendBytes);

    private static async Task WaitForChangeAsync(ChangeLog log, LogIndex after)
    {
        using var late = new CancellationTokenSource(Wait);
        try
        {
            await using var changes = log.WatchPrefix("", new ChangePosition(after)).GetAsyncEnumerator(late.Token);
            await changes.MoveNextAsync().ConfigureAwait(false);
        }
        catch (Exception e) when (e is OperationCanceledException or ChangesGoneException)
        {
            // The page tells either.
        }
    }

    private async Task<object> AnswerAsync(RaftGroup group, GetChanges request)
    {
        Interlocked.Increment(ref _waiting);
        try
        {
            if (group.Changes.Applied <= request.After)
                await WaitForChangeAsync(group.Changes, request.After).ConfigureAwait(false);

            // Any other node may have been cut off or removed, and would stay silent for ever.
            var status = await group.GetStatusAsync(Wait).ConfigureAwait(false);
            return status.ClusterId != request.Cluster ? Refusal(group, $"it belongs to cluster {status.ClusterId}")
                : status.Role != RaftRole.Leader ? Refusal(group, "it no longer leads")
                : Read(group, request);
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }
    }
}
