using System.Collections.Concurrent;
using Raft.Actors.Effects;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Events;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Shapes;
using Raft.ReplicatedActors.States;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>What the program knows of its actors: all kinds, how messages and states are written, and its version.</summary>
/// <param name="kinds">The kinds.</param>
/// <param name="codec">Writes and reads messages, results and states.</param>
/// <param name="groups">The number of groups over which the names are spread.</param>
/// <param name="version">The program's version.</param>
internal sealed class ActorCatalog(IReadOnlyCollection<ActorKind> kinds, IRaftCodec codec, int groups, int version)
{
    private readonly StateCodec _codec = StateCodec.Of(codec);
    private readonly Dictionary<Type, ActorKind> _byType = kinds.ToDictionary(kind => kind.Actor);
    private readonly Dictionary<Type, ActorKind[]> _byInterface = kinds
        .SelectMany(kind => ActorInterface.AllOf(kind.Actor), (kind, one) => (one.Type, Kind: kind))
        .GroupBy(pair => pair.Type, pair => pair.Kind)
        .ToDictionary(all => all.Key, all => all.ToArray());

    private readonly Dictionary<string, ActorKind> _byName = kinds.ToDictionary(kind => kind.Name, StringComparer.Ordinal);
    private readonly ConcurrentDictionary<(string Kind, string Event), bool> _gone = new();
    private ProgramShapes? _shapes;

    public IReadOnlyCollection<ActorKind> Kinds => kinds;

    /// <summary>Whether references to actors may be in use, which must find the handler that calls them.</summary>
    public bool HasInterfaces => _byInterface.Count > 0;

    public WorkerKinds Workers { get; init; } = WorkerKinds.None;

    public IRaftCodec Codec => _codec;

    /// <summary>For handlers that run on every node: it writes and reads exactly as nodes of release 0.2 do.</summary>
    public IRaftCodec LegacyCodec => _codec.Plain;

    public GroupCount Count { get; init; } = new(groups);

    /// <inheritdoc cref="GroupCount.Value"/>
    public int Groups => Count.Value;

    public int Version => version;

    public EventLimits Events { get; init; } = EventLimits.Default;

    public IReadOnlyCollection<Migration> Migrations { get; init; } = [];

    public ProgramShapes Shapes => _shapes ?? Interlocked.CompareExchange(ref _shapes, new(this, _codec), null) ?? _shapes;

    /// <summary>Whether spans and log scopes have the names of actors.</summary>
    public bool NamesInTelemetry { get; init; }

    /// <summary>The size beyond which no state grows.</summary>
    public int MaxStateBytes { get; init; } = int.MaxValue;

    /// <summary>Null unless the program's code can be edited.</summary>
    public HotReload? HotReload { get; init; } = HotReload.OfProcess;

    /// <summary>Returns a command of the program, without its content.</summary>
    public ActorCommand NewCommand() => new() { Groups = Groups, Version = version };

    /// <summary>Returns the command that an actor sent to an actor; null if the effect is for the outside.</summary>
    /// <param name="group">The number of the group that emitted the effect.</param>
    /// <param name="effect">The effect.</param>
    public ActorCommand? CommandOf(int group, Effect effect)
    {
        var call = ActorEffect.Parser.ParseFrom(effect.Payload.Span).Call;
        if (call is null) return null;
        call.Effect = ActorKey.Bytes(effect.Id);
        call.Source = $"{group}@{effect.Cluster}";
        call.Due = (long)effect.Due.TotalMilliseconds;
        call.DeliveredBefore = (long)effect.DeliveredBefore.TotalMilliseconds;
        if (effect.DeliveredBetween is var (after, before) && after < before)
            call.Delivered = new DueSpan { After = (long)after.TotalMilliseconds, Before = (long)before.TotalMilliseconds };
        call.IsRepeated = effect.IsRepeated;
        Shapes.AddText(call);
        if (effect.After is var (id, due)) (call.AfterEffect, call.AfterDue) = (ActorKey.Bytes(id), (long)due.TotalMilliseconds);
        var command = NewCommand();
        command.Call = call;
        return command;
    }

    /// <inheritdoc cref="MessageHandler.CanAwaitCommands"/>
    public bool CanAwaitCommands => Kinds.Any(kind => kind.Handlers.Any(handler => handler.CanAwaitCommands));

    /// <summary>Returns the kind of a class, or the only one that implements an interface.</summary>
    /// <exception cref="ActorDefinitionException">The program did not add the actor, or added several.</exception>
    public ActorKind KindOf(Type actor) => _byType.GetValueOrDefault(actor) ?? _byInterface.GetValueOrDefault(actor) switch
    {
        [var only] when Workers.Of(actor) is null => only,
        null when Workers.Of(actor) is [var worker] => throw WorkerKind.NotAnActor(worker.Name),
        var several when several is not null || Workers.Of(actor) is not null => throw Ambiguous(actor),
        _ when actor.IsInterface => throw new ActorDefinitionException(
            $"No actor implements {actor.Name}: derive its class from ReplicatedActor<TState> or StatelessWorker, and reference "
            + "its project or add it with Add<…>() or AddWorker<…>()."),
        _ =>
            throw new ActorDefinitionException($"{actor.Name} is not known: call Add<{actor.Name}>() in WithReplicatedActors."),
    };

    /// <summary>Returns the stateless worker that alone implements an interface; null if there is none.</summary>
    /// <exception cref="ActorDefinitionException">Another class implements it too.</exception>
    public WorkerKind? FindWorker(Type type) => Workers.Of(type) is not { } workers ? null
        : workers is [var only] && !_byInterface.ContainsKey(type) ? only
        : throw Ambiguous(type);

    /// <summary>The interfaces that only one kind implements.</summary>
    public IEnumerable<Type> Interfaces =>
        _byInterface.Where(one => one.Value.Length == 1 && Workers.Of(one.Key) is null).Select(one => one.Key);

    /// <summary>Returns a kind by its name in the log; null if this program does not have it.</summary>
    public ActorKind? Find(string name) => _byName.GetValueOrDefault(name);

    /// <summary>
    /// Whether no actor's assembly knows the class of a stored event any more, unless its kind has given it up.
    /// </summary>
    /// <param name="kind">The kind that has published it.</param>
    /// <param name="full">Its full name.</param>
    public bool HasLostEvent(string kind, string full) => _gone.GetOrAdd(
        (kind, full),
        static (key, self) => self.Find(key.Kind)?.HasGivenUp(key.Event) == false
            && !ProgramTypes.WithLocalName(StoredName.LocalOf(key.Event), self.Kinds.Select(one => one.Actor.Assembly)).Any(),
        this);

    /// <summary>Whether a command may run in a group that exceeds its quota.</summary>
    public bool FreesSpace(Call call) => Find(call.Kind)?.Find(call.Type, call.FullType) is { FreesSpace: true };

    /// <summary>Returns the handler of a message that a group of this version knows; null if there is none.</summary>
    public (ActorKind Kind, MessageHandler Handler)? FindHandler(Call call, bool isCommand, int groupVersion) =>
        Find(call.Kind) is { } kind && kind.Find(call.Type, call.FullType) is { } handler
        && handler.IsCommand == isCommand && Math.Max(kind.Since, handler.Since) <= Math.Max(groupVersion, 1)
            ? (kind, handler)
            : null;

    /// <summary>The answer to a message that has no handler.</summary>
    public Outcome Unknown(Call call, int groupVersion) =>
        call.FullType.Length == 0 && Find(call.Kind) is { } kind && kind.Find(call.Type) is null
        && kind.Handlers.Where(one => one.StoredName.Short == call.Type).Select(one => one.Name).ToArray() is [_, _, ..] names
            ? Outcomes.Ambiguous(call, names)
            : Outcomes.Unknown(call, groupVersion);

    /// <summary>Returns the call of a client or a handler that waits for the answer, with the shape of its message.</summary>
    public Call CallOf(ActorKind kind, string name, object message, IdempotencyKey? key)
    {
        RequireUnedited();

        // A key belongs to the bytes of its command, which must be those that an earlier release or build has sent.
        var call = kind.CallOf(Codec, name, message, isQualified: key is null && message.GetType().IsGenericType);
        Shapes.AddText(Shapes.AddId(call));
        if (key is null) call.ResultShape = Shapes.Results.IdFor(kind.Find(call.Type, call.FullType)!);
        return call;
    }

    /// <exception cref="ActorDefinitionException">Hot reload has changed what the catalog describes.</exception>
    public void RequireUnedited()
    {
        if (HotReload?.Refusal is { } why) throw new ActorDefinitionException(why);
    }

    /// <summary>The number of the first group that has an actor.</summary>
    /// <exception cref="ActorRefusedException">The name has no affinity key.</exception>
    public int GroupOf(string kind, string name) => Slot.FirstOwnerOf(SlotOf(kind, name));

    /// <exception cref="ActorRefusedException">The name has no affinity key.</exception>
    public int SlotOf(string kind, string name) => Slot.Of(Find(kind)?.AffinityKeyOf(name) ?? ActorKey.Of(kind, name), Groups);

    /// <summary>Returns the slot of an actor; null if the name has no affinity key.</summary>
    public int? FindSlotOf(string kind, string name)
    {
        try
        {
            return SlotOf(kind, name);
        }
        catch (ActorRefusedException)
        {
            return null;
        }
    }

    private ActorDefinitionException Ambiguous(Type type)
    {
        var classes = (_byInterface.GetValueOrDefault(type) ?? []).Select(kind => kind.Actor.Name)
            .Concat((Workers.Of(type) ?? []).Select(kind => kind.Class.Name));
        return new ActorDefinitionException(
            $"{string.Join(" and ", classes)} implement {type.Name}: get the actor by an interface that only its class "
            + "implements.");
    }
}

/// <summary>A client that knows how the program writes its values.</summary>
internal interface IHasCatalog
{
    ActorCatalog Catalog { get; }
}
