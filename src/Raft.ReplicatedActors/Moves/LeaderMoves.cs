using Google.Protobuf;
using Raft.Actors.Deciding;
using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Moves;

/// <summary>
/// The leader's part in moves (docs/design/slots.md). It chooses the slots to give away, ends the work of their actors as the end
/// of its term would, and has its process send their data to the target. Used on the turn, for one term.
/// </summary>
/// <param name="store">The group's state.</param>
/// <param name="leader">The leader.</param>
/// <param name="sequencer">The decisions of the term.</param>
/// <param name="scheduler">Runs the handlers.</param>
internal sealed class LeaderMoves(
    ActorStore store, IDecidingLeader leader, CommandSequencer sequencer, HandlerScheduler scheduler)
{
    /// <summary>How long the index stays after a handoff. To build it again takes a look at every actor.</summary>
    private static readonly TimeSpan IndexTime = TimeSpan.FromMinutes(1);

    private readonly SlotGate _gate = new(scheduler, store);

    /// <summary>
    /// The commands for slots whose detach entry is appended, but not applied. Only then is it certain that they leave.
    /// </summary>
    private readonly List<(IPendingCommand Command, Call Call, bool HasBegun)> _held = [];

    private SlotIndex? _index;
    private (IPendingCommand Command, BeginHandoff Request)? _waiting;

    /// <summary>Whether an index of the last slots was built for the request that waits.</summary>
    private bool _hasSeenLastSlots;
    private SlotRange _leaving;
    private IDisposable? _indexTimer;

    /// <summary>Holds back the handlers of the slots that were chosen for the request that waits.</summary>
    private IDisposable? _drain;
    private volatile bool _isOver;

    private ActorHost Host => scheduler.Host;

    /// <summary>Goes on with the move that an earlier leader has begun, if there is one.</summary>
    public void Begin()
    {
        Host.Hold.IsMoving = store.Slots.Outgoing is not null;
        if (store.Slots.Outgoing is not { } move) return;
        Host.SendHandoff?.Invoke(
            new SlotHandoff(Host.Group!.Value, store.Version, move, store.Slots.HandoffData.Memory, () => !_isOver));
    }

    /// <summary>Answers or holds a command for a slot that the group does not have, or is giving away.</summary>
    /// <returns>Whether the command goes on.</returns>
    public bool Accepts(IPendingCommand command, Call call)
    {
        if (!sequencer.AreSlotsRepaired)
        {
            SlotGate.PutOff(command);
            return false;
        }

        if (!IsLeaving(call.Kind, call.Name)) return _gate.Accepts(leader, command, call);
        _held.Add((command, call, HasBegun: false));
        return false;
    }

    public void OnStep(IPendingCommand command, MoveStep step)
    {
        if (ObstacleOf(step) is { } why) command.Refuse(why);
        else if (step.Prepare is not null) Answer(command);
        else if (step.Begin is { } request) OnHandoffWanted(command, request);
        else command.Pass();
    }

    /// <summary>The detach entry is applied.</summary>
    public void OnLeft()
    {
        (_leaving, sequencer.IsLeaving) = (default, null);
        foreach (var (command, call, hasBegun) in _held)
        {
            if (_gate.Accepts(leader, command, call, hasBegun)) command.Overload();
        }

        _held.Clear();
        Begin();
    }

    public void OnArrived()
    {
        DropIndex();
        sequencer.OnArrived();
    }

    public void OnFinished() => Host.Hold.IsMoving = store.Slots.Outgoing is not null || _leaving.Count > 0;

    /// <summary>The term is over.</summary>
    public void End()
    {
        (_isOver, _waiting) = (true, null);
        DropIndex();
    }

    private bool IsLeaving(string kind, string name) =>
        _leaving.Count > 0 && _gate.SlotOf(kind, name) is { } slot && _leaving.Contains(slot);

    /// <returns>Why the step is not taken, as a sentence; null if nothing is in its way.</returns>
    private string? ObstacleOf(MoveStep step) =>
        Host is not { Group: not null, SendHandoff: not null } ? "The process of its leader does not have placement turned on."
        : store.Slots.IsPrepared ? null
        : step.Prepare is null ? "It does not take part in moves yet."
        : store.ResyncFrom is not null ? "Its upgrade from release 0.2 is not over."
        : null;

    /// <summary>The entry changes a group once. Earlier releases stop at it, as they do at the version upgrade.</summary>
    private void Answer(IPendingCommand command) => command.Append(new ActorCommand
    {
        Groups = store.Groups,
        Version = int.MaxValue,
        RaiseVersion = new Empty(),
        Prepared = new Prepared { Group = Host.Group!.Value },
    }.ToByteArray());

    private void OnHandoffWanted(IPendingCommand command, BeginHandoff request)
    {
        if (_waiting is not null || !IsNext(request))
        {
            Answer(command);
            return;
        }

        (_waiting, _hasSeenLastSlots) = ((command, request), false);
        if (_index is { IsComplete: true }) DetachSlots();
        else if (_index is null) BuildIndex();
    }

    private bool IsNext(BeginHandoff request) =>
        request.Moves == store.Slots.Moves && store.Slots.Outgoing is null && _leaving.Count == 0;

    private void BuildIndex(int before = Slot.MaxCount)
    {
        _hasSeenLastSlots |= before == Slot.MaxCount;
        _index = new SlotIndex(store, scheduler.Catalog, scheduler.Turns, Host.MoveLimits, before);
        foreach (var activation in sequencer.Activations.All) _index.Add(activation.Key);

        // A deleted actor may have left messages, which those of the next one with its name must not overtake.
        foreach (var sender in Lanes.SendersIn(leader.Undelivered)) _index.Add(sender);
        sequencer.Activations.OnActivated = _index.Add;
        _index.Build(DetachSlots);
    }

    private void DropIndex()
    {
        _indexTimer?.Dispose();
        _index?.IsDropped = true;
        (_index, sequencer.Activations.OnActivated) = (null, null);
        if (_waiting is not null) BuildIndex();
    }

    private void DetachSlots()
    {
        var ((command, request), index) = (_waiting!.Value, _index!);
        _indexTimer?.Dispose();
        var owned = store.Slots.Owners.SlotsOf(Host.Group!.Value, store.Groups);
        var (count, forgotten) = (request.Slots, SlotRange.Of(request.Forgotten));
        if (forgotten.Count > 0) (owned, count) = (owned.Select(forgotten.Within).Where(run => run.Count > 0), forgotten.Count);
        SlotRange[] offered = count is > 0 and <= Slot.MaxCount ? [.. owned] : [];
        var slots = index.Choose(offered, count);
        if (slots.Count == 0 && EndOfUnseen(offered, index.Slots) is { } before)
        {
            BuildIndex(before);
            return;
        }

        bool IsChosen(ActorJob job) => _gate.SlotOf(job.Call.Kind, job.Call.Name) is { } slot && slots.Contains(slot);
        if (_drain is null && ObstacleOf(request, slots) is null && sequencer.Drain.Has(IsChosen))
        {
            _drain = sequencer.Drain.Begin(IsChosen, OnDrained);
            return;
        }

        using var drain = _drain;
        (_waiting, _drain, _indexTimer) = (null, null, scheduler.Turns.Schedule(IndexTime, DropIndex));
        var why = ObstacleOf(request, slots) ?? (Host.Hold.TryBeginMove() ? null : "A backup is being taken.");
        if (why is not null)
        {
            command.Refuse(why);
            return;
        }

        Evict(slots);
        var keys = index.Take(slots);
        var move = new SlotMove { Slots = slots.ToSpan(), Target = request.Target };
        var detached = new DetachedSlots { Move = move, Keys = { keys.Select(one => one.Key) } };
        detached.Slots.Add(keys.Select(one => one.Slot));
        sequencer.Append(new Decision { Detach = detached });
        Answer(command);
    }

    /// <summary>Slots may have arrived meanwhile, and then a new index goes on by itself.</summary>
    private void OnDrained()
    {
        if (_waiting is not null && _index is { IsComplete: true }) DetachSlots();
    }

    /// <summary>Returns where the next index ends, if this one has no slot to give; null if all slots have been seen.</summary>
    private int? EndOfUnseen(SlotRange[] offered, SlotRange indexed) =>
        offered is not [var first, ..] ? null
        : first.First < indexed.First ? Math.Min(offered[^1].End, indexed.First)
        : offered[^1].End > indexed.End && !_hasSeenLastSlots ? Slot.MaxCount
        : null;

    /// <summary>An actor whose slot the program does not know would stay behind, and be lost when its kind is back.</summary>
    private string? ObstacleOf(BeginHandoff request, SlotRange slots) =>
        request.Target <= Host.Group || request.Target < store.Groups ? "Slots move only to an added group with a higher number."
        : request.TargetFormat < Math.Max(store.Format, Math.Min(leader.Members.Format, Host.LatestFormat))
            ? "Some members of the target run an earlier release, or have not answered its leader."
        : sequencer.IsDrill ? "The service is a drill, and a new group would not be one."
        : store.Groups != scheduler.Catalog.Groups ? "The process of its leader has another number of Groups."
        : store.Actors.Kinds.Keys.Concat(store.Inboxes.Counts.Select(counts => counts.Kind)).Order(StringComparer.Ordinal)
            .Select(ProblemOfKind).FirstOrDefault(why => why is not null)
            ?? (slots.Count == 0 ? $"It has no slot of at most {Host.MoveLimits.SlotBytes >> 20} MiB left." : null);

    private string? ProblemOfKind(string kind) => scheduler.Catalog.Find(kind) is { } known
        ? known.Misplaced
        : $"It has actors of the kind {kind}, whose slots its leader's program does not know: add that class again.";

    private void Evict(SlotRange slots)
    {
        (_leaving, sequencer.IsLeaving) = (slots, call => IsLeaving(call.Kind, call.Name));
        foreach (var activation in sequencer.Activations.All.ToArray())
        {
            var (kind, name) = ActorKey.Parse(activation.Key);
            if (!IsLeaving(kind, name)) continue;
            foreach (var job in sequencer.Evict(activation))
            {
                if (job.Command is { } command) _held.Add((command, job.Call, HasBegun: job.Record is not null));
            }
        }

        sequencer.Steps.Stop(key => ActorKey.Parse(key) is var (kind, name) && IsLeaving(kind, name));
    }
}
