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

    /// <summary>Complete while the copy is current.</summary>
    private volatile TaskCompletionSource _settled = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile string? _problem = "No leader has answered yet. Try again.";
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
        return _problem is { } problem ? throw new NoAnswerException(problem) : Log;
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
                Report(e.Message);
            }

            await Task.WhenAny(Pause.ForAsync(RetryInterval), system.WhenTerminated).ConfigureAwait(false);
        }

        Report("The gateway has stopped.");
        Log.Watches.End();
    }

    private async Task FollowLeaderAsync()
    {
        var leader = await nodes.FindLeaderAsync(StatusTimeout, CancellationToken.None).ConfigureAwait(false);
        var source = nodes.ActorNamed(leader.NodeId, ChangeSource.Name);
        var behind = $"The gateway is still copying the changes of {leader.NodeId}. Try again.";
        while (!_isStopped && !system.WhenTerminated.IsCompleted)
        {
            Report(Log.Applied >= leader.LastApplied ? null : behind);
            var request = new GetChanges(leader.ClusterId, group, _pages.After, _pages.Offset);
            _pages.Add(await GroupNodes.AskAsync<ChangesPage>(source, leader.NodeId, request, PageTimeout, CancellationToken.None)
                .ConfigureAwait(false));
        }
    }

    private void Report(string? problem)
    {
        var isSettled = problem is null;
        if (!isSettled && _settled.Task.IsCompleted) _settled = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _problem = problem;
        if (isSettled) _settled.TrySetResult();
    }
}
