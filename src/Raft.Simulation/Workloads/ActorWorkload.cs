using System.Text;
using Google.Protobuf;
using Raft.Actors.Effects;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Activations;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Protocol;

namespace Raft.Simulation.Workloads;

/// <summary>Clients that call replicated actors.</summary>
/// <param name="catalog">The actors.</param>
/// <param name="next">Returns the next message of a client.</param>
/// <param name="always">Returns what is wrong with the states after a command; null for nothing.</param>
/// <param name="atTheEnd">The same, for the end, when all messages between actors have arrived.</param>
internal sealed class ActorWorkload(
    ActorCatalog catalog, Func<Random, ActorCall> next, Func<ActorStates, string?> always, Func<ActorStates, string?> atTheEnd)
    : Workload
{
    /// <summary>
    /// Nodes keep different numbers of actors as objects. If the bytes of a state lack something, they soon have different
    /// states.
    /// </summary>
    private static readonly int[] MaxActive = [1000, 0, 1, 3];

    private readonly List<ActorStateMachine> _machines = [];
    private readonly Dictionary<LogIndex, string> _states = [];
    private ActorCatalog _catalog = catalog;
    private IReadOnlyList<Workload> _all = [];
    private int _group;
    private string? _failure;

    /// <inheritdoc/>
    public override bool HasEffects => true;

    /// <inheritdoc/>
    public override string Criterion => "the actors' states at the end";

    /// <inheritdoc/>
    public override IStateMachine CreateStateMachine()
    {
        var machine = new ActorStateMachine(
            _catalog,
            MaxActive[_machines.Count % MaxActive.Length],
            new RecentCommands(max: 0, () => TimeSpan.Zero),
            (exception, actor) => _failure ??= $"a handler of {actor} failed: {exception.Message}");
        _machines.Add(machine);
        return machine;
    }

    /// <inheritdoc/>
    public override Request NextRequest(int client, Random random)
    {
        var call = next(random);
        var message = _catalog.KindOf(call.Actor).CallOf(_catalog.Codec, call.Name, call.Message);
        var text = $"{ActorKey.Of(message.Kind, message.Name)}: {call.Message}";
        var group = GroupOf(message);
        if (call.Message is not ICommand)
            return new Request(RequestType.Query, new ActorQuery { Call = message }.ToByteArray(), text, call) { Group = group };
        var command = _catalog.NewCommand();
        command.Call = message;
        return new Request(RequestType.Command, command.ToByteArray(), text, call) { Group = group };
    }

    /// <inheritdoc/>
    public override Request? RequestOf(Effect effect) => _catalog.CommandOf(_group, effect) is { } command
        ? new Request(RequestType.Command, command.ToByteArray(), Describe(command)) { Group = GroupOf(command.Call) }
        : null;

    /// <inheritdoc/>
    public override string? Examine(IStateMachine machine)
    {
        var actors = (ActorStateMachine)machine;
        return _failure ?? Difference(actors) ?? always(new ActorStates(_catalog, [actors]));
    }

    /// <inheritdoc/>
    public override long Verify(IReadOnlyList<Operation> history)
    {
        if (_group > 0) return history.Count;
        ActorStateMachine[] newest = [.. _all.Cast<ActorWorkload>().Select(w => w._machines.MaxBy(m => m.LastApplied)!)];
        return atTheEnd(new ActorStates(_catalog, newest)) is { } problem
            ? throw new ViolationException(new Violation(
                Criterion,
                "the check for the end of the simulation",
                "all nodes have applied all entries",
                problem))
            : history.Count;
    }

    /// <inheritdoc/>
    public override string Describe(ReadOnlyMemory<byte> command) => Describe(ActorCommand.Parser.ParseFrom(command.Span));

    internal override void Join(int group, IReadOnlyList<Workload> all) =>
        (_group, _all, _catalog) = (group, all, new ActorCatalog(_catalog.Kinds, _catalog.Codec, all.Count, _catalog.Version));

    private int GroupOf(Call call) => ActorKey.GroupOf(call.Kind, call.Name, _catalog.Groups);

    /// <summary>Names the actor whose states differ from node to node after the same commands.</summary>
    private string? Difference(ActorStateMachine machine)
    {
        var (key, record) = machine.Newest;
        if (key is null) return null;
        var state = record is { } there ? Encoding.UTF8.GetString(there.State.Span) : "no state";
        return _states.TryAdd(machine.LastApplied, state) || _states[machine.LastApplied] == state
            ? null
            : $"{key} has {state}, and after the same commands {_states[machine.LastApplied]} on another node: its handler "
                + "depends on more than state, command and context, or its state is not written in full";
    }

    private static string Describe(ActorCommand command) => command.Call is { } call
        ? $"{ActorKey.Of(call.Kind, call.Name)}: {call.Type} {call.Message.ToStringUtf8()}"
        : "raise the version";
}
