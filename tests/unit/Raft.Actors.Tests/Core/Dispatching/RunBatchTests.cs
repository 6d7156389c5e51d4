using Akka.Dispatch;
using Raft.Actors.Dispatching;
using Xunit;

namespace Raft.Actors.Tests.Dispatching;

/// <summary>Work runs on the thread that caused it, after the step that caused it.</summary>
public sealed class RunBatchTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    [Fact]
    public void What_a_step_causes_runs_after_it_on_the_same_thread_in_order()
    {
        var order = new List<string>();
        var thread = Environment.CurrentManagedThreadId;

        RunBatch.Run(
            _ =>
            {
                Assert.True(RunBatch.TryAdd(new Work(() => order.Add($"first {Environment.CurrentManagedThreadId == thread}"))));
                Assert.True(RunBatch.TryAdd(new Work(() => RunBatch.TryAdd(new Work(() => order.Add("third"))))));
                Assert.True(RunBatch.TryAdd(new Work(() => order.Add("second"))));
                order.Add("step");
            },
            0);

        Assert.Equal(["step", "first True", "second", "third"], order);
    }

    [Fact]
    public void A_thread_without_a_batch_takes_no_work() => Assert.False(RunBatch.TryAdd(new Work(() => { })));

    [Fact]
    public void A_batch_ends_although_its_work_causes_ever_more_and_the_pool_runs_the_rest()
    {
        var thread = Environment.CurrentManagedThreadId;
        using var isElsewhere = new ManualResetEventSlim();
        void Again()
        {
            if (Environment.CurrentManagedThreadId != thread) isElsewhere.Set();
            else Assert.True(RunBatch.TryAdd(new Work(Again)));
        }

        RunBatch.Run(_ => Again(), 0);

        Assert.True(isElsewhere.Wait(Patience));
    }

    [Fact]
    public void Work_that_a_failed_step_caused_still_runs()
    {
        using var isDone = new ManualResetEventSlim();

        Assert.Throws<InvalidDataException>(() => RunBatch.Run(
            _ =>
            {
                RunBatch.TryAdd(new Work(isDone.Set));
                throw new InvalidDataException();
            },
            0));

        Assert.True(isDone.Wait(Patience));
        Assert.False(RunBatch.TryAdd(new Work(() => { })));
    }

    private sealed class Work(Action run) : IRunnable
    {
        public void Run() => run();

        public void Execute() => run();
    }
}
