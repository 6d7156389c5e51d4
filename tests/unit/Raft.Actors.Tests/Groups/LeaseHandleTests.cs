using Raft.Coordination;
using Xunit;

namespace Raft.Actors.Tests.Groups;

/// <summary>The holder of a lease whose store has stopped answering.</summary>
public sealed class LeaseHandleTests
{
    private static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(10);

    private readonly ManualTime _time = new();

    /// <summary>In xUnit's synchronization context the renewals would go on in another thread, and race the timer.</summary>
    [Fact]
    public Task A_callback_that_throws_when_the_time_is_up_does_not_reach_the_timer_s_thread() => Task.Run(async () =>
    {
        var lease = await new Coordinator(new SilentStore(), _time).KeepLeaseAsync(TimeToLive);
        var isTold = false;
        lease.Lost.Register(() => isTold = true);
        lease.Lost.Register(() => throw new InvalidOperationException("The holder's own bug."));
        _time.Advance(TimeToLive / 2);

        _time.Advance(TimeToLive / 2);

        Assert.True(isTold);
    });

    [Fact]
    public async Task After_a_pause_of_the_process_the_clock_shows_the_loss_before_any_timer_has_run()
    {
        var lease = await new Coordinator(new SilentStore(), _time).KeepLeaseAsync(TimeToLive);

        _time.Now += TimeToLive;

        Assert.Equal((false, false), (lease.IsAlive, lease.Lost.IsCancellationRequested));
    }

    /// <summary>Grants a lease, and never answers a keep-alive.</summary>
    private sealed class SilentStore : ICoordinationStore
    {
        public Task<long> GrantLeaseAsync(TimeSpan timeToLive, CancellationToken cancellationToken) => Task.FromResult(1L);

        public Task<TimeSpan?> KeepAliveAsync(long lease, CancellationToken cancellationToken) =>
            new TaskCompletionSource<TimeSpan?>().Task;

        public Task<bool> RevokeLeaseAsync(long lease, CancellationToken cancellationToken) => throw new NotSupportedException();

        public Task<LockState> EnqueueAsync(
            string name, long lease, ReadOnlyMemory<byte> value, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public Task<LockState> WaitForLockAsync(string name, long lease, TimeSpan wait, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public Task<bool> ProclaimAsync(
            string name, long lease, ReadOnlyMemory<byte> value, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public Task<LockContender?> WaitForHolderAsync(
            string name, long revision, TimeSpan wait, CancellationToken cancellationToken) => throw new NotSupportedException();

        public bool IsTransient(Exception failure) => true;
    }
}
