using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Activations.Workflows;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Workflows.Runs;

namespace Raft.Hosting.Tests.Workflows;

public sealed class AttemptTests
{
    [Fact]
    public async Task An_attempt_that_is_stopped_before_its_turn_never_begins()
    {
        var attempt = new Counted();

        attempt.Stop(new IdleRunner());

        Assert.Null(await attempt.RunAsync(job: null!));
        Assert.Equal(0, attempt.Runs);
    }

    [Fact]
    public void A_call_gets_a_new_id_only_after_a_failure_that_its_receiver_remembers()
    {
        var step = new OpenStep(Guid.Empty, new HistoryEntry(EntryKind.Began, At: 0, Step: 1) { Type = StepType.Command });

        step.Add(new HistoryEntry(EntryKind.Interrupted, At: 0, Step: 1) { Due = 0 });
        step.Add(new HistoryEntry(EntryKind.Failed, At: 0, Step: 1) { Due = 0 });
        Assert.Equal(step.FirstCallId, step.CallId);
        step.Add(new HistoryEntry(EntryKind.Failed, At: 0, Step: 1) { Due = 0, IsAnswer = true });
        Assert.NotEqual(step.FirstCallId, step.CallId);
    }

    private sealed class Counted() : StepAttempt(step: 1, "the step")
    {
        public int Runs { get; private set; }

        protected override async Task<StepOutcome> RunAsync(ActorJob job, CancellationToken stop)
        {
            Runs++;
            return new StepOutcome(Outcomes.Done(default));
        }
    }

    private sealed class IdleRunner : IHandlerRunner
    {
        public void Run(HandlerJob job) => throw new NotSupportedException();

        public void Resume(Action action)
        {
        }
    }
}
