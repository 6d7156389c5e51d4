using System.Diagnostics;
using Google.Protobuf;
using Raft.Actors.Deciding;
using Raft.Actors.Protocol;
using Raft.Actors.Telemetry;
using Raft.ReplicatedActors.Activations.Calls;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Requests;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Activations.Records;

/// <summary>
/// Takes the records of running handlers into the log, and decides what becomes of each when its run ends
/// (docs/design/actors.md). Used on the turn, for one term.
/// </summary>
/// <param name="store">The group's state.</param>
/// <param name="sequencer">The leader's term.</param>
/// <param name="scheduler">Runs the handlers.</param>
/// <param name="leader">The leader.</param>
internal sealed class RecordKeeper(
    ActorStore store, CommandSequencer sequencer, HandlerScheduler scheduler, IDecidingLeader leader)
{
    /// <summary>What waits for each appended part, by the number of its decision.</summary>
    private readonly Dictionary<long, Action<bool>> _unsettled = [];

    /// <summary>Steps that wait for their receivers' entries, to share a write with them.</summary>
    private readonly Queue<(ActorJob Job, Saving Saving)> _deferred = new();
    private bool _isFlushing;
    private bool _isOver;

    /// <summary>Takes a command as if a client had sent it.</summary>
    public Action<IPendingCommand> Accept { private get; set; } = null!;

    /// <summary>Returns the user to whom the idempotency key of a command belongs.</summary>
    public static string OwnerOf(Call call) => RequestValues.Parse(call.Request)?.Owner ?? "";

    /// <summary>Gives a job that is next its record, if its handler can await commands or an earlier one has.</summary>
    public void Load(ActorJob job)
    {
        if (job.Inner is not null || job.RunsOnlyFilters) return;
        var canAwait = job is { HasHandler: true, Handler.CanAwaitCommands: true };
        var mayBeStored = job.Resumed is not null || sequencer.IsDrill
            || (store.Records.Resting > 0 && (canAwait || job.MayHaveRun));
        if (!canAwait && !mayBeStored && job.Call.Awaited.Count == 0) return;
        var identity = job.Identity ?? job.NewIdentity();
        var head = mayBeStored ? store.Records.Find(job.Key, RecordIds.Of(identity, job.Key)) : null;
        if (head is null && !canAwait && job.Resumed is null && job.Call.Awaited.Count == 0) return;
        job.Identity = identity;
        job.Record = new HandlerRecord(
            job,
            head,
            head is not null ? [.. store.Records.PartsOf(job.Key, head)]
                : job.MayHaveRun && FormerJournal.Of(job, store.Calls) is { } former ? [former]
                : [])
        {
            Former = sequencer.Resumptions.FormerOf(job),
        };
    }

    /// <summary>Gives the leader a command of one of its handlers, behind the entry with its step. Thread-safe.</summary>
    public Task<ReadOnlyMemory<byte>> SendAsync(ActorJob job, Saving saving, ActorCommand command, CancellationToken stop)
    {
        var trace = Activity.Current is { } span ? Spans.ParentOf(span) : default(TraceParent?);
        var receiver = ActorKey.Of(command.Call.Kind, command.Call.Name);
        var local = new LocalCommand(command.ToByteArray(), trace, leader, scheduler.Host.Runner);
        scheduler.Turns.Post(() =>
        {
            if (_isOver || job.Activation.Running != job || sequencer.IsFull || local.Command.Length > leader.MaxCommandBytes)
            {
                local.Pass();
                return;
            }

            _deferred.Enqueue((job, saving));
            Accept(local);
            if (sequencer.Activations.Find(receiver)?.Running?.Command != local) Flush();
        });
        return local.WaitAsync(stop);
    }

    /// <summary>Appends the steps whose receivers are running, before any entry that may rest on them.</summary>
    public void Flush()
    {
        if (_isFlushing) return;
        _isFlushing = true;
        while (_deferred.TryDequeue(out var one)) Save(one.Job, one.Saving);
        _isFlushing = false;
    }

    /// <summary>Appends what a handler's commands wait for.</summary>
    public void Save(ActorJob job, Saving saving)
    {
        Flush();
        if (job.Record!.Awaits(saving) && !_isOver && !job.Activation.IsEvicted) Open(job);
        else if (job.Record.Parts <= saving.Part || job.IsEnded) Settle(saving, isApplied: false);
    }

    /// <summary>Appends what is not saved of a job's record, which is open from then on.</summary>
    /// <param name="job">The job.</param>
    /// <param name="then">Learns whether the entry has taken effect.</param>
    public void Open(ActorJob job, Action<bool>? then = null)
    {
        Flush();
        var decision = new Decision();
        var saving = AddChange(decision, job, RecordPhase.Open);
        decision.Record.Head.Message = job.Retried is { } tried ? new InboxMessage { Id = tried.Id, Lane = tried.Lane } : null;
        _unsettled[sequencer.Append(decision)] = isApplied =>
        {
            if (isApplied) job.Record!.OnOpened();
            else job.Abandon("The command was discarded.");
            if (saving is not null) Settle(saving, isApplied);
            then?.Invoke(isApplied);
        };
    }

    /// <summary>
    /// Acknowledges the message of a running job, which its record now stands for. Otherwise slow handlers would hold all places
    /// of their senders' deliveries.
    /// </summary>
    public void Acknowledge(ActorJob job, Call envelope)
    {
        if (job is not { Command: { } delivery, Call.Source.Length: > 0, Record.IsSafe: true } || !sequencer.KeepsRecords) return;
        if (job.Record.Parts == 0) Open(job);
        job.Command = null;
        sequencer.Append(new Decision { Accepted = envelope.ToByteString() }, delivery);
    }

    /// <summary>A job has ended. Replaces its outcome if its run must not be committed, and says whether it is parked.</summary>
    public void Review(ActorJob job)
    {
        if (job.Record is not { } record || job.IsIgnored) return;
        if (job.Outcome.Setback == Setback.HalfDone) job.Outcome.Setback = Setback.None;
        if (record.End(isComplete: job.Outcome.IsFinal() && !job.IsBehind && !job.Call.HasRefusal) is { } problem)
        {
            job.Conclude(Outcomes.Failed(problem), isHandled: true);
            job.Activation.IsSpoiled = true;
            job.Transaction?.Changes.Clear();
            job.Transaction?.TimerJobs.Clear();
            if (job.IsRehearsal) scheduler.Host.OnRehearsalFailed!(problem);
            record.Parking = job.Timer is null && (record.IsHalfDone || record.Missing > 0) ? Parking.Wrong : Parking.None;
        }
        else if (job is { IsDurable: false, Timer: null, Outcome.HasResult: false }
            && (record.IsHalfDone || record.Former is not null))
        {
            record.Parking = record.Missing > 0 && !job.Call.IsRetried ? Parking.Wrong
                : !job.Call.CallId.IsEmpty && HasCaller(job) ? Parking.None
                : Parking.Untold;
        }

        // Its caller takes a refusal to mean that nothing was done, and may send the command again.
        if (record is { Parking: Parking.None, Refusals.AreUnanswered: true, HasLastingSteps: true }
            && job is { IsDurable: false, Outcome.HasRefused: true, Call: { CallId.IsEmpty: false, Sender.Length: 0 } }
            && job.Outcome.IsFinal() && HasCaller(job))
            job.Outcome.Setback = Setback.HalfDone;
    }

    /// <summary>Whether a job's record outlasts its decision, for the next attempt.</summary>
    public bool Keeps(ActorJob job, bool isInInbox) => job is { Record.IsWorthKeeping: true, IsIgnored: false }
        && sequencer.KeepsRecords && (isInInbox || (job.Call.IsRetried && !job.IsLastAttempt && HasCaller(job)));

    /// <summary>Adds to the decision of a job what becomes of its record.</summary>
    /// <param name="decision">The decision.</param>
    /// <param name="job">The job.</param>
    /// <param name="answer">What its caller gets.</param>
    public void Complete(Decision decision, ActorJob job, Outcome answer)
    {
        if (job is { Steps: { } steps, Outcome.HasResult: true }) AddReleases(decision, job, steps.Released);
        if (job.Record is not { } record || job.IsIgnored) return;
        if (IsFormer(job)) decision.Closed = record.Former?.Id ?? record.Id;
        var kept = job.Change.Inbox?.Kept;
        var isKept = Keeps(job, kept is not null);
        if (!isKept && record.Parts == 0 && !(sequencer.KeepsRecords && job.Resumed is not null)) return;
        AddChange(decision, job, isKept ? RecordPhase.Kept : RecordPhase.Closed);
        var (change, head) = (decision.Record, decision.Record.Head);
        head.IsHalfDone = isKept && record.IsHalfDone;
        if (isKept && kept is not null) head.Message = new InboxMessage { Id = kept.Id, Lane = kept.Lane };
        if (job.Timer is not null) return;
        if (head.IsHalfDone && kept is null && !job.Outcome.IsFinal()) head.IfUnheeded = sequencer.Keeper.Unheeded(job);

        // A caller that has missed the answer would run the command again, and so would one that retries a parked command.
        if (job.IsDurable ? record.Head is { Answer.IsEmpty: false } && job.IsLastAttempt : kept is not null || IsUnclaimed(job))
            head.Answer = answer.ToByteString();
        if (head.Answer.IsEmpty) return;
        head.Owner = OwnerOf(job.Call);
        change.AnswerFor = job.IsDurable ? 0
            : job.Command?.HasKey == true || IsUnclaimed(job)
                ? (long)leader.MemoryOf(job.Command?.HasKey ?? job.Resumed?.HasKey == true).TotalMilliseconds
            : job.Call.IsRetried && HasCaller(job) ? -1
            : 0;
    }

    /// <summary>Closes a record whose handler can't run again.</summary>
    public void Drop(ActorJob job)
    {
        var decision = new Decision();
        AddChange(decision, job, RecordPhase.Closed);
        sequencer.Append(decision);
    }

    public void OnSettled(long number, bool isApplied)
    {
        if (_unsettled.Remove(number, out var onSettled)) onSettled(isApplied);
    }

    /// <summary>The term is over.</summary>
    public void End()
    {
        _isOver = true;
        foreach (var number in _unsettled.Keys.ToArray()) OnSettled(number, isApplied: false);
    }

    /// <summary>Whether no session, key or answered call will have the answer to a client's command.</summary>
    private static bool IsUnclaimed(ActorJob job) => job is { Command: null, Call.CallId.IsEmpty: true };

    /// <summary>A handler that has awaited the command comes again, unless it has said that it has ended.</summary>
    private bool HasCaller(ActorJob job) => store.Calls.Find(job.Call.CallId) is null;

    /// <summary>Whether release 0.5 has noted that the command has begun to send commands.</summary>
    private bool IsFormer(ActorJob job) =>
        store.Calls.Open.Count > 0 && store.Calls.Open.Contains(job.Record!.Former?.Id ?? job.Record.Id);

    private void Settle(Saving saving, bool isApplied) => scheduler.Host.Runner.Resume(() => saving.TrySetResult(isApplied));

    private Saving? AddChange(Decision decision, ActorJob job, RecordPhase phase)
    {
        (decision.Record, var released, var saving) = job.Record!.Take(phase);
        AddReleases(decision, job, released);
        return saving;
    }

    private void AddReleases(Decision decision, ActorJob job, List<ReleasedCall> released)
    {
        if (released.Count == 0) return;
        var slots = store.Slots.Group >= store.Groups ? store.Slots.Owners.RunAround(job.Slot).ToSpan() : null;
        var caller = new Caller { Source = sequencer.Source, Term = leader.Term.Value };
        var own = new Call { Caller = caller, CallerSlots = slots };
        own.Releases.Add(released.Where(call => scheduler.Host.OwnerOf(call.Slot) == scheduler.Host.Group));
        if (own.Releases.Count > 0) decision.Release = own.ToByteString();
        if (own.Releases.Count == released.Count) return;
        foreach (var same in released.GroupBy(call => (Owner: scheduler.Host.OwnerOf(call.Slot), Slot.FirstOwnerOf(call.Slot))))
        {
            if (same.Key.Owner == scheduler.Host.Group) continue;
            var fitting = Math.Max(1, leader.MaxCommandBytes / 4 / same.Max(call => call.CalculateSize()));
            foreach (var release in same.Chunk(fitting).Select(Releases.ToOtherGroup))
            {
                (release.Caller, release.CallerSlots) = (caller, slots);
                decision.Effects.Add(new ActorEffect { Call = release }.ToByteString());
            }
        }
    }
}

/// <summary>Why a command goes to the operator, whatever its retry policy.</summary>
internal enum Parking
{
    None,

    /// <summary>Its run differs from an earlier one, or its record is too large.</summary>
    Wrong,

    /// <summary>It has ended half done, and no caller has confirmed that it knows.</summary>
    Untold,
}
