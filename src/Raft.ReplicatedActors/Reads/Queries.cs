using System.Runtime.CompilerServices;
using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Activations.Calls;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.States;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Reads;

/// <summary>
/// Runs the queries of a node on committed state, beside the commands and each other. They have objects of their own, so one that
/// changes the state by mistake fails without a trace. Used on the turn.
/// </summary>
/// <param name="scheduler">Where the handlers run.</param>
/// <param name="store">The group's state.</param>
/// <param name="maxIdle">The number of objects that are kept.</param>
internal sealed class Queries(HandlerScheduler scheduler, ActorStore store, int maxIdle)
{
    /// <summary>The number of queries of one actor that run at the same time. A stuck actor must not take all threads.</summary>
    public const int MaxRunning = 4;

    /// <summary>The limit for asynchronous queries, which need no thread while they wait.</summary>
    public const int MaxAwaiting = 64;

    /// <summary>The number of queries that can wait for those, except in a burst, and for all actors of the group.</summary>
    public const int MaxWaiting = 1024;
    private const int MaxPending = 16_384;

    private readonly Dictionary<(string Key, bool IsAsynchronous), (int Running, JobQueue<QueryJob>? Waiting)> _busy = [];
    private int _pending;
    private long _jobs;
    private long _idleBytes;
    private int _releases;

    /// <summary>Learns the kind and the name of a stored actor whose activation for a query would have started a timer.</summary>
    public Action<ActorKind, string> OnTimersWanted { get; init; } = (_, _) => { };

    /// <summary>Returns what the queries share that one awaits.</summary>
    public required Func<IPendingQuery, SharedRead> Share { get; init; }

    private ActiveActors Idle
    {
        get
        {
            if (field is not null) return field;
            field = new(maxIdle, scheduler.End, bytes => scheduler.Memory.Hold(ref _idleBytes, bytes, HeapHolder.IdleActors));
            scheduler.Memory.Short += field.Shed;
            return field;
        }
    }

    public void Begin(Call call, IPendingQuery pending)
    {
        if (scheduler.Catalog.FindHandler(call, isCommand: false, store.Version) is { } found) Begin(call, pending, found);
        else pending.Answer(scheduler.Catalog.Unknown(call, store.Version).ToByteArray());
    }

    /// <summary>
    /// Runs only the filters of a command, for a caller whose idempotency key has found another caller's answer.
    /// </summary>
    public void Authorize(Call command, IPendingQuery pending)
    {
        if (scheduler.Host.Filters.IsEmpty) pending.Answer(Outcomes.Done(default).ToByteArray());
        else if (scheduler.Catalog.FindHandler(command, isCommand: true, store.Version) is { } found)
            Begin(command, pending, found);
        else pending.Answer(scheduler.Catalog.Unknown(command, store.Version).ToByteArray());
    }

    public void Begin(Call call, IPendingQuery pending, (ActorKind Kind, MessageHandler Handler) found)
    {
        var lane = (Key: ActorKey.Of(call.Kind, call.Name), found.Handler.IsAsynchronous);
        var busy = _busy.GetValueOrDefault(lane);
        var isFull = busy.Waiting is { IsFull: true } full && (lane.IsAsynchronous || !full.MayExceed(scheduler.Turns, GiveBack));
        if (_pending == MaxPending || isFull)
        {
            pending.Overload();
            return;
        }

        // The state is the one at which the node may answer; later a snapshot may be half restored.
        var (actor, held) = (store.Actors.Find(lane.Key), 0L);
        var length = actor?.State.Length ?? 0;
        var bytes = Math.Min(length + scheduler.Memory.Weights.Of(found.Kind, length), scheduler.Host.Heap.MaxWeight);
        _pending++;
        var hasRoom = scheduler.Memory.TryHold(ref held, bytes, isAwaited: call.Chain.Count > 0);
        if (!hasRoom && !scheduler.Memory.MayOverdraw(call))
        {
            AwaitMemory(bytes, call, pending, found);
            return;
        }

        scheduler.Memory.Hold(ref held, bytes);
        var job = new QueryJob(this, scheduler, call, lane.Key, found)
        {
            Pending = pending,
            Bytes = held,
            SharedRead = found.Handler is { IsAsynchronous: true, IsCommand: false } ? Share(pending) : SharedRead.Of(pending),
            Position = store.Events.EndOf(lane.Key),
            Version = store.Version,
            Origin = (++_jobs, store.Time + scheduler.Host.Lead),
        };
        if (!hasRoom) scheduler.Memory.OnOverdrawn(job);
        job.Give(actor is { } stored ? store.Rows.Views.Open(stored) : null, instance: null);

        // An asynchronous query of a handler can't queue up: those before it may be waiting for that handler.
        var starts = lane.IsAsynchronous ? busy.Running < MaxAwaiting || call.Chain.Count > 0 : busy.Running < MaxRunning;
        if (starts) busy.Running++;
        else (busy.Waiting ??= new JobQueue<QueryJob>(MaxWaiting)).Add(job);
        _busy[lane] = busy;
        if (starts) Start(job);
    }

    /// <summary>The state machine's actor stops.</summary>
    public void Clear() => Idle.Clear();

    /// <summary>A snapshot or a move begins to replace the state, which those that wait for memory have yet to read.</summary>
    public void Release() => _releases++;

    private void AwaitMemory(long bytes, Call call, IPendingQuery pending, (ActorKind, MessageHandler) found)
    {
        var releases = _releases;
        scheduler.Memory.Wait(bytes, () => call, isAwaited: call.Chain.Count > 0, () =>
        {
            _pending--;
            pending.OnReading();
            if (releases == _releases) Begin(call, pending, found);
            else pending.Overload();
        });
    }

    private void OnLeft(QueryJob job)
    {
        _pending--;
        var held = job.Bytes;
        scheduler.Memory.Hold(ref held, 0);
    }

    private void Start(QueryJob job)
    {
        job.UtcNow = store.DateAt(scheduler.Turns.UtcNow);
        var idle = job.RunsOnlyFilters ? null : Idle.Take(job.Key);
        if (idle?.FilledFrom is { } source && !source.Span.SequenceEqual((job.Before?.State ?? default).Span))
        {
            scheduler.End(idle);
            idle = null;
        }

        job.Give(job.Before, idle);
        scheduler.Start(job);
    }

    private void GiveBack(QueryJob job)
    {
        OnLeft(job);
        store.Rows.Views.Close(job.Before);
        job.Pending.Overload();
    }

    private void OnEnded(QueryJob job)
    {
        scheduler.OnEnded(job);
        scheduler.Count(job);
        OnLeft(job);
        job.Outcome.Position = job.Position.ToMark();
        var isSound = store.Rows.Views.Close(job.Before);
        if (isSound) job.Pending.Answer(Written.From(job.Outcome));
        else job.Pending.Overload();
        if (job is { Kept.WantsTimers: true, Before: not null }) OnTimersWanted(job.Kind, job.Call.Name);
        if (isSound && job is { Kept: { } kept, Before: not null, IsReusable: true }) Idle.Add(job.Key, kept);
        else scheduler.End(job.Kept);
        var lane = (job.Key, job.Handler.IsAsynchronous);
        var busy = _busy[lane];
        if (busy.Waiting is { Count: 0 } empty) empty.End();
        if (busy.Waiting is { Count: > 0 } waiting) Start(waiting.Dequeue());
        else if (busy.Running == 1) _busy.Remove(lane);
        else _busy[lane] = (busy.Running - 1, null);
    }

    private sealed class QueryJob(
        Queries queries, HandlerScheduler scheduler, Call call, string key, (ActorKind, MessageHandler)? found)
        : HandlerJob(scheduler, call, key, found)
    {
        /// <summary>Null unless later queries get the same state, and this one may pass it to code that is not known.</summary>
        private MemberSnapshot? _members;

        /// <summary>Null unless the state is this query's own copy, and its object can remember something of that.</summary>
        private ActorInstance? _remembering;

        public required IPendingQuery Pending { get; init; }

        /// <summary>What it holds of the process's budget.</summary>
        public long Bytes { get; init; }

        /// <summary>The position among the actor's events of the state that the handler sees.</summary>
        public EventPosition Position { get; init; }

        /// <summary>Returns the query's number on this replica, and the log time of the state.</summary>
        public (long Number, TimeSpan Time) Origin { get; init; }

        /// <summary>Whether the handler has succeeded, and changed nothing that its object would pass on.</summary>
        public bool IsReusable { get; private set; }

        public override bool RunsOnlyFilters => Handler is OwnHandler or { IsCommand: true };

        public override CommandContext NewCommandContext() =>
            new(new LogIndex(Origin.Number), default, Origin.Time, new GroupId($"{Key}@{UtcNow.UtcTicks}"));

        protected override Handled Succeed(ReplicatedActor actor, ActorContext? context, ReadOnlyMemory<byte> result)
        {
            if (_members is { IsCurrent: false }) throw ChangedByQuery();

            // The query may have changed its copy only for a while, and have cached what it computed then.
            IsReusable = _remembering is null || !actor.HasUsedState
                || (_remembering.Memory is { } memory && memory == Kind.Factory.HashMemory(actor, Host.Services));
            if (actor.RequireUnchangedFields is { } check)
            {
                actor.OnChangedField = _ => IsReusable = false;
                check();
                actor.OnChangedField = null;
            }

            return new(Outcomes.Done(result));
        }

        /// <summary>A state is read again for each query, unless no earlier one can have changed it.</summary>
        protected override void Load(ActorInstance instance, ActorRecord stored)
        {
            var (actor, state) = (instance.Actor, stored.State);

            // Commands have another object, so they can't clear what a query has cached in this one.
            if (Kind.Factory.CanRemember(Host.Services)) instance.FilledFrom = state;
            if (instance.Loaded is not var (bytes, value) || !bytes.Equals(state)
                || !RuntimeHelpers.Equals(value, actor.CurrentState))
            {
                base.Load(instance, stored);
                var codec = StateCodec.Of(Scheduler.Catalog.Codec);
                instance.Members = null;
                instance.Loaded =
                    actor.CurrentState is { } read && codec.IsImmutable(actor.StateType, read) ? (state, read) : null;
            }

            (_remembering, actor.HasUsedState) = (instance is { Loaded: null, FilledFrom: not null } ? instance : null, false);
            if (_remembering is { IsActivated: false }) instance.Memory = Kind.Factory.HashMemory(actor, Host.Services);
            if (instance.Loaded is var (_, shared) && Handler.Method.MayUseMapper)
                _members = instance.Members ??= new MemberSnapshot(shared);
        }

        protected override void End(Handled handled, ActorInstance? instance)
        {
            (Outcome, Error, Explanation, Kept) = (handled.Outcome, handled.Error, handled.Explanation, instance);
            Scheduler.Turns.Post(() => queries.OnEnded(this));
        }
    }
}
