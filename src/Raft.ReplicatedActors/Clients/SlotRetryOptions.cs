using Raft.Actors.Clients;

namespace Raft.ReplicatedActors.Clients;

/// <summary>How a process waits for slots that are moving.</summary>
/// <param name="Timeout">How long a request waits.</param>
/// <param name="Clock">A clock of the process that never goes back.</param>
/// <param name="Pause">Waits.</param>
internal sealed record SlotRetryOptions(TimeSpan Timeout, Func<TimeSpan> Clock, Func<TimeSpan, CancellationToken, Task> Pause)
{
    public SlotWait Begin() => new(this);
}

/// <summary>The wait of one request. Most moves take milliseconds, so its pauses begin short.</summary>
/// <param name="retry">The process's limit and clock.</param>
internal sealed class SlotWait(SlotRetryOptions retry)
{
    private static readonly TimeSpan MaxPause = TimeSpan.FromMilliseconds(64);

    private TimeSpan _pause = TimeSpan.FromMilliseconds(2);
    private TimeSpan? _began;

    /// <exception cref="RaftUnavailableException">The time is up.</exception>
    public Task PauseAsync(CancellationToken cancellationToken)
    {
        if (retry.Clock() - (_began ??= retry.Clock()) >= retry.Timeout)
            throw new RaftUnavailableException(
                $"Actors are moving to another group, and have not arrived within {retry.Timeout.TotalMilliseconds} ms, or they "
                + "are being restored; this attempt changed nothing.");
        if (_pause < MaxPause) _pause *= 2;
        return retry.Pause(_pause, cancellationToken);
    }
}
