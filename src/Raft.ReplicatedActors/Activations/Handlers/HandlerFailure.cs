using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Shapes;

namespace Raft.ReplicatedActors.Activations.Handlers;

/// <summary>
/// Says why a handler must not run, and turns what one has thrown into its answer. Used on the handler's thread.
/// </summary>
internal static class HandlerFailure
{
    /// <summary>Throws if this build would misread the job's message or actor, or if the handler is known to be wrong.</summary>
    public static void ThrowIfUnfit(HandlerJob job)
    {
        job.Catalog.RequireUnedited();
        var (call, shapes) = (job.Call, job.Scheduler.Shapes);
        if (job.Handler is not OwnHandler)
        {
            // A stored message without a shape is from an earlier release; a caller's may be from any build.
            var id = call.ShapeId != 0 || job.IsDurable ? call.ShapeId : ShapeHistory.Untold;
            var reader = job.Catalog.Shapes.Of(job.Kind, job.Handler);
            if (shapes.History.FindMisreading(reader, call.Message.Memory, id, call.Shape) is { } why)
                throw Outcomes.Unreadable(why).ToException();
        }

        if (shapes.HeldKinds is { Count: > 0 } kinds && kinds.TryGetValue(job.Kind, out var held)
            && (job.Before is null || held.HasStoredActors))
            throw Outcomes.Unreadable(held.Why).ToException();
        if (!job.IsQuery && job.Handler.Method.Mistake is { } mistake) throw new ActorDefinitionException(mistake);
    }

    /// <summary>An answer that the handler got from another actor, and did not catch, keeps its reason.</summary>
    public static Handled Of(HandlerJob job, Exception failure)
    {
        if (job.Transaction is { Yields: true }) return new Handled(Outcomes.Failed(Transactions.Transaction.Ended));

        // Any exception may stem from an outdated cache. A message then waits for the next process, and loses no attempt.
        if (job.Catalog.HotReload?.Refusal is { } edited) return new Handled(Outcomes.Unreadable(edited));
        var passed = Outcomes.Of(failure);
        if (passed is { HasRefused: true })
            return new Handled(new Outcome { Refused = passed.Refused, Setback = passed.Setback })
            {
                Explanation = FailureTexts.Of(failure),
            };

        // During a deploy, a follower meets this in each query that the leader then answers.
        if (job.IsQuery && passed is { Setback: Setback.Unsupported } && failure.InnerException is null)
            job.Scheduler.OnQueryUnsupported(passed.Failed);
        else if (!job.IsAbandoned && !HandlerExceptions.IsDeclared(failure, job.Handler))
            job.Scheduler.OnFailure(failure, job.Key);
        else if (job.IsAbandoned && failure is ThreadInterruptedException)
            job.Scheduler.OnFailure(
                new TimeoutException($"The handler of {job.Call.Type} was blocked here after its time.", failure), job.Key);
        var outcome = passed is null ? Outcomes.Failed(job.Kind.Name, failure) : Outcomes.Failed(passed.Failed);
        outcome.Thrown = passed is null && failure is not ActorDefinitionException
            ? HandlerExceptions.Describe(failure)
            : passed?.Thrown;
        outcome.Setback = passed?.Setback ?? (IsReadable(job) ? Setback.None : Setback.Unsupported);
        return new Handled(outcome)
        {
            Error = passed is null ? $"{failure.GetType().Name}: {failure.Message}" : null,
            Explanation = FailureTexts.Of(failure),
        };
    }

    /// <summary>Whether the message can be read. The type of an exception does not tell: a handler may throw any.</summary>
    private static bool IsReadable(HandlerJob job) =>
        UserCode.Succeeds(() => job.Handler.Decode(job.Catalog.Codec, job.Call.Message.Memory));
}
