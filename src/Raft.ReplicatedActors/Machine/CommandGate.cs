using Google.Protobuf;
using Raft.Actors.Deciding;
using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Moves;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;
using Raft.ReplicatedActors.Upgrades;

namespace Raft.ReplicatedActors.Machine;

/// <summary>
/// Sorts the commands that a leader gets, and passes them on to their actors. It holds them while the group changes its format or
/// its version. Used on the turn, for one term.
/// </summary>
/// <param name="store">The group's state.</param>
/// <param name="leader">The leader.</param>
/// <param name="catalog">The program's actors.</param>
/// <param name="sequencer">Runs commands.</param>
/// <param name="moves">Moves slots.</param>
/// <param name="upgrade">Changes the format.</param>
internal sealed class CommandGate(
    ActorStore store, IDecidingLeader leader, ActorCatalog catalog, CommandSequencer sequencer, LeaderMoves moves,
    LeaderUpgrade upgrade)
{
    /// <summary>The commands that wait for an entry. The leader's limit of pending proposals bounds them.</summary>
    private readonly Queue<IPendingCommand> _held = new();

    /// <summary>The highest version of the program to which this leader has raised the group.</summary>
    private int _raisedVersion;

    private bool IsHolding => upgrade.HoldsCommands || store.Version < _raisedVersion;

    public void Accept(IPendingCommand command)
    {
        if (Entries.ParseCommand(command.Command) is not { Groups: > 0, Version: > 0 } parsed || IsLeaderOnly(parsed))
        {
            command.Refuse("The command is not one of actors.");
            return;
        }

        if (parsed.Call is not null && Entries.ParseMetadata(command.Metadata) is { } beside)
            (parsed.Call.ShapeId, parsed.Call.Shape, parsed.Call.Request) = (beside.ShapeId, beside.Shape, beside.Request);
        upgrade.Review(parsed);
        if (IsHolding) _held.Enqueue(command);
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

    /// <summary>An entry that is not a decision was applied, or the leader knows more about the other members.</summary>
    public void Review()
    {
        upgrade.Review(first: null);
        if (IsHolding) return;
        for (var count = _held.Count; count > 0; count--) Accept(_held.Dequeue());
    }

    private static bool IsLeaderOnly(ActorCommand entry) =>
        entry is not { VersionUpgrade: null, Prepared: null, Format: 0 }
        || entry is not { Decision: null, Part: null, Attempt: null, HasCutoff: false, Compare: null, RetryWaiting: null };

    private void Dispatch(IPendingCommand command, ActorCommand parsed)
    {
        switch (parsed)
        {
            case { Move: { } step }: moves.OnStep(command, step); break;
            case { Call: null }: command.Pass(); break;
            case { Call.Released.Count: > 0 }: AcceptRelease(command, parsed.Call); break;
            case { Call.Resolve: not null }: AcceptOrder(command, parsed); break;
            default: AcceptCall(command, parsed.Call); break;
        }
    }

    /// <summary>A misplaced actor would be created a second time here. An actor's message comes again.</summary>
    private void AcceptCall(IPendingCommand command, Call call)
    {
        if (call.Version > store.Version) RaiseVersionFor(command, call.Version);
        else if (store.Affinity.ProblemOf(call) is not { } problem) Submit(command, call);
        else if (call.Source.Length > 0) command.Overload();
        else command.Refuse(problem);
    }

    private void Submit(IPendingCommand command, Call call)
    {
        if (!moves.Accepts(command, call) || (command.HasKey && RefusesMisread(command, call))) return;
        var isFull = call.Caller is not null && store.Calls.IsFullFor(call, leader.LogTime);
        var job = isFull ? null : sequencer.Submit(call, command);
        if (job is null) command.Overload();
    }

    /// <summary>A decision would be the key's answer for good, although the next leader may read the command.</summary>
    private bool RefusesMisread(IPendingCommand command, Call call)
    {
        if ((catalog.HotReload?.Refusal ?? MismatchOf(call)) is not { } why) return false;
        if (command.IsRepeated) command.GiveUp(why);
        else command.Refuse(why + Outcomes.KeyIsUnused);
        return true;
    }

    private string? MismatchOf(Call call) =>
        call.ShapeId != 0 && catalog.FindHandler(call, isCommand: true, store.Version) is var (kind, handler)
            ? store.Shapes.History.FindMismatch(catalog.Shapes.Of(kind, handler), call.Message.Memory, call.ShapeId, call.Shape)
            : null;

    /// <summary>A release follows the actor that it names.</summary>
    private void AcceptRelease(IPendingCommand command, Call release)
    {
        if (moves.Accepts(command, release)) command.Pass();
    }

    /// <summary>An operator resends or discards a message. What its sender gets back must name this cluster.</summary>
    private void AcceptOrder(IPendingCommand command, ActorCommand order)
    {
        if (!moves.Accepts(command, order.Call)) return;
        order.Call.Origin = sequencer.Source;
        if (store.Format >= Formats.Inboxes) command.Append(order.ToByteArray());
        else command.Refuse("The group keeps no failed messages until all its members run this release.");
    }

    /// <summary>The version is raised in one group after the other. One that has it may send a new command already.</summary>
    private void RaiseVersionFor(IPendingCommand command, int version)
    {
        _raisedVersion = version;
        _held.Enqueue(command);
        leader.Append(new ActorCommand { Groups = store.Groups, Version = version, RaiseVersion = new Empty() }.ToByteArray());
    }

    private bool AwaitsFormat(Call? call) => upgrade.AwaitsFormat && call is not null && catalog.Find(call.Kind) is { } kind
        && catalog.Shapes.StatesOf(kind).Current.Version > 1;
}
