using Google.Protobuf;
using Raft.Actors.Deciding;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations;

/// <summary>
/// Sorts the commands that a leader gets: it passes them to the log until all members can read decisions, then appends the
/// version upgrade, and from there on has them decided. A decision gives the leader's copy of an actor to all replicas, so while
/// those may differ, they are compared first. Used on the turn, for one term.
/// </summary>
/// <param name="store">The group's state.</param>
/// <param name="leader">The leader.</param>
/// <param name="decider">Decides.</param>
/// <param name="moves">Moves slots.</param>
internal sealed class CommandGate(ActorStore store, IDecidingLeader leader, Decider decider, LeaderMoves moves)
{
    /// <summary>The time that members have to answer a new leader before it says that it waits for them.</summary>
    public static readonly TimeSpan ReportDelay = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan MaxComparisonTime = TimeSpan.FromMinutes(5);

    private const string TooLate = "The command was interrupted and is not run again, because a backup has begun since; the "
        + "commands that its handler awaited may have taken effect.";

    /// <summary>The commands that wait for an entry of the gate. The leader's limit of pending proposals bounds them.</summary>
    private readonly Queue<IUndecidedCommand> _held = new();

    private readonly TimeSpan _began = decider.Scheduler.Turns.Now;

    /// <summary>The version that the group has after that entry; null if none is under way.</summary>
    private int? _awaited;
    private bool _hasPassed;
    private bool _hasFenced;
    private bool _hasRaisedFormat;
    private bool _hasReviewedShapes;
    private bool _isOver;
    private IDisposable? _report;
    private IDisposable? _comparison;
    private TimeSpan _comparisonTime = TimeSpan.FromSeconds(1);

    /// <summary>The members that hold up the version upgrade.</summary>
    public IReadOnlyList<string> WaitsFor =>
        store.LogsDecisions ? [] : [.. leader.Members.NonReaders.Select(node => node.Value).Order(StringComparer.Ordinal)];

    /// <summary>The newest format that all members apply.</summary>
    private int Format => Math.Min(leader.Members.Common.Version, decider.Scheduler.Host.LatestFormat);

    private bool AwaitsComparison => store.ResyncFrom is not null && !leader.Members.ConfirmState;

    public void Admit(IUndecidedCommand command)
    {
        if (Entries.ParseCommand(command.Command) is not { Groups: > 0, Version: > 0 } parsed || IsLeaderOnly(parsed))
        {
            command.Refuse("The command is not one of actors.");
            return;
        }

        if (parsed.Call is not null && Entries.ParseMetadata(command.Metadata) is { } beside)
            (parsed.Call.ShapeId, parsed.Call.Shape, parsed.Call.Request) = (beside.ShapeId, beside.Shape, beside.Request);
        Review(parsed);
        if (_awaited is not null || AwaitsComparison) _held.Enqueue(command);
        else if (!store.LogsDecisions) AdmitBeforeUpgrade(command, parsed);
        else if (AwaitsFormat(parsed.Call)) command.Overload();
        else if (parsed.Groups != store.Groups) command.Pass();
        else Dispatch(command, parsed);
    }

    /// <summary>This leader may have the build that messages wait for.</summary>
    public void Begin()
    {
        if (!store.Inboxes.HasWaiting) return;
        var entry = new ActorCommand { Groups = store.Groups, Version = store.Version, RetryWaiting = new Empty() };
        leader.Append(entry.ToByteArray());
    }

    /// <summary>Appends a comparison, the version upgrade or a newer format if its time has come.</summary>
    /// <param name="first">A command from which a new group gets its options; null if there is none.</param>
    public void Review(ActorCommand? first = null)
    {
        if (AwaitsComparison) Compare();
        if (store.LogsDecisions) RaiseFormat();
        if (!_hasReviewedShapes && (_hasReviewedShapes = decider.RecordsShapes)) ShapeRecorder.Review(store, decider);
        if (store.LogsDecisions || _awaited is not null) return;
        var isNew = store.Version == 0;
        if (!isNew && leader.Members.Readers != DecisionReaders.All)
            _report ??= decider.Scheduler.Turns.Schedule(ReportDelay, Report);
        if (isNew && (first is null || _hasPassed || leader.Members.Readers == DecisionReaders.SomeCannot)) return;
        if (!isNew && leader.Members.Readers != DecisionReaders.All) return;
        if (!isNew && !leader.Members.ConfirmState)
        {
            Compare();
            return;
        }

        _awaited = 1;
        leader.Append(new ActorCommand
        {
            Groups = isNew ? first!.Groups : store.Groups,
            Version = int.MaxValue,
            RaiseVersion = new Empty(),
            VersionUpgrade = new VersionUpgrade { Version = isNew ? first!.Version : store.Version },
            Format = isNew ? Format : 0,
        }.ToByteArray());
    }

    /// <summary>The leader knows more about the other members.</summary>
    public void OnReadersChanged()
    {
        Review();
        if (_awaited is null) Open();
    }

    /// <summary>An entry that is no decision was applied.</summary>
    public void OnApplied()
    {
        if (_awaited is null) Review();
        else if (store.LogsDecisions && store.Version >= _awaited) Open();
    }

    /// <summary>Appends the entry of <see cref="CallHold.Fence"/>, but not while commands wait that have come in time.</summary>
    public void Fence(TimeSpan age)
    {
        if (_hasFenced || _isOver || _held.Count > 0) return;
        _hasFenced = true;
        var time = (long)(leader.LogTime - age).TotalMilliseconds;
        leader.Append(new ActorCommand { Groups = store.Groups, Version = store.Version, Fence = time }.ToByteArray());
    }

    /// <summary>Slots have arrived, so the next backup needs another fence.</summary>
    public void OnArrived() => _hasFenced = false;

    /// <summary>The term is over.</summary>
    public void End()
    {
        _isOver = true;
        _report?.Dispose();
        _comparison?.Dispose();
    }

    /// <summary>A snapshot or a restart ends a node's hashing, and so does the next comparison, so each waits longer.</summary>
    private void Compare()
    {
        if (_comparison is not null) return;
        leader.Append(new ActorCommand { Groups = store.Groups, Version = store.Version, Compare = new Empty() }.ToByteArray());
        _comparison = decider.Scheduler.Turns.Schedule(_comparisonTime, () =>
        {
            _comparison = null;
            Review();
        });
        if (_comparisonTime < MaxComparisonTime) _comparisonTime *= 2;
    }

    /// <summary>Earlier releases stop at the entry, as they do at the version upgrade.</summary>
    private void RaiseFormat()
    {
        if (_hasRaisedFormat || store.Format >= Format) return;
        _hasRaisedFormat = true;
        var entry = new ActorCommand { Groups = store.Groups, Version = int.MaxValue, RaiseVersion = new Empty() };
        entry.Format = Format;
        leader.Append(entry.ToByteArray());
    }

    private void Report()
    {
        if (WaitsFor.Count > 0) ActorLog.UpgradeWaits(decider.Scheduler.Host.Log, decider.Scheduler.Host.Name, WaitsFor);
    }

    private void Open()
    {
        _awaited = null;
        for (var count = _held.Count; count > 0; count--) Admit(_held.Dequeue());
    }

    private static bool IsLeaderOnly(ActorCommand entry) =>
        entry is not { VersionUpgrade: null, Prepared: null, Format: 0 }
        || entry is not { Decision: null, Part: null, Attempt: null, HasFence: false, Compare: null, RetryWaiting: null };

    private void Dispatch(IUndecidedCommand command, ActorCommand parsed)
    {
        switch (parsed)
        {
            case { Move: { } step }: moves.OnStep(command, step); break;
            case { Call: null }: command.Pass(); break;
            case { Call.Released.Count: > 0 }: AdmitRelease(command, parsed.Call); break;
            case { Call.Resolve: not null }: AdmitOrder(command, parsed); break;
            default: AdmitCall(command, parsed.Call); break;
        }
    }

    /// <summary>A misplaced actor would be created a second time here. An actor's message comes again.</summary>
    private void AdmitCall(IUndecidedCommand command, Call call)
    {
        if (call.Version > store.Version) RaiseVersionFor(command, call.Version);
        else if (command.IsRepeated && IsFenced(command, call)) command.GiveUp(TooLate);
        else if (store.Placement.ProblemOf(call) is not { } problem) Submit(command, call);
        else if (call.Source.Length > 0) command.Overload();
        else command.Refuse(problem);
    }

    private void Submit(IUndecidedCommand command, Call call)
    {
        if (!moves.Admits(command, call)) return;
        var isFull = call.Caller is not null && store.Calls.IsFullFor(call, leader.LogTime);
        var job = isFull ? null : decider.Submit(call, command);
        if (job is null) command.Overload();
    }

    /// <summary>A release follows the actor that it names. Answers that have gone another way expire.</summary>
    private void AdmitRelease(IUndecidedCommand command, Call release)
    {
        if (moves.Admits(command, release)) command.Pass();
    }

    /// <summary>An operator resends or discards a message. What its sender gets back must name this cluster.</summary>
    private void AdmitOrder(IUndecidedCommand command, ActorCommand order)
    {
        if (!moves.Admits(command, order.Call)) return;
        order.Call.Origin = decider.Source;
        if (store.Format >= Formats.Inboxes) command.Append(order.ToByteArray());
        else command.Refuse("The group keeps no failed messages until all its members run this release.");
    }

    /// <summary>Every node will run the handler, so what only a leader can run must not reach the log.</summary>
    private void AdmitBeforeUpgrade(IUndecidedCommand command, ActorCommand parsed)
    {
        var call = parsed.Call;
        var isAsynchronous = call is not null
            && decider.Scheduler.Catalog.FindHandler(call, isCommand: true, int.MaxValue)
                is { Handler.IsAsynchronous: true } or { Kind.Factory.Hooks.HasActivation: true };
        if (parsed.Move is { } step) moves.OnStep(command, step);
        else if (AwaitsFormat(call) || call?.Caller is not null) command.Overload();
        else if ((isAsynchronous || HasVersions(call)) && call!.Source.Length > 0) command.Overload();
        else if (isAsynchronous) command.Refuse(ActorContext.NotYet($"The asynchronous handler of {call!.Type}").Message);
        else if (HasVersions(call)) command.Refuse(ShapeRecorder.NoVersionsYet(call!.Kind));
        else if (call is not null && store.Received.HasFromFormerCluster(call)) Ignore(command);
        else
        {
            _hasPassed = true;
            command.Pass();
        }
    }

    /// <summary>A node of db5aba17 would handle the message again, so the log gets a command that does nothing.</summary>
    private void Ignore(IUndecidedCommand command) =>
        command.Append(new ActorCommand { Groups = store.Groups, Version = store.Version, Start = new Empty() }.ToByteArray());

    /// <summary>The version is raised in one group after the other. One that has it may send a new command already.</summary>
    private void RaiseVersionFor(IUndecidedCommand command, int version)
    {
        _awaited = version;
        _held.Enqueue(command);
        leader.Append(new ActorCommand { Groups = store.Groups, Version = version, RaiseVersion = new Empty() }.ToByteArray());
    }

    /// <summary>A backup has a message or a reminder with its sender, and waits for the handler that makes a call.</summary>
    private bool IsFenced(IUndecidedCommand command, Call call) =>
        store.Calls.Fence > 0 && (leader.LogTime - command.Age).TotalMilliseconds < store.Calls.Fence
        && call is { Source.Length: 0, Reminder.Length: 0, Chain.Count: 0 }
        && decider.Scheduler.Catalog.FindHandler(call, isCommand: true, store.Version) is (_, var handler)
        && CallHold.CanCall(handler);

    /// <summary>The members of a new group are about to say that they can store the version of a state.</summary>
    private bool AwaitsFormat(Call? call) =>
        !decider.RecordsShapes && HasVersions(call) && decider.Scheduler.Turns.Now - _began < ReportDelay;

    private bool HasVersions(Call? call) => call is not null && decider.Scheduler.Catalog.Find(call.Kind) is { } kind
        && decider.Scheduler.Catalog.Shapes.StatesOf(kind).Current.Version > 1;
}
