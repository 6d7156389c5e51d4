using System.IO.Hashing;
using System.Text;
using Google.Protobuf;
using Raft.Actors.Deciding;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Activations.Reports;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Activations;

/// <summary>
/// Says whether a command's handler may run. A command that comes again may have ended the previous leader's process, so the log
/// notes the attempt first; a process that ends within it says so at its next start. A caller then gets a failure. A message or a
/// reminder is put off instead, because a process may have been killed for another reason, and is parked if it happens again and
/// again. A leader that outlives its term says which attempts were harmless. Used on the turn, for one term.
/// </summary>
/// <param name="scheduler">Where the handlers run.</param>
/// <param name="store">The group's state.</param>
/// <param name="leader">The leader.</param>
/// <param name="wake">Makes an actor ask again for its next job.</param>
internal sealed class CrashLoopGuard(
    HandlerScheduler scheduler, ActorStore store, IDecidingLeader leader, Action<Activation> wake)
{
    /// <summary>How long a new leader waits for the process of an unfinished attempt to restart and say how it ended.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(10);

    /// <summary>How long a message is put off after it has ended a process; four times as long after each further one.</summary>
    public static readonly TimeSpan FirstPause = TimeSpan.FromMinutes(10);

    /// <summary>How many processes a message ends before it is parked, if its group has inboxes.</summary>
    public const int MaxEndings = 3;

    /// <summary>So many fit into a command of 1 KiB.</summary>
    private const int IdsPerReport = 48;

    private const int MaxGraceDoublings = 6;
    private static readonly TimeSpan MaxPause = TimeSpan.FromDays(1);

    /// <summary>A process that exits hands its leadership over at once, long before it is back.</summary>
    private static readonly TimeSpan RestartTime = TimeSpan.FromSeconds(30);

    /// <summary>Log time loses up to raft.timer-checkpoint-interval in a crash, so a reminder can be due a second time.</summary>
    private static readonly TimeSpan LostTime = TimeSpan.FromMinutes(1);

    private readonly (TimeSpan Now, TimeSpan LogTime, DateTimeOffset Date) _began =
        (scheduler.Turns.Now, leader.LogTime, store.DateAt(scheduler.Turns.UtcNow));

    private readonly long _term = leader.Term.Value;

    /// <summary>The attempts whose entries are under way, and the actors that wait for news of an attempt.</summary>
    private readonly HashSet<Guid> _noting = [];
    private readonly Dictionary<Guid, Activation> _waiting = [];
    private readonly HashSet<Guid> _logged = [];
    private IDisposable? _timer;

    public Postponements Postponed { get; } = new(store, () => scheduler.Turns.UtcNow);

    /// <summary>Whether a job waits to learn how an earlier leader's attempt has ended.</summary>
    public bool AwaitsReport(ActorJob job) => _waiting.ContainsKey(job.AttemptId) && !_noting.Contains(job.AttemptId);

    /// <summary>Whether an earlier leader may have begun a command, although its client does not say so.</summary>
    /// <param name="call">The command.</param>
    /// <param name="dated">The reminder with a date that brings it; null if none does.</param>
    /// <param name="retried">The message of an inbox that brings it; null if none does.</param>
    public bool MayBeRepeated(Call call, DatedReminder? dated, InboxMessage? retried) => (dated?.Due ?? retried?.Due) is { } due
        ? due <= _began.Date.ToUnixTimeMilliseconds()
        : call.IsRepeated || (call.Reminder.Length > 0 && call.Due <= (_began.LogTime + LostTime).TotalMilliseconds);

    /// <summary>A job is queued. Its attempt is noted at once, so that those of a busy actor share a write.</summary>
    public void OnQueued(ActorJob job)
    {
        if (!job.IsRepeated || !scheduler.Host.NotesAttempts || !job.HasHandler) return;

        // A debugger ends its process at will, and its user wants to see the handler that has ended one.
        if (scheduler.Host.Debugging.IsOn) return;
        if (job.RepeatableId != Guid.Empty) job.AttemptId = job.RepeatableId;
        else if ((job.Identity ?? job.Command?.Identity) is { } name)
            job.AttemptId = new Guid(XxHash128.Hash(Encoding.UTF8.GetBytes(name)));
        if (job.IsMarked && store.Attempts.Find(job.AttemptId) is null) Note(job);

        // A transaction can return while a handler that it has called still runs.
        if (job.IsMarked && !job.Handler.IsTransaction) job.OnLateReturn = () => ReportSurvived([job.AttemptId]);
    }

    /// <summary>Judges the next job of an actor. If it must wait, the actor is woken later.</summary>
    public Verdict Judge(ActorJob job)
    {
        (job.Refusal, job.EndsProcess) = (null, false);
        if (job.Resumed is null && FollowsEnding(job)) return Verdict.PutOff;
        if (scheduler.Host.Runner.RefusalFor(job.Key) is { } refusal) return Reject(job, refusal);
        if (!job.IsMarked) return Verdict.GoOn;
        var attempt = store.Attempts.Find(job.AttemptId);
        if (attempt?.Term == _term) return Verdict.GoOn;
        if (attempt is null || _noting.Contains(job.AttemptId)) return Begin(job);
        return attempt.HasEnded ? AfterEnding(job, attempt) : AwaitReport(job, attempt);
    }

    /// <summary>An entry about an attempt was applied.</summary>
    public void OnNews(ByteString attempt)
    {
        var id = ReceivedMessages.IdOf(attempt);
        if (store.Attempts.Find(id) is not { } known || known.Term == _term) _noting.Remove(id);
        if (_waiting.Remove(id, out var activation)) wake(activation);
    }

    /// <summary>The term is over. The next leader need not wait for the attempts whose handlers don't run here.</summary>
    /// <param name="abandoned">The jobs that were started and have not been finished.</param>
    public void End(IEnumerable<ActorJob> abandoned)
    {
        _timer?.Dispose();
        var noted = store.Attempts.All.Where(one => one.Term == _term).Select(one => ReceivedMessages.IdOf(one.Id));
        var running = abandoned.Where(job => job is { HasBegun: true, IsAbandoned: true }).Select(job => job.AttemptId);
        foreach (var ids in noted.Union(_noting.Order()).Except(running).Chunk(IdsPerReport)) ReportSurvived(ids);
    }

    /// <summary>Whether a job can't be put off. A resumed one holds its actor, so it runs soon or ends.</summary>
    private static bool IsOfCaller(ActorJob job) =>
        job.Resumed is not null || (job.Command is not null && job.Call.Source.Length == 0);

    private static Verdict Reject(ActorJob job, string why)
    {
        if (!IsOfCaller(job)) return Verdict.PutOff;
        job.Refusal = why;
        return Verdict.GoOn;
    }

    private static ByteString ProgramOf(ActorJob job) => ActorKey.Bytes(job.Kind.Actor.Module.ModuleVersionId);

    /// <summary>Each firing of a periodic reminder is a new command, which would end processes anew.</summary>
    private bool FollowsEnding(ActorJob job) => job.Dated is { Period: > 0 } dated
        && store.Inboxes.Of(job.Key).FirstOf(Lanes.OfReminder(dated.Name)) is { EndsProcess: true };

    private Verdict AfterEnding(ActorJob job, Attempt attempt)
    {
        if (attempt.Program != ProgramOf(job)) return Begin(job);
        if (job.IsDurable && (attempt.Endings >= MaxEndings || job.Resumed is not null) && store.Format >= Formats.Inboxes)
        {
            var ended = attempt.Endings == 1 ? "A process" : $"{attempt.Endings} processes";
            job.Refusal = $"{ended} ended while {job.Call.Kind} handled {job.Call.Type}.";
            job.EndsProcess = true;
            return Verdict.GoOn;
        }

        var minutes = Math.Min(FirstPause.TotalMinutes * Math.Pow(4, attempt.Endings - 1), MaxPause.TotalMinutes);
        var until = DateTimeOffset.FromUnixTimeMilliseconds(attempt.Date).AddMinutes(minutes);
        if (scheduler.Turns.UtcNow >= until) return Begin(job);
        var why = $"A process ended while {job.Call.Kind} handled {job.Call.Type}" + (IsOfCaller(job)
            ? ", so that is not run again; the state is unchanged."
            : $". The message is kept, and runs again at {until:u} or as soon as another build of the actor's assembly leads.");
        if (_logged.Add(job.AttemptId)) scheduler.OnFailure(new ActorFailedException(why), job.Key);
        if (!IsOfCaller(job))
            Postponed.Add(job, attempt, until, "A process ended while it was handled. Another build runs it at once.");
        return Reject(job, why);
    }

    /// <summary>The wait of a message doubles, for a process that does not come back or has no folder for its marker.</summary>
    private Verdict AwaitReport(ActorJob job, Attempt attempt)
    {
        var doublings = IsOfCaller(job) ? 0 : Math.Min(attempt.Count - 1, MaxGraceDoublings);
        var age = TimeSpan.FromMilliseconds(Math.Max(0, _began.Date.ToUnixTimeMilliseconds() - attempt.Date));
        var wait = Grace * (1 << doublings);
        var left = _began.Now + (RestartTime - age > wait ? RestartTime - age : wait) - scheduler.Turns.Now;
        if (left <= TimeSpan.Zero) return Begin(job);
        if (left > Grace && !IsOfCaller(job)) return PutOff(job, attempt, left);
        _waiting[job.AttemptId] = job.Activation;
        _timer ??= scheduler.Turns.Schedule(left < Grace ? left : Grace, WakeAll);
        return Verdict.Wait;
    }

    private Verdict PutOff(ActorJob job, Attempt attempt, TimeSpan left)
    {
        const string Why = "A former leader has begun it, and has not said yet whether its process ended meanwhile.";
        Postponed.Add(job, attempt, scheduler.Turns.UtcNow + left, Why);
        return Verdict.PutOff;
    }

    private Verdict Begin(ActorJob job)
    {
        Note(job);
        _waiting[job.AttemptId] = job.Activation;
        return Verdict.Wait;
    }

    private void Note(ActorJob job)
    {
        if (!_noting.Add(job.AttemptId)) return;
        var attempt = new Attempt
        {
            Id = ActorKey.Bytes(job.AttemptId),
            Term = _term,
            Date = scheduler.Turns.UtcNow.ToUnixTimeMilliseconds(),
            Program = ProgramOf(job),
        };
        leader.Append(new ActorCommand { Groups = store.Groups, Version = store.Version, Attempt = attempt }.ToByteArray());
    }

    /// <summary>Thread-safe.</summary>
    private void ReportSurvived(Guid[] ids)
    {
        var report = scheduler.Catalog.NewCommand();
        report.Survived = new SurvivedAttempts { Term = _term, Ids = { ids.Select(ActorKey.Bytes) } };
        scheduler.Host.Report(report);
    }

    private void WakeAll()
    {
        Activation[] waiting = [.. _waiting.Values];
        _waiting.Clear();
        _timer = null;
        foreach (var activation in waiting) wake(activation);
    }
}

/// <summary>What becomes of the next job of an actor.</summary>
internal enum Verdict
{
    /// <summary>The job runs, or fails if it has a <see cref="ActorJob.Refusal"/>.</summary>
    GoOn,

    /// <summary>The job stays at the head of the queue.</summary>
    Wait,

    /// <summary>The job leaves the queue without an effect, and whoever sent it tries again later.</summary>
    PutOff,
}
