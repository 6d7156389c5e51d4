using Akka.Event;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;

namespace Raft.Actors.Groups;

/// <summary>
/// Runs the application's work during one leadership: again after each failure, and no longer than until a handover begins. No
/// exception of the work leaves this class.
/// </summary>
/// <param name="name">What the log and the status call the work.</param>
/// <param name="work">The work.</param>
/// <param name="jobs">What the node waits for before a handover.</param>
/// <param name="log">Gets the exceptions.</param>
/// <param name="pause">Waits.</param>
internal sealed class LeaderJob(
    string name, Func<Term, CancellationToken, Task> work, LeaderJobs jobs, ILoggingAdapter log,
    Func<TimeSpan, CancellationToken, Task> pause)
{
    private static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(30);

    /// <summary>Most work never returns, so it has recovered once it has run for so long.</summary>
    private static readonly TimeSpan Recovery = TimeSpan.FromMinutes(1);

    /// <summary>How long the work may take to end.</summary>
    public required TimeSpan TimeToEnd { get; init; }

    /// <summary>Ends the wait for work that has outlasted that time, because its host stops.</summary>
    public CancellationToken Stop { get; init; }

    /// <summary>Returns if the work has returned by itself. Otherwise it is cancelled with the token.</summary>
    /// <param name="term">The node's term.</param>
    /// <param name="leads">Cancelled when the leadership ends.</param>
    public async Task RunAsync(Term term, CancellationToken leads)
    {
#pragma warning disable CA2000 // It has no timer, and a handover may cancel it after the end.
        var ends = new CancellationTokenSource();
#pragma warning restore CA2000
        void End() => _ = CancelAsync(ends);
        using (var running = jobs.TryBegin(End))
        using (leads.Register(End))
        {
            if (running is not null && await RepeatAsync(term, running, ends.Token).ConfigureAwait(false)) return;
        }

        await pause(Timeout.InfiniteTimeSpan, leads).ConfigureAwait(false);
    }

    /// <summary>A callback of the work may throw, which on the thread of a timer would end the process.</summary>
    private async Task CancelAsync(CancellationTokenSource ends)
    {
        if (await FailureOfAsync(ends.CancelAsync()).ConfigureAwait(false) is { } failure)
            log.Error(failure, "{Work} has failed while it was cancelled.", name);
    }

    /// <returns>Whether the work has returned by itself.</returns>
    private async Task<bool> RepeatAsync(Term term, IDisposable running, CancellationToken ends)
    {
        var (delay, isDone) = (TimeSpan.Zero, false);
        while (!ends.IsCancellationRequested && !isDone)
        {
#pragma warning disable RS0030 // Work that blocks before its first await must not hold up the renewals of the lease.
            var run = FailureOfAsync(Task.Run(() => work(term, ends), CancellationToken.None));
#pragma warning restore RS0030
            if (delay > TimeSpan.Zero && await Task.WhenAny(run, pause(Recovery, ends)).ConfigureAwait(false) != run)
            {
                jobs.Report(this, failure: null);
                delay = TimeSpan.Zero;
            }

            var failure = await EndOfAsync(run, running, ends).ConfigureAwait(false);
            if (ends.IsCancellationRequested)
            {
                if (failure is not (null or OperationCanceledException))
                    log.Error(failure, "{Work} has failed while it was cancelled.", name);
            }
            else if (failure is null)
            {
                isDone = true;
            }
            else
            {
                delay = TimeSpan.FromTicks(Math.Clamp(2 * delay.Ticks, FirstDelay.Ticks, MaxDelay.Ticks));
                log.Error(
                    failure, "{Work} has failed in term {Term}; it runs again in {Seconds} s.", name, term, delay.TotalSeconds);
                jobs.Report(this, $"{name} has failed with {failure.GetType().Name}, and is retried.");
                await pause(delay, ends).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }

        jobs.Report(this, failure: null);
        return isDone;
    }

    /// <summary>Nothing waits for work that ignores its token, except the same work of a later term.</summary>
    private async Task<Exception?> EndOfAsync(Task<Exception?> run, IDisposable running, CancellationToken ends)
    {
        await ((Task)run).WaitAsync(ends).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (run.IsCompleted || await Task.WhenAny(run, pause(TimeToEnd, CancellationToken.None)).ConfigureAwait(false) == run)
            return await run.ConfigureAwait(false);

        var overdue = $"{name} has not ended within {TimeToEnd.TotalSeconds} s of its cancellation, and can't begin again here.";
        log.Warning("{Problem} Make it observe its token, or raise raft.leader-work-timeout.", overdue);
        jobs.Report(this, overdue, isStuck: true);
        running.Dispose();
        return await run.WaitAsync(Stop).ConfigureAwait(false);
    }

    private static async Task<Exception?> FailureOfAsync(Task task)
    {
        try
        {
            await task.ConfigureAwait(false);
            return null;
        }
#pragma warning disable CA1031 // It is the application's code.
        catch (Exception e)
#pragma warning restore CA1031
        {
            return e;
        }
    }
}
