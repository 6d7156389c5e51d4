using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations.Calls;

/// <summary>
/// Sends the calls of a command's handler until they are answered or its time is up. Their failure would fail the handler, and so
/// spend an attempt of the message or reminder that drove it. The receiver recognises a command by its id or its key.
/// Thread-safe.
/// </summary>
/// <param name="job">The handler's job.</param>
/// <param name="requireOpen">Throws if the job has ended.</param>
internal sealed class CallAttempts(ActorJob job, Action requireOpen)
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(1);

    /// <summary>Why a call last had to wait, as a sentence; null if none had to.</summary>
    public string? Obstacle { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <returns>The answer, and whether another copy may still arrive.</returns>
    public async Task<(Outcome Outcome, bool IsDoubtful)> SendAsync(
        Call call, IdempotencyKey? key, ReadConsistency? consistency, CancellationToken stop)
    {
        var hold = job.Host.Hold;
        if (consistency is null && hold.Thawed is { IsCompleted: false } before)
            await job.PauseUntilAsync(before).ConfigureAwait(true);
        var answer = await RepeatAsync(call, key, consistency, stop).ConfigureAwait(true);
        if (hold.Thawed is { IsCompleted: false } after) await job.PauseUntilAsync(after).ConfigureAwait(true);
        return answer;
    }

    /// <summary>A backup does not hold it, because what stays in the group is in one snapshot.</summary>
    /// <returns>Null if the leader has not taken it.</returns>
    public async Task<Outcome?> TrySendAsync(Call call, LocalSender local, CancellationToken stop)
    {
        try
        {
            return await job.Host.Calls().SendAsync(call, key: null, consistency: null, stop, local).ConfigureAwait(true);
        }
        catch (Exception e) when (e is RaftClientException || Outcomes.Of(e) is not null)
        {
            return Outcomes.Of(e);
        }
    }

    private async Task<(Outcome, bool)> RepeatAsync(
        Call call, IdempotencyKey? key, ReadConsistency? consistency, CancellationToken stop)
    {
        var isDoubtful = false;
        for (var pause = FirstPause; ; pause = 2 * pause < MaxPause ? 2 * pause : MaxPause)
        {
            try
            {
                stop.ThrowIfCancellationRequested();
                return (await job.Host.Calls().SendAsync(call, key, consistency, stop).ConfigureAwait(true), isDoubtful);
            }
            catch (Exception e) when (Outcomes.Of(e) is { } outcome)
            {
                return (outcome, isDoubtful);
            }
            catch (RaftClientException e) when (e is not (RequestRefusedException or OutcomeUnknownException { IsFinal: true }))
            {
                isDoubtful |= e is not (OverloadedException or NoSpaceException);
                Obstacle = $"Its call of {call.Type} was held up: {e.Message}";
            }

            job.Record?.SaveAnswers();
            await job.PauseAsync(pause, stop).ConfigureAwait(true);
            requireOpen();
        }
    }
}
