using Raft.Coordination;
using Xunit;

namespace Raft.Actors.Tests.Groups;

/// <summary>
/// A contender whose store stops answering. The tests leave xUnit's synchronization context, so that all continuations have run
/// when the clock has advanced.
/// </summary>
public sealed class LockOutageTests
{
    private static readonly LockOptions Lasting = new() { TimeToLive = TimeSpan.FromMinutes(10) };
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly ManualTime _time = new();

    [Theory]
    [InlineData(0, 0, 5)]
    [InlineData(1, 0, 5)]
    [InlineData(1, 30, 31)]
    [InlineData(2, 30, 31)]
    public Task An_attempt_ends_near_its_timeout_and_reports_the_outage(int answers, int timeout, int end) => Task.Run(() =>
    {
        var attempt = new Coordinator(new FailingStore(answers), _time).TryAcquireAsync("job", timeout * Second, Lasting);

        _time.Advance((end - 1) * Second);
        Assert.False(attempt.IsCompleted);
        _time.Advance(Second);

        var outage = Assert.IsType<IOException>(attempt.Exception?.InnerException);
        Assert.Contains("did not answer", outage.Message, StringComparison.Ordinal);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task An_abandoned_attempt_leaves_the_queue_when_the_store_is_back(bool isCancelled) => Task.Run(() =>
    {
        var store = new FailingStore(answers: 1);
        using var caller = new CancellationTokenSource();
        var attempt = new Coordinator(store, _time)
            .TryAcquireAsync("job", isCancelled ? TimeSpan.MaxValue : TimeSpan.Zero, Lasting, caller.Token);
        if (isCancelled) caller.Cancel();
        _time.Advance(Lasting.AnswerTimeout);
        Assert.Equal((true, isCancelled, false), (attempt.IsCompleted, attempt.IsCanceled, store.IsRevoked));

        store.Answers = 1;
        _time.Advance(Second);

        Assert.True(store.IsRevoked);
    });

    /// <summary>Answers some requests. Then revocations fail, and other requests wait until they are cancelled.</summary>
    private sealed class FailingStore(int answers) : ICoordinationStore
    {
        private static readonly LockState Waiting = new(LockStatus.Waiting, FencingToken: 2, Holder: null);

        public int Answers { get; set; } = answers;

        public bool IsRevoked { get; private set; }

        public Task<long> GrantLeaseAsync(TimeSpan timeToLive, CancellationToken cancellationToken) =>
            AnswerAsync(1L, cancellationToken);

        public Task<TimeSpan?> KeepAliveAsync(long lease, CancellationToken cancellationToken) =>
            AnswerAsync<TimeSpan?>(Lasting.TimeToLive, cancellationToken);

        public Task<bool> RevokeLeaseAsync(long lease, CancellationToken cancellationToken) =>
            Answers > 0 ? Task.FromResult(IsRevoked = true) : throw new IOException();

        public Task<LockState> EnqueueAsync(
            string name, long lease, ReadOnlyMemory<byte> value, CancellationToken cancellationToken) =>
            AnswerAsync(Waiting, cancellationToken);

        public Task<LockState> WaitForLockAsync(string name, long lease, TimeSpan wait, CancellationToken cancellationToken) =>
            AnswerAsync(Waiting, cancellationToken);

        public Task<bool> ProclaimAsync(
            string name, long lease, ReadOnlyMemory<byte> value, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

        public Task<LockContender?> WaitForHolderAsync(
            string name, long revision, TimeSpan wait, CancellationToken cancellationToken) => throw new NotSupportedException();

        public bool IsTransient(Exception failure) => failure is IOException;

        private Task<T> AnswerAsync<T>(T answer, CancellationToken cancellationToken)
        {
            if (Answers-- > 0) return Task.FromResult(answer);
            var silence = new TaskCompletionSource<T>();
            cancellationToken.Register(() => silence.SetCanceled(cancellationToken));
            return silence.Task;
        }
    }
}
