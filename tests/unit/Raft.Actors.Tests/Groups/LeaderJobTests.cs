using System.Threading.Channels;
using Akka.Event;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;
using Xunit;

namespace Raft.Actors.Tests.Groups;

/// <summary>The application's work during one leadership. A pause lasts until the test ends it.</summary>
public sealed class LeaderJobTests : IDisposable
{
    private static readonly TimeSpan Recovery = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly LeaderJobs _jobs = new();
    private readonly CancellationTokenSource _leads = new();
    private readonly Channel<(TimeSpan Time, TaskCompletionSource End)> _pauses =
        Channel.CreateUnbounded<(TimeSpan, TaskCompletionSource)>();

    public void Dispose() => _leads.Dispose();

    [Fact]
    public async Task Work_that_throws_is_retried_with_a_growing_delay_and_named_without_its_message()
    {
        var running = Run(_ => throw new IOException("ann@example.com"));

        List<double> delays = [];
        while (delays.Count < 7)
        {
            var (time, end) = await NextPauseAsync();
            if (time == Recovery) continue;
            Assert.Equal("Invoices has failed with IOException, and is retried.", _jobs.Alarm);
            delays.Add(time.TotalSeconds);
            end.SetResult();
        }

        Assert.Equal([1, 2, 4, 8, 16, 30, 30], delays);
        await LoseLeadershipAsync(running);
        Assert.Null(_jobs.Alarm);
    }

    [Fact]
    public async Task A_timeout_within_the_work_is_a_failure_and_work_that_then_returns_is_done()
    {
        var runs = 0;
        var running = Run(_ => ++runs == 1 ? Task.FromCanceled(new CancellationToken(canceled: true)) : Task.CompletedTask);

        (await NextPauseAsync()).End.SetResult();

        await running.WaitAsync(Patience);
        Assert.Equal((2, null, false), (runs, _jobs.Alarm, _jobs.AreRunning));
    }

    [Fact]
    public async Task Work_that_has_run_for_a_minute_begins_again_with_the_shortest_delay()
    {
        var (runs, second) = (0, new TaskCompletionSource());
        var running = Run(_ => ++runs == 2 ? second.Task : throw new IOException());
        (await NextPauseAsync()).End.SetResult();

        (await NextPauseAsync()).End.SetResult();
        await Eventually.TrueAsync(() => Task.FromResult(_jobs.Alarm is null));
        second.SetException(new IOException());

        Assert.Equal(TimeSpan.FromSeconds(1), (await NextPauseAsync()).Time);
        await LoseLeadershipAsync(running);
    }

    [Fact]
    public async Task A_handover_cancels_the_work_and_waits_for_its_cleanup_even_if_that_and_a_callback_throw()
    {
        var (begun, cancelled, cleanup) = (new TaskCompletionSource(), new TaskCompletionSource(), new TaskCompletionSource());
        var running = Run(token =>
        {
            token.Register(cancelled.SetResult);
            token.Register(() => throw new IOException());
            begun.SetResult();
            return cleanup.Task;
        });
        await begun.Task.WaitAsync(Patience);

        _jobs.Close();
        await cancelled.Task.WaitAsync(Patience);
        await NextPauseAsync();
        Assert.True(_jobs.AreRunning);
        cleanup.SetException(new IOException());

        Assert.Equal(Timeout.InfiniteTimeSpan, (await NextPauseAsync()).Time);
        Assert.False(_jobs.AreRunning);
        await LoseLeadershipAsync(running);
    }

    [Fact]
    public async Task Work_that_ignores_its_token_is_named_after_the_time_limit_and_holds_up_no_stop()
    {
        var begun = new TaskCompletionSource();
        var running = Run(_ =>
        {
            begun.SetResult();
            return new TaskCompletionSource().Task;
        });
        await begun.Task.WaitAsync(Patience);

        await _leads.CancelAsync();
        (await NextPauseAsync()).End.SetResult();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running.WaitAsync(Patience));
        Assert.StartsWith("Invoices has not ended within 3 s", _jobs.Alarm, StringComparison.Ordinal);
        Assert.False(_jobs.AreRunning);
    }

    [Fact]
    public async Task The_end_of_the_process_waits_for_work_until_its_time_limit_and_lets_none_begin_again()
    {
        var limit = new TaskCompletionSource();
        using var deaf = _jobs.TryBegin(() => { });

        var ending = _jobs.EndAsync(() => limit.Task);
        Assert.False(ending.IsCompleted);
        limit.SetResult();

        Assert.Equal((false, false), (await ending, _jobs.AreRunning));
        _jobs.Open();
        Assert.Null(_jobs.TryBegin(() => { }));
    }

    private Task Run(Func<CancellationToken, Task> work) =>
        new LeaderJob("Invoices", (_, token) => work(token), _jobs, NoLogger.Instance, PauseAsync)
        {
            TimeToEnd = TimeSpan.FromSeconds(3),
            Stop = _leads.Token,
        }.RunAsync(new Term(1), _leads.Token);

    private Task PauseAsync(TimeSpan time, CancellationToken cancellationToken)
    {
        var end = new TaskCompletionSource();
        _pauses.Writer.TryWrite((time, end));
        return end.Task.WaitAsync(cancellationToken);
    }

    private Task<(TimeSpan Time, TaskCompletionSource End)> NextPauseAsync() =>
        _pauses.Reader.ReadAsync().AsTask().WaitAsync(Patience);

    private async Task LoseLeadershipAsync(Task running)
    {
        await _leads.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running.WaitAsync(Patience));
    }
}
