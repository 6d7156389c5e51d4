using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.Reads;

namespace Raft.Actors.Groups;

/// <summary>Runs work while this process's node leads, and cancels it before another node can lead.</summary>
/// <param name="node">The node.</param>
/// <param name="clock">The ActorSystem's scheduler.</param>
/// <param name="interval">The time between two renewals of the lease; leases are several times as long.</param>
/// <param name="timeout">How long a busy node may take to answer.</param>
internal sealed class LeaderWork(IActorRef node, ITimeProvider clock, TimeSpan interval, TimeSpan timeout)
{
    /// <summary>Runs the work each time the node leads and has applied its log, until it ends by itself.</summary>
    /// <param name="work">The work. It gets the term, and a token that is cancelled when the lease ends.</param>
    /// <param name="cancellationToken">Ends the work and the wait for the leadership.</param>
    public async Task RunAsync(Func<Term, CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        while (true)
        {
            var lease = await AskAsync(cancellationToken).ConfigureAwait(false);
            var left = lease.IsBehind ? TimeSpan.Zero : Left(lease);
            if (left > TimeSpan.Zero && await RunAsync(lease.Term, left, work, cancellationToken).ConfigureAwait(false)) return;
            await PauseAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <returns>Whether the work ended by itself.</returns>
    private async Task<bool> RunAsync(
        Term term, TimeSpan time, Func<Term, CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        using var leads = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);

        // This timer ends the work, whatever happens to the node and to the renewals.
        leads.CancelAfter(time);
        var running = work(term, leads.Token);
        while (!leads.IsCancellationRequested)
        {
            if (await Task.WhenAny(running, PauseAsync(CancellationToken.None)).ConfigureAwait(false) == running) break;
            var next = await AskAsync(CancellationToken.None).ConfigureAwait(false);

            // Without a new lease the work has the rest of this one.
            if (next.Term == term && Left(next) is { Ticks: > 0 } left) leads.CancelAfter(left);
            else if (next.Term > term) await leads.CancelAsync().ConfigureAwait(false);
        }

        try
        {
            await running.ConfigureAwait(false);
            return !leads.IsCancellationRequested;
        }
        catch (OperationCanceledException) when (leads.IsCancellationRequested)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return false;
        }
    }

    private async Task<LeadershipLease> AskAsync(CancellationToken cancellationToken) =>
        await node.TryAskAsync<object>(LeaseLeadership.Instance, timeout, cancellationToken).ConfigureAwait(false)
            as LeadershipLease ?? LeadershipLease.None;

    /// <summary>The time that the work has. Timers can be late, so it ends a little before the lease.</summary>
    private TimeSpan Left(LeadershipLease lease) => lease.Until - (interval / 4) - clock.HighResMonotonicClock;

    private Task PauseAsync(CancellationToken cancellationToken) => Pause.ForAsync(interval, cancellationToken);
}
