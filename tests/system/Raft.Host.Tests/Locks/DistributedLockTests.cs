using System.Runtime.CompilerServices;
using Medallion.Threading;
using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Clients;
using Raft.DistributedLock;
using Xunit;

namespace Raft.Host.Tests.Locks;

/// <summary>What programs that are written against DistributedLock expect of a provider.</summary>
public sealed class DistributedLockTests(EmbeddedLocks service) : IClassFixture<EmbeddedLocks>
{
    /// <summary>Texts that must be different locks.</summary>
    internal static readonly string[] Names =
    [
        "", " ", "a", "A", "a/", "/a", "a//b", ".", "..", "a/../b", "%2F", "a?b#c", "a\\b", "a\nb", "\0", "ü😀", "\uFFFD",
        "\uD800", "\uD801", new('x', LockClient.MaxNameBytes), new('x', LockClient.MaxNameBytes + 1), new('x', 5000),
        new('€', 400), $"x{string.Concat(Enumerable.Repeat("😀", 300))}",
    ];

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Briefly = TimeSpan.FromMilliseconds(20);

    private readonly IDistributedLockProvider _locks = service.Services.GetRequiredService<IDistributedLockProvider>();
    private readonly KeyValueClient _store = new(service.Services.GetRequiredService<IRaftClient>());
    private readonly string _name = $"{Guid.NewGuid():N}";

    private IDistributedLock Lock => _locks.CreateLock(_name);

    [Fact]
    public async Task A_lock_that_is_held_is_not_acquired_again_and_leaves_no_lease_behind()
    {
        await using var held = await Lock.AcquireAsync();
        var leases = (await _store.Leases.ListAsync()).Leases;

        Assert.Null(await Lock.TryAcquireAsync());
        Assert.Null(await Lock.TryAcquireAsync(Briefly));
        await Assert.ThrowsAsync<TimeoutException>(() => Lock.AcquireAsync(Briefly).AsTask());

        Assert.Equal(leases[^1].Id, (await _store.Leases.ListAsync()).Leases[^1].Id);
    }

    [Fact]
    public async Task Waiters_get_the_lock_in_their_order_with_rising_fencing_tokens()
    {
        var own = service.Services.GetRequiredService<RaftDistributedLockProvider>().CreateLock(_name);
        var holder = await own.AcquireAsync();
        List<Task<RaftDistributedLockHandle>> waiters = [];
        for (var i = 0; i < 3; i++)
        {
            waiters.Add(own.AcquireAsync().AsTask());
            await ContendersAreAsync(2 + i);
        }

        foreach (var waiter in waiters)
        {
            await holder.DisposeAsync();
            (var former, holder) = (holder, await waiter.WaitAsync(Patience));
            Assert.True(holder.FencingToken > former.FencingToken);
        }

        await holder.DisposeAsync();
    }

    [Theory]
    [InlineData(-2)]
    [InlineData(int.MaxValue + 1L)]
    public void A_timeout_out_of_range_is_refused_before_there_is_a_task(long milliseconds)
    {
        var timeout = TimeSpan.FromMilliseconds(milliseconds);
        Action[] calls =
        [
            () => Lock.Acquire(timeout), () => Lock.TryAcquire(timeout),
            () => Lock.AcquireAsync(timeout).AsTask(), () => Lock.TryAcquireAsync(timeout).AsTask(),
        ];

        Assert.All(calls, call => Assert.Throws<ArgumentOutOfRangeException>("timeout", call));
    }

    [Fact]
    public async Task A_cancelled_waiter_leaves_the_queue()
    {
        await using var held = await Lock.AcquireAsync();
        using var cancellation = new CancellationTokenSource();
        var waiting = Lock.AcquireAsync(cancellationToken: cancellation.Token).AsTask();
        await ContendersAreAsync(2);

        await cancellation.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting.WaitAsync(Patience));
        Assert.Single((await _store.Locks.GetContendersAsync(_name)).Contenders);
        Assert.True(Lock.TryAcquireAsync(cancellationToken: cancellation.Token).AsTask().IsCanceled);
        Assert.ThrowsAny<OperationCanceledException>(() => Lock.Acquire(cancellationToken: cancellation.Token));
    }

    [Fact]
    public async Task A_waiter_whose_lease_is_lost_joins_the_queue_again()
    {
        var held = await Lock.AcquireAsync();
        var waiting = Lock.AcquireAsync().AsTask();
        await ContendersAreAsync(2);

        await _store.Leases.RevokeAsync((await _store.Locks.GetContendersAsync(_name)).Contenders[1].Lease);
        await held.DisposeAsync();

        await using var next = await waiting.WaitAsync(Patience);
        Assert.False(next.HandleLostToken.IsCancellationRequested);
    }

    [Fact]
    public Task The_blocking_methods_need_nothing_of_the_caller_s_synchronization_context() => Task.Factory.StartNew(
        () =>
        {
            SynchronizationContext.SetSynchronizationContext(new BlockedContext());
            using (Lock.Acquire())
            {
                Assert.Null(Lock.TryAcquire(Briefly));
                Assert.Throws<TimeoutException>(() => Lock.Acquire(TimeSpan.Zero));
            }

            using var all = _locks.TryAcquireAllLocks([_name, $"{_name}/other"]);
            Assert.NotNull(all);
        },
        CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default).WaitAsync(Patience);

    [Fact]
    public async Task A_release_is_not_a_loss_and_a_second_one_spares_the_next_holder()
    {
        var first = await Lock.AcquireAsync();
        var lost = first.HandleLostToken;
        await first.DisposeAsync();
        await using var second = await Lock.AcquireAsync(TimeSpan.Zero);

        await first.DisposeAsync();
        first.Dispose();

        Assert.True(lost is { CanBeCanceled: true, IsCancellationRequested: false });
        Assert.Throws<ObjectDisposedException>(() => first.HandleLostToken);
        Assert.Null(await Lock.TryAcquireAsync());
    }

    [Fact]
    public async Task A_holder_learns_that_its_lease_was_revoked_and_may_dispose_of_the_handle_in_the_callback()
    {
        var held = await Lock.AcquireAsync();
        var disposed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        held.HandleLostToken.Register(() =>
        {
            held.Dispose();
            disposed.SetResult();
        });

        await _store.Leases.RevokeAsync((await _store.Locks.GetHolderAsync(_name))!.Lease);

        await disposed.Task.WaitAsync(Patience);
    }

    [Fact]
    public async Task A_handle_that_is_collected_as_garbage_releases_its_lock_and_reports_that()
    {
        var lost = await Task.Run(Abandon);

        await Eventually.TrueAsync(() =>
        {
            GC.Collect();
            GC.WaitForPendingFinalizers();
            return lost.IsCancellationRequested;
        });

        await using var next = await Lock.AcquireAsync(Patience);
    }

    [Fact]
    public async Task Any_text_names_a_lock_of_its_own()
    {
        await using var all = await _locks.TryAcquireAllLocksAsync(Names);

        Assert.NotNull(all);
        Assert.Throws<ArgumentNullException>(() => _locks.CreateLock(null!));
    }

    [Fact]
    public void The_names_in_the_store_never_change()
    {
        var longest = new string('x', LockClient.MaxNameBytes);

        Assert.Equal(longest, _locks.CreateLock(longest).Name);
        Assert.Equal(
            $"{longest[..300]}~1b1e95bcc37a06506d8e2564ad79eb254b10d72dac9001da3364a7e359c37a3e",
            _locks.CreateLock($"{longest}x").Name);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private CancellationToken Abandon() => Lock.Acquire().HandleLostToken;

    private Task ContendersAreAsync(int count) =>
        Eventually.TrueAsync(async () => (await _store.Locks.GetContendersAsync(_name)).Contenders.Count == count);

    /// <summary>That of a window whose thread is blocked: it runs nothing.</summary>
    private sealed class BlockedContext : SynchronizationContext
    {
        public override void Post(SendOrPostCallback d, object? state)
        {
        }
    }
}
