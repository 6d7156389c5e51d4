using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Workers;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Workers;

/// <summary>Handlers on real threads. The test says when one is over its time.</summary>
public sealed class WorkerRunnerTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly ActorCatalog Catalog = new ReplicatedActorsOptions().Add<Doer>().ToCatalog();

    private readonly ConcurrentQueue<Exception> _failures = new();
    private readonly TaskCompletionSource<string> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _release = new();
    private WorkerRunner _runner;

    public WorkerRunnerTests() => _runner = new WorkerRunner(WorkerRunner.DefaultMaxThreads, why => _ended.TrySetResult(why));

    public void Dispose() => _release.TrySetResult();

    [Fact]
    public async Task Handlers_that_block_keep_no_other_from_running_and_leave_the_thread_pool_alone()
    {
        var onPool = 0;
        var blocked = Enumerable.Range(0, 100).Select(i => Start(() =>
        {
            if (Thread.CurrentThread.IsThreadPoolThread) Interlocked.Increment(ref onPool);
            _release.Task.Wait();
        })).ToArray();

        Assert.True((await Start(() => { }).Ended).HasResult);

        _release.SetResult();
        await Task.WhenAll(blocked.Select(job => job.Ended));
        Assert.Equal(0, onPool);
    }

    [Fact]
    public async Task A_handler_does_not_see_what_another_has_left_in_an_AsyncLocal()
    {
        var (local, seen) = (new AsyncLocal<int>(), 0);

        await Task.WhenAll(Enumerable.Range(0, 200).Select(_ => Start(() => Interlocked.Add(ref seen, local.Value++)).Ended));

        Assert.Equal(0, seen);
    }

    [Fact]
    public async Task When_all_threads_are_blocked_the_answer_names_the_limit_until_one_returns()
    {
        _runner = new WorkerRunner(maxThreads: 2, _ => { });
        for (var i = 0; i < 3; i++) Start(_release.Task.Wait);

        await Eventually.TrueAsync(() => _runner.RefusalFor("Doer/b") is not null);

        Assert.Contains("2 threads for handlers (MaxHandlerThreads)", _runner.RefusalFor("Doer/b"), StringComparison.Ordinal);
        Assert.Equal(2, _runner.Pool.Count);
        _release.SetResult();
        await Eventually.TrueAsync(() => _runner.RefusalFor("Doer/b") is null);
    }

    [Fact]
    public async Task A_handler_that_is_blocked_after_its_time_is_logged_with_its_stack()
    {
        await TimeOutAsync(WaitForEver, blocks: true);

        await Eventually.TrueAsync(() => _failures.Any(failure => failure.InnerException is not null));

        var logged = _failures.Single(failure => failure.InnerException is not null);
        Assert.Equal("The handler of Act was blocked here after its time.", logged.Message);
        Assert.Contains(nameof(WaitForEver), logged.ToString(), StringComparison.Ordinal);
    }

    /// <summary>The profiler gives up on a machine that stalls, and then the log says so instead.</summary>
    [Fact, Trait(Lane.Name, Lane.Soak)]
    public async Task The_profiler_finds_a_handler_that_spins()
    {
        await TimeOutAsync(Spin, blocks: false);

        await Eventually.TrueAsync(() => !_failures.IsEmpty);

        Assert.Contains($".{nameof(Spin)}", Assert.Single(_failures).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Handlers_that_spin_after_their_time_are_logged_with_their_stacks_and_their_actor_gets_no_more()
    {
        _runner.Stacks = within => Task.FromResult<IReadOnlyList<string>>([$"   at {within.Name}"]);
        for (var i = 0; i < 2; i++) await TimeOutAsync(Spin, blocks: false);

        await Eventually.TrueAsync(() => _runner.RefusalFor("Doer/a") is not null);

        await Eventually.TrueAsync(() => _failures.Count == 2);
        Assert.All(_failures, failure => Assert.EndsWith("here:\n   at HandlerWork", failure.Message, StringComparison.Ordinal));
        Assert.Null(_runner.RefusalFor("Doer/b"));
        Assert.True((await Start(() => { }).Ended).HasResult);
        _release.SetResult();
        await Eventually.TrueAsync(() => _runner.RefusalFor("Doer/a") is null);
    }

    [Fact]
    public async Task The_tasks_of_an_asynchronous_handler_continue_on_workers_one_at_a_time()
    {
        var (count, names) = (0, new HashSet<string?>());
        async Task CountAsync()
        {
            for (var i = 0; i < 100; i++)
            {
                await Task.Run(() => { });
                var before = count;
                Thread.Yield();
                count = before + 1;
                names.Add(Thread.CurrentThread.Name);
            }
        }

        await StartAsynchronous(() => Task.WhenAll(CountAsync(), CountAsync(), CountAsync())).Ended;

        Assert.Equal((300, "Actor handler"), (count, Assert.Single(names)));
    }

    [Fact]
    public async Task An_async_void_method_that_throws_is_logged()
    {
        static async void Throw()
        {
            await Task.Yield();
            throw new InvalidOperationException("forgotten");
        }

        await StartAsynchronous(() =>
        {
            Throw();
            return Task.CompletedTask;
        }).Ended;

        await Eventually.TrueAsync(() => _failures.Any(failure => failure.Message == "forgotten"));
    }

    [Fact]
    public async Task A_recursion_fails_its_command_before_the_overflow_and_then_ends_the_process()
    {
        if (WorkerStack.Size == 0) return;
        var job = StartAsynchronous(async () =>
        {
            await Task.Yield();
            Recurse(WorkerStack.Limit * 5 / 4, Spin);
        });

        Assert.StartsWith("Doer used more than 16 MiB of stack for DoLater", (await job.Ended).Failed, StringComparison.Ordinal);
        Assert.True(job.IsTooDeep);
        Assert.StartsWith("The handler of DoLater in Doer/a", await _ended.Task.WaitAsync(Patience), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_deep_recursion_that_has_returned_does_not_fail_the_next_handler()
    {
        if (WorkerStack.Size == 0) return;
        _runner = new WorkerRunner(maxThreads: 1, _ => { });
        Thread? first = null, second = null;

        await Start(() => Recurse(WorkerStack.Limit * 5 / 4, () => first = Thread.CurrentThread)).Ended;
        var next = await Start(() => Recurse(WorkerStack.Limit / 2, () => second = Thread.CurrentThread)).Ended;

        Assert.True(next.HasResult);
        Assert.NotSame(first, second);
    }

    [Fact]
    public async Task The_next_process_finds_a_repeated_command_only_if_a_thread_was_running_it()
    {
        var folder = Directory.CreateTempSubdirectory("marker-");
        var (running, awaiting) = (Guid.NewGuid(), Guid.NewGuid());
        IEnumerable<Guid> Left(string owner) => new AttemptMarker().Open(folder.FullName, owner).Select(left => left.Id);
        _runner.Marker.Open(folder.FullName, "bank.n1");
        var hasBegun = false;
        Task AwaitRelease()
        {
            Volatile.Write(ref hasBegun, true);
            return _release.Task;
        }

        Job[] jobs =
        [
            StartAsynchronous(AwaitRelease, awaiting),
            Start(_release.Task.Wait, running),
            Start(_release.Task.Wait),
        ];

        await Eventually.TrueAsync(() => Volatile.Read(ref hasBegun) && Left("bank.n1").SequenceEqual([running]));
        Assert.Empty(Left("bank.n2"));
        _release.SetResult();
        await Task.WhenAll(jobs.Select(job => job.Ended));
        await Eventually.TrueAsync(() => !Left("bank.n1").Any());
        folder.Delete();
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static int Recurse(int bytes, Action atBottom)
    {
        Span<byte> frame = stackalloc byte[4096];
        if (bytes > 0) return Recurse(bytes - frame.Length, atBottom) + frame[bytes % 7];
        atBottom();
        return 0;
    }

    /// <summary>A task's own wait spins first, and the watchdog interrupts only a thread that it finds waiting.</summary>
    [MethodImpl(MethodImplOptions.NoInlining | MethodImplOptions.NoOptimization)]
    private void WaitForEver() => ((IAsyncResult)_release.Task).AsyncWaitHandle.WaitOne();

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void Spin()
    {
        while (!_release.Task.IsCompleted) Thread.Yield();
    }

    /// <summary>Starts a handler, and ends its time once it runs.</summary>
    private async Task TimeOutAsync(Action handler, bool blocks)
    {
        Thread? thread = null;
        var job = Start(() =>
        {
            Volatile.Write(ref thread, Thread.CurrentThread);
            handler();
        });
        await Eventually.TrueAsync(() => Volatile.Read(ref thread)?.ThreadState.HasFlag(ThreadState.WaitSleepJoin) == blocks);
        job.IsTimedOut = job.Abandon("The time is up.");
    }

    private Job Start(Action handler, Guid attempt = default) => Start(new Act(), new Deed(handler, null), attempt);

    private Job StartAsynchronous(Func<Task> handler, Guid attempt = default) =>
        Start(new DoLater(), new Deed(null, handler), attempt);

    private Job Start(ICommand command, Deed deed, Guid attempt)
    {
        var services = new ServiceCollection().AddSingleton(deed).BuildServiceProvider();
        var host = new ActorHost { Runner = _runner, Services = services };
        var scheduler = new HandlerScheduler(Catalog, host, turns: null!, (failure, _) => _failures.Enqueue(failure));
        var job = new Job(scheduler, Catalog.KindOf(typeof(Doer)).CallOf(Catalog.Codec, "a", command)) { AttemptId = attempt };
        _runner.Run(job);
        return job;
    }

    public sealed record Act : ICommand;

    public sealed record DoLater : ICommand;

    public sealed record Deed(Action? Now, Func<Task>? Later);

    public sealed record NoState;

    public sealed class Doer(Deed deed) : ReplicatedActor<NoState>
    {
        public void Handle(Act command) => deed.Now!();

        public Task Handle(DoLater command) => deed.Later!();
    }

    private sealed class Job(HandlerScheduler scheduler, Call call)
        : HandlerJob(scheduler, call, "Doer/a", scheduler.Catalog.FindHandler(call, isCommand: true, 1))
    {
        private readonly TaskCompletionSource<Outcome> _outcome = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<Outcome> Ended => _outcome.Task.WaitAsync(Patience);

        public override CommandContext NewCommandContext() => throw new NotSupportedException();

        protected override Handled Succeed(ReplicatedActor actor, ActorContext? context, ReadOnlyMemory<byte> result) =>
            new(Outcomes.Done(result));

        protected override void End(Handled handled, ActorInstance? instance) => _outcome.SetResult(handled.Outcome);
    }
}
