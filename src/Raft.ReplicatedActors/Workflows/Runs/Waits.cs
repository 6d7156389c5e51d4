using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Workflows.Runs;

/// <summary>The steps that only wait: for a date, a signal or a child.</summary>
internal static class Waits
{
    private static readonly long LastDate = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    public static Task DelayAsync(WorkflowRun run, TimeSpan time) =>
        run.BeginAsync(new StepRequest(Beginning(StepType.Delay)) { DueOf = After(time) });

    /// <summary>The date is rounded up, so that the wait never ends early.</summary>
    public static Task DelayAsync(WorkflowRun run, DateTimeOffset date)
    {
        var due = date.ToUnixTimeMilliseconds() + (date.UtcTicks % TimeSpan.TicksPerMillisecond == 0 ? 0 : 1);
        return run.BeginAsync(new StepRequest(Beginning(StepType.Delay)) { DueOf = _ => Math.Min(due, LastDate) });
    }

    public static async Task<TSignal?> ReceiveAsync<TSignal>(WorkflowRun run, TimeSpan? timeout)
    {
        var name = StoredName.Of(typeof(TSignal)).Local;
        if (typeof(TSignal).IsAbstract || typeof(TSignal) == typeof(object))
            throw run.Refuse($"waits for {name}, which no signal is exactly: use one class whose members tell the cases apart");
        var request = new StepRequest(Beginning(StepType.Signal) with { Name = name })
        {
            DueOf = timeout is { } time ? After(time) : null,
        };
        var signal = await run.BeginAsync(request).ConfigureAwait(true);
        return await run.ReadAsync<TSignal>(signal.Value, $"the signal {name}").ConfigureAwait(true);
    }

    /// <summary>The end of a child comes as a signal of its own, so it may overtake the answer to the start.</summary>
    public static async Task<TResult> RunChildAsync<TWorkflow, TResult>(WorkflowRun run, string id, StartWorkflow start)
    {
        var child = ActorKey.Of(run.Calls.Catalog.KindOf(typeof(TWorkflow)).Name, id);
        var name = run.NewChildName(child);
        await run.Calls.TellAsync<ActorOf<TWorkflow>>(id, start with { Child = name }, key: null, default).ConfigureAwait(true);
        var wait = new StepRequest(Beginning(StepType.Child) with { Name = name, Actor = child });
        var ended = await run.BeginAsync(wait).ConfigureAwait(true);
        if (ended.Text is { } refusal) throw new ActorRefusedException(refusal);
        return await run.ReadAsync<TResult>(ended.Value, $"the result of {child}").ConfigureAwait(true);
    }

    private static HistoryEntry Beginning(StepType type) => new(EntryKind.Began, At: 0) { Type = type };

    private static Func<long, long>? After(TimeSpan time)
    {
        if (time == Timeout.InfiniteTimeSpan) return null;
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        return now => Math.Min(now + (long)Math.Ceiling(time.TotalMilliseconds), LastDate);
    }
}
