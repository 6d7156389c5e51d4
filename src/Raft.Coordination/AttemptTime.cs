namespace Raft.Coordination;

/// <summary>The time of one attempt to acquire a lock: how long it waits for other holders, and how long for the store.</summary>
internal sealed class AttemptTime : IDisposable
{
    /// <summary>The store answers a wait when the timeout is over, and that answer must still arrive.</summary>
    private static readonly TimeSpan LastAnswer = TimeSpan.FromSeconds(1);

    private readonly TimeProvider _time;
    private readonly long _began;
    private readonly TimeSpan _timeout;
    private readonly TimeSpan _answerTimeout;
    private readonly TimeSpan _limit;
    private readonly CancellationTokenSource? _over;

    public AttemptTime(TimeProvider time, TimeSpan timeout, TimeSpan answerTimeout)
    {
        (_time, _began, _answerTimeout) = (time, time.GetTimestamp(), Max(answerTimeout, LastAnswer));
        _timeout = timeout == Timeout.InfiniteTimeSpan ? TimeSpan.MaxValue : timeout;
        _limit = _timeout > StoreRequests.LongestTimer ? TimeSpan.MaxValue : Max(timeout + LastAnswer, answerTimeout);
        if (_limit != TimeSpan.MaxValue) _over = new CancellationTokenSource(_limit, time);
    }

    /// <summary>Cancelled when the attempt must end, even without an answer.</summary>
    public CancellationToken Over => _over?.Token ?? CancellationToken.None;

    /// <summary>How much longer it waits for other holders; negative after the timeout.</summary>
    public TimeSpan ForHolders => _timeout - _time.GetElapsedTime(_began);

    /// <summary>How long it may wait for the confirmation that it has left the queue.</summary>
    public TimeSpan ForLeaving => new(Math.Clamp((_limit - _time.GetElapsedTime(_began)).Ticks, 0, _answerTimeout.Ticks));

    public void Dispose() => _over?.Dispose();

    private static TimeSpan Max(TimeSpan one, TimeSpan other) => one > other ? one : other;
}
