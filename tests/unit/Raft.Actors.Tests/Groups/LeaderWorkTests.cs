using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Actor.Dsl;
using Akka.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Protocol;
using Raft.Actors.Reads;
using Raft.Actors.Tests.Fixtures;
using Xunit;

namespace Raft.Actors.Tests.Groups;

/// <summary>Work that only the leader may do; the test is its node.</summary>
public sealed class LeaderWorkTests() : PatientTestKit(Config.Empty)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(4);

    /// <summary>A timer of -1 ms never fires, and a timer of less is refused.</summary>
    [Theory]
    [InlineData(2)]
    [InlineData(50)]
    public async Task A_lease_that_ends_while_it_is_looked_at_cancels_its_work(int millisecondsPerLook)
    {
        var cancelled = new TaskCompletionSource();
        using var stop = new CancellationTokenSource();
        var work = new LeaderWork(
            TestActor, new HastyClock(TimeSpan.FromMilliseconds(millisecondsPerLook)), Interval, RemainingOrDefault);
        var running = work.RunAsync(
            (_, leads) =>
            {
                leads.Register(cancelled.SetResult);
                return cancelled.Task;
            },
            stop.Token);

        await ExpectMsgAsync<LeaseLeadership>();
        LastSender.Tell(new LeadershipLease(new Term(1), Until: TimeSpan.FromMilliseconds(2)));

        await await Task.WhenAny(running, cancelled.Task).WaitAsync(RemainingOrDefault);
        Assert.False(running.IsCompleted);
        await stop.CancelAsync();
    }

    [Fact]
    public async Task Work_begins_only_once_its_node_has_applied_the_commands_of_earlier_terms()
    {
        var began = Term.Zero;
        var running = new LeaderWork(TestActor, new HastyClock(TimeSpan.Zero), Interval, RemainingOrDefault).RunAsync(
            (term, _) => Task.FromResult(began = term), CancellationToken.None);

        await ExpectMsgAsync<LeaseLeadership>();
        LastSender.Tell(new LeadershipLease(new Term(1), Until: TimeSpan.FromHours(1)) { IsBehind = true });
        await ExpectMsgAsync<LeaseLeadership>();
        LastSender.Tell(new LeadershipLease(new Term(2), Until: TimeSpan.FromHours(1)));

        await running.WaitAsync(RemainingOrDefault);
        Assert.Equal(new Term(2), began);
    }

    [Fact]
    public async Task Work_whose_lease_has_lapsed_begins_again_in_the_same_term()
    {
        var runs = new ConcurrentQueue<(Term Term, CancellationToken Leads)>();
        LeadershipLease Lease() =>
            !runs.TryPeek(out var first) ? new(new Term(1), Until: TimeSpan.FromMilliseconds(2))
            : first.Leads.IsCancellationRequested ? new(new Term(1), Until: TimeSpan.FromHours(1))
            : LeadershipLease.None;
        var node = Sys.ActorOf(actor => actor.Receive<LeaseLeadership>((_, context) => context.Sender.Tell(Lease())));

        await new LeaderWork(node, new HastyClock(TimeSpan.Zero), Interval, RemainingOrDefault).RunAsync(
            (term, leads) =>
            {
                runs.Enqueue((term, leads));
                return runs.Count == 1 ? Task.Delay(Timeout.Infinite, leads) : Task.CompletedTask;
            },
            CancellationToken.None).WaitAsync(RemainingOrDefault);

        Assert.Equal([1, 1], runs.Select(run => run.Term.Value));
    }

    /// <summary>Starts at zero, and moves on whenever it is read.</summary>
    private sealed class HastyClock(TimeSpan step) : ITimeProvider
    {
        private int _looks;

        public DateTimeOffset Now => DateTimeOffset.UnixEpoch + MonotonicClock;

        public TimeSpan MonotonicClock => _looks++ * step;

        public TimeSpan HighResMonotonicClock => MonotonicClock;
    }
}
