using Raft.ReplicatedActors.Activations.Cycles;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Activations.Reports;

/// <summary>Reads what the actors of a leader are doing, when an operator asks. Used on the turn, for one term.</summary>
/// <param name="sequencer">The leader's term.</param>
/// <param name="scheduler">Runs the handlers.</param>
/// <param name="store">The group's state.</param>
internal sealed class TermReport(CommandSequencer sequencer, HandlerScheduler scheduler, ActorStore store)
{
    public const int MaxPostponed = 10;

    private const int MaxAwaited = 4;

    /// <summary>A command is slow after this time, or after a third of its time limit if that is less.</summary>
    private static readonly TimeSpan SlowAfter = TimeSpan.FromSeconds(10);

    private bool _isOver;

    private int Group => scheduler.Host.Group ?? 0;

    public void Begin() => scheduler.Host.Activity?.OnTermBegun(this, scheduler.Turns);

    public void End()
    {
        _isOver = true;
        scheduler.Host.Activity?.OnTermEnded(this);
    }

    /// <returns>Null if the term has ended since the question was posted.</returns>
    public ProcessActivity? Answer(ActivityQuestion question)
    {
        if (_isOver) return null;
        var group = new LedGroup { Number = Group, Term = sequencer.Term.Value };
        var answer = new ProcessActivity { Groups = { group } };
        if (question.Methods) return answer;
        Activation[] busy = [.. sequencer.Activations.All.Where(IsBusy)];
        var named = question.Actors.Select(sequencer.Activations.Find).OfType<Activation>().Where(IsBusy);
        Activation[] slow = [.. busy.Where(IsSlow)];
        PostponedInGroup[] postponed = [.. sequencer.CrashLoopGuard.Postponed.Current()];
        (group.Running, group.Slow, group.Postponed) = (busy.Length, slow.Length, postponed.Length);
        var mostAwaited = slow.Where(one => BehindOf(one) > 0).OrderByDescending(BehindOf)
            .Take(Math.Min(question.Oldest, LongestQueues.Max));
        answer.Running.Add(named.Union(busy.OrderBy(SinceOf).Take(question.Oldest)).Union(mostAwaited).Select(Describe));
        answer.Postponed.Add(postponed
            .OrderByDescending(one => question.Actors.Contains(one.Key))
            .Take(MaxPostponed)
            .Select(one => new PostponedInGroup(one) { Group = Group }));
        if (question.RunsOf.Length > 0) answer.Runs.Add(RunsOf(question.RunsOf));
        return answer;
    }

    private static bool IsBusy(Activation activation) => activation.Running is not null || activation.Queued > 0;

    private static int BehindOf(Activation activation) => activation.Queued - (activation.Running is null ? 1 : 0);

    /// <summary>A call within a transaction goes before the commands that wait.</summary>
    private static ActorJob NextOf(Activation activation) =>
        activation.Joining is [var joining, ..] ? joining : activation.Waiting.Peek();

    private static (WaitInGroup, IEnumerable<string>) WaitOfRunning(ActorJob job)
    {
        if (!job.HasBegun) return (WaitInGroup.Thread, []);
        var locked = job.Transaction?.Waiting
            .Where(call => call.Inner!.Value.Caller == job && call.Activation.Holder is { } holder && holder != job.Transaction)
            .Select(call => call.Key);
        if (locked?.Any() == true) return (WaitInGroup.Lock, locked);
        if (WaitCycles.AwaitedBy(job).ToArray() is [_, ..] called) return (WaitInGroup.Call, called);
        if (job.Calls is not { AwaitsQuery: true } calls) return (WaitInGroup.Code, []);
        return (WaitInGroup.Query, calls.LastQuery is { } query ? [ActorKey.Of(query.Kind, query.Name)] : []);
    }

    private (WaitInGroup, IEnumerable<string>) WaitOfNext(ActorJob job) =>
        (job.Activation.Holder ?? job.Winner) is { IsOver: false } transaction ? (WaitInGroup.Lock, [transaction.Root.Key])
        : job.Activation.AwaitsMemory ? (WaitInGroup.Memory, [])
        : sequencer.Drain.HoldsBack(job) ? (WaitInGroup.Handover, [])
        : sequencer.CrashLoopGuard.AwaitsReport(job) ? (WaitInGroup.Restart, [])
        : (WaitInGroup.Commit, []);

    private TimeSpan SinceOf(Activation activation) =>
        activation.Running?.StartedAt ?? activation.BlockedAt ?? scheduler.Turns.Now;

    private bool IsSlow(Activation activation)
    {
        var (age, limit) = (scheduler.Turns.Now - SinceOf(activation), scheduler.Host.HandlerTimeout);
        return age >= SlowAfter || (limit > TimeSpan.Zero && age >= limit / 3);
    }

    private RunningInGroup Describe(Activation activation)
    {
        var job = activation.Running ?? NextOf(activation);
        var (wait, awaited) = activation.Running is null ? WaitOfNext(job) : WaitOfRunning(job);
        return new RunningInGroup
        {
            Group = Group,
            Key = activation.Key,
            Method = job.MethodName,
            Age = (scheduler.Turns.Now - SinceOf(activation)).Ticks,
            IsSlow = IsSlow(activation),
            Wait = wait,
            Awaited = { awaited.Distinct().Take(MaxAwaited) },
            Behind = BehindOf(activation),
        };
    }

    private IEnumerable<CommandRun> RunsOf(string key) =>
        from command in store.Recent.Of(key).Take(GroupReports.MaxCommands)
        where command.Duration is not null || command.Error is not null
        select new CommandRun
        {
            Group = Group,
            Index = command.Index.Value,
            Duration = command.Duration?.Ticks ?? -1,
            Error = command.Error ?? "",
        };
}
