using Raft.Actors.Deciding;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Activations.Calls;
using Raft.ReplicatedActors.Activations.Cycles;
using Raft.ReplicatedActors.Activations.Decisions;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Activations.Records;
using Raft.ReplicatedActors.Activations.Reminders;
using Raft.ReplicatedActors.Activations.Transactions;
using Raft.ReplicatedActors.Activations.Workflows;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Activations;

/// <summary>
/// Runs the commands of a group during one term of its leader: one at a time for each actor, on the state that its previous
/// decisions will give it. Nothing of it outlasts the term. Used on the turn.
/// </summary>
internal sealed class CommandSequencer
{
    /// <summary>The number of commands that can wait for one actor, except in a burst.</summary>
    public const int MaxWaiting = 1024;

    private readonly HandlerScheduler _scheduler;
    private readonly ActorStore _store;
    private readonly IDecidingLeader _leader;
    private readonly DecisionWriter _writer;
    private readonly TransactionLocks _locks;
    private readonly ReminderClock _reminders;
    private readonly Screening _screening;
    private readonly UnsettledJobs _unsettled = new();
    private readonly HeldBroadcasts _broadcasts;
    private readonly JobPicker _picker;
    private readonly Func<bool> _areSlotsRepaired;
    private readonly IDisposable? _advances;
    private long _jobs;
    private bool _isOver;

    public CommandSequencer(
        HandlerScheduler scheduler, ActorStore store, Func<bool> areSlotsRepaired, IDecidingLeader leader, int maxIdle)
    {
        (_scheduler, _store, _areSlotsRepaired, _leader) = (scheduler, store, areSlotsRepaired, leader);
        (Term, Source) = (leader.Term, $"{scheduler.Host.Group}@{leader.Cluster}");
        Activations = new ActivationTable(scheduler, maxIdle);
        Memory = new CommandMemory(scheduler, Wake);
        scheduler.Memory.Short += Activations.Shed;
        (_writer, _broadcasts) = (new DecisionWriter(store, leader), new HeldBroadcasts(this, scheduler.Host.Broadcast));
        CrashLoopGuard = new CrashLoopGuard(scheduler, store, leader, Wake);
        Outbox = new OutboxLimits(leader);
        (Records, Resumptions) = (new RecordKeeper(store, this, scheduler, leader), new Resumptions(store, this, scheduler));
        (Drain, IsDrill) = (new HandlerDrain(scheduler, WakeAll), leader.Cluster.IsDrill());
        Date = store.DateAt(scheduler.Turns.UtcNow).UtcTicks;
        _locks = new TransactionLocks(scheduler, Wake);
        (Keeper, Cycles) = (new MessageKeeper(store, this), new WaitCycles(this, _locks, scheduler.Host, scheduler.Turns));
        _screening = new Screening(store, scheduler.Catalog, Keeper);
        Steps = new RunningSteps(this, scheduler);
        _reminders = new ReminderClock(this, scheduler, store.Actors, store.Inboxes);
        _picker = new JobPicker(this, scheduler, store, _locks, _unsettled);
        _reminders.Begin();
        _advances = scheduler.Host.Clock?.WhenAdvanced(() => scheduler.Turns.Post(OnClockAdvanced));
    }

    public Term Term { get; }

    /// <summary>Names the group to the actors that its handlers call.</summary>
    public string Source { get; }

    public CrashLoopGuard CrashLoopGuard { get; }

    public WaitCycles Cycles { get; }

    public CommandMemory Memory { get; }

    public OutboxLimits Outbox { get; }

    public MessageKeeper Keeper { get; }

    public RecordKeeper Records { get; }

    public Resumptions Resumptions { get; }

    public HandlerDrain Drain { get; }

    public RunningSteps Steps { get; }

    /// <summary>Whether the cluster is a restored copy in which only callers run handlers.</summary>
    public bool IsDrill { get; }

    /// <summary>The newest result of <see cref="UtcNow"/>, in ticks.</summary>
    public long Date { get; private set; }

    /// <summary>Whether the group exceeds its quota. Ticks and reminders with a date pass no other check of that.</summary>
    public bool IsFull => _leader.MaxStateBytes > 0 && _store.Bytes > _leader.MaxStateBytes;

    /// <summary>Thread-safe.</summary>
    public bool RecordsShapes => _store.Format >= Formats.Inboxes;

    /// <summary>Whether the group has indexes and stored collections. Thread-safe.</summary>
    public bool KeepsRows => _store.Format >= Formats.Rows;

    /// <summary>Whether handlers can await commands. Thread-safe.</summary>
    public bool KeepsRecords => _store.Format >= Formats.Records;

    /// <summary>The largest result that fits a reply. Thread-safe.</summary>
    public int MaxResultBytes => _leader.MaxDecisionBytes;

    public ActivationTable Activations { get; }

    /// <summary>Whether the group can trust its slots after a recovery.</summary>
    public bool AreSlotsRepaired => _areSlotsRepaired();

    /// <summary>Says whether the slot of a message is leaving; null while none is.</summary>
    public Func<Call, bool>? IsLeaving { get; set; }

    public long NextNumber() => ++_jobs;

    /// <summary>Appends a decision that no handler has made.</summary>
    /// <returns>Its number.</returns>
    public long Append(Decision decision, IPendingCommand? command = null)
    {
        (decision.Term, decision.Number) = (Term.Value, NextNumber());
        _writer.Append(decision, command);
        return decision.Number;
    }

    /// <summary>Returns the keys of the actors whose deletion is appended but not applied.</summary>
    public HashSet<string> Deleting() => _unsettled.Deleting();

    /// <summary>Returns the date, which stands still while the clock is behind one that a handler has seen.</summary>
    public DateTimeOffset UtcNow() => new(Date = ActorStore.Advance(Date, _scheduler.Turns.UtcNow.UtcTicks), TimeSpan.Zero);

    /// <summary>Queues a command for its actor.</summary>
    /// <param name="call">The command.</param>
    /// <param name="command">Gets the decision; null if nobody waits for it.</param>
    /// <param name="dated">The reminder with a date that brings the command.</param>
    /// <param name="timer">The timer that brings it.</param>
    /// <param name="retried">The message of an inbox that brings it.</param>
    /// <returns>The job; null if a limit is reached, and then the command is not answered.</returns>
    public ActorJob? Submit(
        Call call,
        IPendingCommand? command,
        DatedReminder? dated = null,
        ActivationTimer? timer = null,
        InboxMessage? retried = null)
    {
        if (!AreSlotsRepaired || IsLeaving?.Invoke(call) == true || (IsDrill && command is null)) return null;
        Resumptions.OnRepaired();
        var activation = Activations.Wake(ActorKey.Of(call.Kind, call.Name), isAwaited: call.Chain.Count > 0);
        var own = call.Type == OwnHandler.Importing.Name ? OwnHandler.Importing : timer?.Handler;
        var found = own is not null && _scheduler.Catalog.Find(call.Kind) is { } kind
            ? (kind, own)
            : _scheduler.Catalog.FindHandler(FilterRuns.Unmarked(call), isCommand: true, _store.Version);
        var isQuick = command is not null && found is { Handler.IsAsynchronous: false };
        if (activation is null || (activation.Waiting.IsFull && !(isQuick && _picker.TakesBurst(activation)))) return null;
        var job = new ActorJob(this, _scheduler, activation, call, found)
        {
            Command = command,
            Dated = dated,
            Timer = timer,
            Retried = retried,
            IsRepeated = command is { IsRepeated: true } || CrashLoopGuard.MayBeRepeated(call, dated, retried),
            Version = _store.Version,
            UtcNow = new DateTimeOffset(Date, TimeSpan.Zero),
        };
        if (Resumptions.Join(job) is not { } resumed) return Queue(job, isFirst: false);
        if (activation.Running == resumed) Acknowledge(resumed);
        return resumed;
    }

    /// <summary>Returns a job that finishes an attempt of a command; null if its actor is leaving.</summary>
    public ActorJob? NewResumed(Call call, RecordStart start, DatedReminder? dated, InboxMessage? retried)
    {
        if (IsLeaving?.Invoke(call) == true) return null;
        var activation = Activations.Wake(ActorKey.Of(call.Kind, call.Name), isAwaited: true, isBegun: true)!;
        var found = _scheduler.Catalog.FindHandler(call, isCommand: true, _store.Version);
        return new ActorJob(this, _scheduler, activation, call, found)
        {
            Resumed = start,
            Identity = start.Identity,
            Dated = dated,
            Retried = retried,
            IsRepeated = true,
            Version = _store.Version,
            UtcNow = new DateTimeOffset(Date, TimeSpan.Zero),
        };
    }

    /// <summary>Puts a job into the queue of its actor.</summary>
    public ActorJob Queue(ActorJob job, bool isFirst)
    {
        var activation = job.Activation;
        CrashLoopGuard.OnQueued(job);
        if (isFirst) activation.Waiting.AddFirst(job);
        else activation.Waiting.Add(job);
        Pump(activation);
        if (job.Call.Chain.Count > 0 && activation.Waiting.Count > 0) Cycles.Watch(activation);
        return job;
    }

    /// <summary>Queues a call that a handler makes within a transaction.</summary>
    public void Join(ActorJob caller, Call call, bool isCommand, TaskCompletionSource<Outcome> answer)
    {
        var transaction = caller.Transaction!;
        var isOpen = !_isOver && transaction is { IsOver: false, Yields: false } && caller.Activation.Running == caller;
        if (!isOpen || Activations.Wake(ActorKey.Of(call.Kind, call.Name), isAwaited: true) is not { } activation)
        {
            _scheduler.Answer(answer, Outcomes.Failed(isOpen ? "Too many actors of the group are busy." : Transaction.Ended));
            return;
        }

        var found = _scheduler.Catalog.FindHandler(call, isCommand, caller.Version);
        var job = new ActorJob(this, _scheduler, activation, call, found)
        {
            Inner = (answer, caller),
            Transaction = transaction,
            IsRepeated = caller.IsRepeated,
            AttemptId = caller.AttemptId,
            Version = caller.Version,
        };
        transaction.OnCalled(job);
        Pump(activation);
        _locks.BreakCycles(transaction);
        if (activation.Joining is { Count: > 0 }) Cycles.Watch(activation);
    }

    /// <summary>Refuses a job in the queue of a busy actor. That changes nothing, so it need not wait its turn.</summary>
    public void RefuseOutOfTurn(ActorJob job, Outcome refusal)
    {
        if (job.Activation.Running is { Follower: not null }) return;
        job.Activation.Waiting.Remove(job);
        job.Give(_store.Actors.Find(job.Key), instance: null);
        job.Conclude(refusal, isHandled: false);
        Append(job);
        Pump(job.Activation);
    }

    /// <summary>A job that was started has ended.</summary>
    public void OnEnded(ActorJob job)
    {
        _scheduler.OnEnded(job);
        var activation = job.Activation;
        if (_isOver || activation.IsEvicted)
        {
            _scheduler.End(job.Kept);
            if (job.Inner is { } inner) _scheduler.Answer(inner.Answer, Outcomes.Failed(Transaction.Ended));
            return;
        }

        activation.Running = job.IsFollowed ? activation.Waiting.Dequeue() : null;
        var growsTo = Memory.Keep(job);
        if (activation.Running is { } follower) _scheduler.Watch(follower);
        else if (!job.UsesCommandObject || growsTo > 0) _scheduler.End(job.Kept);
        else activation.Instance = job.Kept;
        if (growsTo == 0) Finish(job);
        else activation.Waiting.AddFirst(job.Again(growsTo));
        Pump(activation);
    }

    /// <summary>A decision of this term has reached the state machine, or never will.</summary>
    /// <param name="number">The decision's number.</param>
    /// <param name="isApplied">Whether it has taken effect.</param>
    /// <param name="answer">What its caller gets.</param>
    public void OnSettled(long number, bool isApplied, ReadOnlyMemory<byte> answer)
    {
        Records.OnSettled(number, isApplied);
        if (_unsettled.Take(number) is not { } job) return;
        if (job.Command is LocalCommand local) local.End(isApplied ? answer : default(ReadOnlyMemory<byte>?));
        OnLeft(job, isApplied);
        if (!isApplied) Resumptions.Resume(job);
        if (isApplied) ActivationTimer.OnApplied(job);
        if (isApplied) _broadcasts.OnApplied(job);
        if (isApplied && !job.IsIgnored && !job.IsBehind) _store.Recent.Complete(job.Key, job.Duration, job.DescribeFailure());
        if (isApplied && job.Change.Rows is not null) job.After!.Value.Rows!.Overlay!.OnApplied();

        // A client that is there takes its command out of the inbox at once.
        if (isApplied && job.Change.Inbox?.Kept is { } kept
            && !(kept.IsUntold && job is { Command: { }, Call.CallId.IsEmpty: true }))
            _scheduler.Host.OnKept(job.Call, kept);
        var isSound = isApplied || job.IsIgnored;
        if (job.Transaction is null) Settle(job.Activation, isSound);
        else job.Transaction.Held.ForEach(held => Settle(held, isSound));
    }

    /// <summary>A job has left its actor: its decision was applied, or it has had no effect.</summary>
    public void OnLeft(ActorJob job, bool isApplied)
    {
        _reminders.OnSettled(job, isApplied);
        Drain.OnLeft(job);
        Steps.OnLeft(job, isApplied);
    }

    /// <summary>The term is over: nothing that was not applied counts.</summary>
    public void End()
    {
        _isOver = true;
        _advances?.Dispose();
        _reminders.End();
        Cycles.End();
        ActorJob[] running = [.. Activations.All.Select(activation => activation.Running).OfType<ActorJob>()];
        foreach (var activation in Activations.All) activation.Abandon("The node is no longer the leader.");
        CrashLoopGuard.End(running);
        Records.End();
        Resumptions.End();
        Drain.End();
        Steps.Stop(static _ => true);
        Activations.Clear();
        _scheduler.Memory.Short -= Activations.Shed;
    }

    /// <summary>An actor leaves the group. Its decisions that are appended count, and nothing else.</summary>
    /// <returns>The jobs that have got no decision.</returns>
    public List<ActorJob> Evict(Activation activation)
    {
        Records.Flush();
        var jobs = activation.Evict();
        foreach (var job in jobs)
        {
            OnLeft(job, isApplied: false);
            Resumptions.OnEnded(job);
        }

        Activations.Remove(activation);
        return jobs;
    }

    /// <summary>An entry that is no decision has changed inboxes.</summary>
    public void OnInboxesChanged() => _reminders.OnDatesChanged();

    /// <summary>Actors have arrived, with their reminders and the date that they have seen.</summary>
    public void OnArrived()
    {
        Date = Math.Max(Date, _store.DateAt(_scheduler.Turns.UtcNow).UtcTicks);
        _reminders.Begin();
    }

    /// <summary>An actor without jobs may have been removed meanwhile.</summary>
    public void Wake(Activation activation)
    {
        if (!_isOver && Activations.Find(activation.Key) == activation) Pump(activation);
    }

    private void OnClockAdvanced()
    {
        if (_isOver) return;
        _reminders.OnDatesChanged();
        foreach (var activation in Activations.All) ActivationTimer.OnClockAdvanced(activation);
    }

    private void WakeAll()
    {
        foreach (var activation in Activations.All.Where(one => one.Waiting.Count > 0).ToArray()) Wake(activation);
    }

    private void Acknowledge(ActorJob job)
    {
        if (job.IsDurable && Drain.Count > _scheduler.Host.HeldDeliveries) Records.Acknowledge(job, _writer.EnvelopeOf(job));
    }

    private void Settle(Activation activation, bool isApplied)
    {
        _broadcasts.OnSettled(activation, isApplied);
        if (--activation.Unsettled == 0) activation.ChangesTimers = false;
        if (!isApplied) activation.MustSettle = activation.IsSpoiled = true;
        if (!activation.IsEvicted) Pump(activation);
    }

    /// <summary>Starts the actor's next job if it can start, after answering those that need no handler.</summary>
    private void Pump(Activation activation)
    {
        while (activation.Running is null && _picker.Next(activation) is { } job)
        {
            job.Give(activation.Tentative, instance: null);
            Records.Load(job);
            if (Resumptions.RefusesOtherUser(job)) continue;
            if (!_screening.IsAnswered(job))
            {
                Start(job);
                return;
            }

            Finish(job);
        }

        if (activation.Running is null) Memory.OnPaused(activation);
        activation.BlockedAt = activation is { Running: null, Queued: > 0 } ? activation.BlockedAt ?? _scheduler.Turns.Now : null;
        if (!activation.IsIdle) return;
        _scheduler.DropIfSpoiled(activation);
        Activations.Rest(activation);
    }

    private void Start(ActorJob job)
    {
        var activation = job.Activation;
        job.Give(activation.Tentative, job.UsesCommandObject ? activation.Instance : null);
        if (job.UsesCommandObject) activation.Instance = null;
        (job.Time, job.UtcNow, job.Follower) = (_leader.LogTime + _scheduler.Host.Lead, UtcNow(), null);
        (activation.Running, activation.BlockedAt) = (job, null);
        if (job.Record?.First is { } first)
            (job.Time, job.UtcNow, job.Version) = (new(first.Time), new(first.Date, TimeSpan.Zero), first.Version);
        if (job.Handler.IsAsynchronous)
        {
            job.Identity ??= job.NewIdentity();
            Drain.OnStarted(job);
            Acknowledge(job);
        }
        else if (job.IsOfWorkflow)
        {
            job.Steps = Steps.Open(job);
        }
        else if (job.Inner is null && job.UsesCommandObject && job.Record is null)
        {
            job.AddFollowers();
        }

        _scheduler.Start(job);
    }

    /// <summary>Appends the decision of a job that has ended, or gives its answer to its caller within a transaction.</summary>
    private void Finish(ActorJob job)
    {
        Records.Flush();
        var transaction = job.Transaction;
        if (transaction?.Root == job) _locks.OnEnded(transaction);
        Resumptions.OnEnded(job);
        if (transaction is { Yields: true } && job.Inner is null)
        {
            Repeat(job);
            return;
        }

        if (job.Inner is null) transaction?.End(job);
        Records.Review(job);
        _scheduler.Count(job);
        if (Rehearses(job)) return;
        job.Timer?.Await(job.Outcome.HasFailed);
        if (job.IsIdleTick)
        {
            ActivationTimer.OnApplied(job);
            _broadcasts.OnIdleTick(job);
            Drain.OnLeft(job);
            return;
        }

        if (job.Inner is { } inner)
        {
            job.Activation.Tentative = job.After;
            job.Activation.IsSpoiled |= transaction!.IsOver;
            _scheduler.Answer(inner.Answer, transaction.OnAnswered(job));
            return;
        }

        if (Keeper.Review(job) is { } why)
        {
            GiveUp(job, why);
        }
        else
        {
            job.Activation.Tentative = job.After;
            Append(job);
        }
    }

    /// <summary>In a test, a handler that has awaited a command runs again as it would after a failover.</summary>
    private bool Rehearses(ActorJob job)
    {
        if (_scheduler.Host.OnRehearsalFailed is null || job is not { Resumed: null, Timer: null, Record.Parts: > 0 }
            || job.IsIgnored || !job.HasBegun || !job.Outcome.IsFinal())
            return false;
        var activation = job.Activation;
        (activation.MustSettle, activation.IsSpoiled) = (true, true);
        activation.Unsettled++;
        Records.Open(job, _ =>
        {
            if (_isOver || activation.IsEvicted) return;
            Drain.OnLeft(job);
            if (Resumptions.Resume(job) is { } second) (second.Command, second.IsRehearsal) = (job.Command, true);
            else GiveUp(job, "The command was discarded.");
            Settle(activation, isApplied: false);
        });
        return true;
    }

    private void Repeat(ActorJob job)
    {
        var next = job.Again();
        job.Transaction!.End(job);
        Drain.OnLeft(job);
        job.Activation.Waiting.AddFirst(next);
        foreach (var call in job.Transaction.YieldsTo.Reverse()) JobPicker.Prefer(call);
        foreach (var held in job.Transaction.Held) Settle(held, isApplied: true);
    }

    private void Append(ActorJob job)
    {
        var activation = job.Activation;
        _unsettled.Add(job);
        if (job.Transaction is null) activation.Unsettled++;
        var isLarge = _writer.Append(job);
        activation.MustSettle |= isLarge || job.MustSettle || job.Change.Inbox is not null;
        activation.IsSpoiled |= job.Change.IsDeleted;
        activation.ChangesTimers |= job.ChangesTimers;
    }

    /// <summary>A message or reminder gets no decision, so it comes again after a pause.</summary>
    private void GiveUp(ActorJob job, string why)
    {
        job.Command?.GiveUp(why);
        OnLeft(job, isApplied: false);
        foreach (var held in job.Transaction?.Held ?? []) Settle(held, isApplied: true);
    }
}
