using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations.Workflows;

#pragma warning disable CA1001 // The source of the token has no timer, and an abandoned function may use it at any time.

/// <summary>One attempt of a workflow's step or call, which runs beside its queue. The turn owns its outcome.</summary>
/// <param name="step">The number of the step.</param>
/// <param name="name">What the attempts that share a limit have in common, for errors.</param>
internal abstract class StepAttempt(int step, string name)
{
    private readonly CancellationTokenSource _cancellation = new();
    private volatile bool _isStopped;

    public int Step => step;

    public string Name => name;

    /// <summary>Null for no limit.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>Runs once, in the runner, when the attempt uses the workflow's services no more.</summary>
    public Action OnDone { get; set; } = static () => { };

    /// <summary>Null until it has ended.</summary>
    public StepOutcome? Outcome { get; set; }

    public IDisposable? Timer { get; set; }

    /// <summary>Runs it in the runner, unless it was stopped before that. Never throws.</summary>
    /// <param name="job">The job whose decision has begun it.</param>
    /// <returns>Null if it was stopped.</returns>
    public async Task<StepOutcome?> RunAsync(ActorJob job)
    {
        try
        {
            return _isStopped ? null : await RunAsync(job, _cancellation.Token).ConfigureAwait(true);
        }
        catch (Exception e)
        {
            // The user's code may throw anything.
            if (_isStopped) return null;
            ActorLog.StepFailed(job.Host.Log, e, job.Key, name);
            return new StepOutcome(Outcomes.Failed(FailureTexts.Of(e) ?? e.Message))
            {
                IsHopeless = e is ActorDefinitionException,
            };
        }
        finally
        {
            OnDone();
        }
    }

    /// <summary>Nobody waits for it any more.</summary>
    public void Stop(IHandlerRunner runner)
    {
        _isStopped = true;
        Timer?.Dispose();
        runner.Resume(() => UserCode.Succeeds(_cancellation.Cancel));
    }

    protected abstract Task<StepOutcome> RunAsync(ActorJob job, CancellationToken stop);
}

/// <summary>How an attempt has ended.</summary>
/// <param name="Answer">Its result, its refusal or its failure.</param>
internal sealed record StepOutcome(Outcome Answer)
{
    /// <summary>Whether an actor has given the answer, and remembers it under the id of the call.</summary>
    public bool IsOfReceiver { get; init; }

    /// <summary>Whether a copy of the call may still be on its way.</summary>
    public bool IsDoubtful { get; init; }

    /// <summary>Whether this build would fail in the same way each time.</summary>
    public bool IsHopeless { get; init; }
}
