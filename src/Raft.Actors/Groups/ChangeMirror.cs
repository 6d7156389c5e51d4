using Akka.Actor;
using Raft.Actors.Protocol;
using Raft.Actors.Watching;

namespace Raft.Actors.Groups;

/// <summary>
/// A gateway's copy of the leader's changes. All watches of the gateway read it, so the nodes send each change once, however many
/// watches there are and however slow. After a failure it goes on at the next leader, from its own position.
/// </summary>
internal sealed class ChangeMirror(ActorSystem system, GroupId group, GroupNodes nodes, ChangeLog log)
{
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PageTimeout = ChangeSource.Wait + TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(250);

    private readonly ChangePages _pages = new(log);

    /// <summary>Complete while waiting would not help: the copy is current, or the leader can't send changes.</summary>
    private volatile TaskCompletionSource _settled = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Problem? _problem = new("No leader has answered yet. Try again.");
    private volatile bool _isStopped;

    public ChangeLog Log { get; } = log;

    /// <summary>Ends the copy and its watches.</summary>
    public void Stop() => _isStopped = true;

    /// <summary>Starts copying, until the ActorSystem ends.</summary>
    public static ChangeMirror Start(ActorSystem system, GroupId group, GroupNodes nodes, long maxBytes)
    {
        var mirror = new ChangeMirror(system, group, nodes, new ChangeLog(maxBytes));
        _ = mirror.RunAsync();
        return mirror;
    }

    /// <inheritdoc cref="RaftGateway.GetChangesAsync"/>
    public async Task<ChangeLog> GetAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        await _settled.Task.WaitAsync(timeout, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        return _problem switch
        {
            null => Log,
            { IsOlderRelease: true, Text: var text } => throw new NotSupportedException(text),
            { Text: var text } => throw new NoAnswerException(text),
        };
    }

    private async Task RunAsync()
    {
        while (!_isStopped && !system.WhenTerminated.IsCompleted)
        {
            try
            {
                await FollowLeaderAsync().ConfigureAwait(false);
            }
            catch (Exception e)
            {
                // Whatever ended this loop would leave all watches silent. Callers get the message instead.
                Report(new Problem(e.Message));
            }

            await Task.WhenAny(Pause.ForAsync(RetryInterval), system.WhenTerminated).ConfigureAwait(false);
        }

        Report(new Problem("The gateway has stopped."));
        Log.Watches.End();
    }

    private async Task FollowLeaderAsync()
    {
        var leader = await nodes.FindLeaderAsync(StatusTimeout, CancellationToken.None).ConfigureAwait(false);
        if (!await HasSourceAsync(leader.NodeId).ConfigureAwait(false))
        {
            var text = $"The leader, {leader.NodeId}, runs an earlier release, which sends no changes to gateways. Upgrade all "
                + "nodes, or watch at a node.";
            Report(new Problem(text, IsOlderRelease: true));
            return;
        }

        var source = nodes.ActorNamed(leader.NodeId, ChangeSource.Name);
        var behind = new Problem($"The gateway is still copying the changes of {leader.NodeId}. Try again.");
        while (!_isStopped && !system.WhenTerminated.IsCompleted)
        {
            Report(Log.Applied >= leader.LastApplied ? null : behind);
            var request = new GetChanges(leader.ClusterId, group, _pages.After, _pages.Offset);
            _pages.Add(await AskAsync<ChangesPage>(source, leader.NodeId, request).ConfigureAwait(false));
        }
    }

    /// <summary>Asks with a message that all releases know, because Akka.Remote drops a connection over an unknown one.</summary>
    private async Task<bool> HasSourceAsync(NodeId node)
    {
        var query = new GetActors($"/user/{ChangeSource.Name}", Depth: 0, Limit: 1);
        return (await AskAsync<ActorTree>(nodes.DiagnosticsActor(node), node, query).ConfigureAwait(false)).Actors.Count > 0;
    }

    private static Task<T> AskAsync<T>(IActorRef actor, NodeId node, object message)
        where T : class => GroupNodes.AskAsync<T>(actor, node, message, PageTimeout, CancellationToken.None);

    private void Report(Problem? problem)
    {
        var isSettled = problem is null or { IsOlderRelease: true };
        if (!isSettled && _settled.Task.IsCompleted) _settled = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _problem = problem;
        if (isSettled) _settled.TrySetResult();
    }

    private sealed record Problem(string Text, bool IsOlderRelease = false);
}
