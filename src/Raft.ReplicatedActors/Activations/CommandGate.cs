using Google.Protobuf;
using Raft.Actors.Deciding;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations;

/// <summary>
/// Sorts the commands that a leader gets: it passes them to the log until all members can read decisions, then appends the
/// switch, and from there on has them decided. Used on the turn, for one term.
/// </summary>
/// <param name="store">The group's state.</param>
/// <param name="leader">The leader.</param>
/// <param name="decider">Decides.</param>
internal sealed class CommandGate(ActorStore store, IDecidingLeader leader, Decider decider)
{
    /// <summary>The time that members have to answer a new leader before it says that it waits for them.</summary>
    public static readonly TimeSpan ReportDelay = TimeSpan.FromSeconds(5);

    /// <summary>The commands that wait for an entry of the gate. The leader's limit of pending proposals bounds them.</summary>
    private readonly Queue<IUndecidedCommand> _held = new();

    /// <summary>The version that the group has after that entry; null if none is under way.</summary>
    private int? _awaited;
    private bool _hasPassed;
    private IDisposable? _report;

    /// <summary>The members that hold up the switch.</summary>
    public IReadOnlyList<string> WaitsFor =>
        store.IsSwitched ? [] : [.. leader.NonReaders.Select(node => node.Value).Order(StringComparer.Ordinal)];

    public void Admit(IUndecidedCommand command)
    {
        if (Entries.ParseCommand(command.Command) is not { Groups: > 0, Version: > 0, Switch: null, Attempt: null } parsed
            || parsed.CommandCase is ActorCommand.CommandOneofCase.Decision or ActorCommand.CommandOneofCase.Part)
        {
            command.Refuse("The command is not one of actors.");
            return;
        }

        Review(parsed);
        if (_awaited is not null) _held.Enqueue(command);
        else if (!store.IsSwitched) AdmitBeforeSwitch(command, parsed.Call);
        else if (parsed.Call is not { Released.Count: 0 } call || parsed.Groups != store.Groups) command.Pass();
        else if (call.Version > store.Version) RaiseVersionFor(command, call.Version);
        else if (IsPlacedHere(command, call) && (IsFull(call) || decider.Submit(call, command) is null)) command.Overload();
    }

    /// <summary>Appends the switch if its time has come.</summary>
    /// <param name="first">A command from which a new group gets its options; null if there is none.</param>
    public void Review(ActorCommand? first = null)
    {
        if (store.IsSwitched || _awaited is not null) return;
        var isNew = store.Version == 0;
        if (!isNew && leader.Readers is not DecisionReaders.All) _report ??= decider.Place.Turns.Schedule(ReportDelay, Report);
        if (isNew && (first is null || _hasPassed || leader.Readers == DecisionReaders.SomeCannot)) return;
        if (!isNew && leader.Readers != DecisionReaders.All) return;
        _awaited = 1;
        leader.Append(new ActorCommand
        {
            Groups = isNew ? first!.Groups : store.Groups,
            Version = int.MaxValue,
            RaiseVersion = new Empty(),
            Switch = new Switch { Version = isNew ? first!.Version : store.Version },
        }.ToByteArray());
    }

    /// <summary>An entry that is no decision was applied.</summary>
    public void OnApplied()
    {
        if (_awaited is null) Review();
        else if (store.IsSwitched && store.Version >= _awaited) Open();
    }

    /// <summary>The term is over.</summary>
    public void End() => _report?.Dispose();

    private void Report()
    {
        if (WaitsFor is { Count: > 0 } members) decider.Place.Host.OnSwitchWaits(members);
    }

    private void Open()
    {
        _awaited = null;
        for (var count = _held.Count; count > 0; count--) Admit(_held.Dequeue());
    }

    /// <summary>Every node will run the handler, so what only a leader can run must not reach the log.</summary>
    private void AdmitBeforeSwitch(IUndecidedCommand command, Call? call)
    {
        var isAsynchronous = call is not null
            && decider.Place.Catalog.FindHandler(call, isCommand: true, int.MaxValue) is { Handler.IsAsynchronous: true };
        if (call?.Caller is not null || (isAsynchronous && call!.Source.Length > 0)) command.Overload();
        else if (isAsynchronous) command.Refuse(ActorContext.NotYet($"The asynchronous handler of {call!.Type}").Message);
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

    private bool IsFull(Call call) => call.Caller is not null && store.Calls.IsFullFor(call, leader.LogTime);

    /// <summary>Answers a command whose actor would be created a second time here. An actor's message comes again.</summary>
    private bool IsPlacedHere(IUndecidedCommand command, Call call)
    {
        if (store.Placement.ProblemOf(call) is not { } problem) return true;
        if (call.Source.Length > 0) command.Overload();
        else command.Refuse(problem);
        return false;
    }
}
