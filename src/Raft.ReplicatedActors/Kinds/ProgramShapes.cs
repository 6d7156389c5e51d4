using System.Collections.Concurrent;
using Google.Protobuf;
using Raft.ReplicatedActors.Indexes;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Shapes;
using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>The shapes of the program's types, and what they would misread of data with other shapes. Thread-safe.</summary>
/// <param name="catalog">The program's actors.</param>
/// <param name="codec">Its codec.</param>
internal sealed class ProgramShapes(ActorCatalog catalog, StateCodec codec)
{
    private readonly ConcurrentDictionary<ActorKind, StateVersions> _states = new();
    private readonly ConcurrentDictionary<ActorKind, KindIndexes> _indexes = new();
    private readonly ConcurrentDictionary<MessageHandler, NamedShape> _messages = new();
    private readonly ConcurrentDictionary<(ShapeRole Role, string Kind, Type Type), NamedShape> _own = new();

    /// <summary>The program's shapes, and those of the groups in this process: an effect has only the id of its own.</summary>
    private readonly ConcurrentDictionary<ulong, NamedShape> _known = new();

    /// <summary>Keeps the comparisons for effects, which are delivered outside their groups.</summary>
    private readonly ShapeHistory _effects = new([]);

    /// <summary>Returns the versions of a kind's state.</summary>
    public StateVersions StatesOf(ActorKind kind) => _states.GetOrAdd(kind, static (one, self) => self.NewStates(one), this);

    /// <exception cref="ActorDefinitionException">An index of the kind can't be used.</exception>
    public KindIndexes IndexesOf(ActorKind kind) =>
        _indexes.GetOrAdd(kind, static (one, self) => new(one.Name, one.Factory.StateType, self.StatesOf(one)), this);

    public NamedShape Of(ActorKind kind, MessageHandler handler) => _messages.TryGetValue(handler, out var shape)
        ? shape
        : _messages[handler] = Of(ShapeRole.Message, kind.Name, handler.Message);

    public NamedShape Of(ShapeRole role, string kind, Type type) => _own.GetOrAdd(
        (role, kind, type), static (key, self) => self.Learn(NamedShape.Of(self.Codec, key.Role, key.Kind, key.Type)), this);

    /// <summary>The shapes of all states and commands.</summary>
    public IEnumerable<NamedShape> OfActors() => catalog.Kinds.OrderBy(kind => kind.Name, StringComparer.Ordinal)
        .SelectMany(kind => StatesOf(kind).Shapes.Concat(CommandsOf(kind)));

    public IEnumerable<NamedShape> CommandsOf(ActorKind kind) => kind.Handlers.Where(handler => handler.IsCommand)
        .OrderBy(handler => handler.StoredName.Full, StringComparer.Ordinal).Select(handler => Of(kind, handler));

    /// <summary>Returns a shape of the program or of one of its groups; null if there is none with this id.</summary>
    public NamedShape? Find(ulong id) => _known.GetValueOrDefault(id);

    public NamedShape Learn(NamedShape shape)
    {
        _known.TryAdd(shape.Id, shape);
        return shape;
    }

    /// <summary>Gives a message the id of its shape.</summary>
    public Call AddId(Call call)
    {
        var kind = catalog.Find(call.Kind)!;
        call.ShapeId = Of(kind, kind.Find(call.Type, call.FullType)!).Id;
        if (call.IfRefused is { } back) AddId(back);
        return call;
    }

    /// <summary>Gives a message that leaves its group the text of its shape, which the receiver's group may lack.</summary>
    public void AddText(Call call)
    {
        if (call.Shape.IsEmpty) call.Shape = Find(call.ShapeId)?.Stored.Text ?? ByteString.Empty;
        if (call.IfRefused is { } back) AddText(back);
    }

    /// <summary>Returns why a type would misread an effect, as a sentence; null if it would not.</summary>
    public string? FindMisreading(Type receiver, ActorEffect effect) => _effects.FindMisreading(
        Of(ShapeRole.Effect, "", receiver), effect.Payload.Memory, effect.Shape, Find(effect.Shape)?.Stored.Text);

    /// <summary>Returns a sentence for each thing that the program would misread in some data of a shape.</summary>
    public IEnumerable<string> Misreadings(NamedShape shape, ShapeHistory history)
    {
        var (stored, kind) = (shape.Stored, catalog.Find(shape.Stored.Kind));

        // The shape of a state includes those of its elements.
        if (stored.Role is ShapeRole.Program or ShapeRole.Element) return [];
        if (stored.Role is ShapeRole.Effect or ShapeRole.Event) return MisreadingsOfValue(shape, history);
        if (kind is null) return stored.Role == ShapeRole.State ? [NoClass(shape)] : [];
        if (stored.Role == ShapeRole.State) return StatesOf(kind).Misreadings(shape, history);
        return kind.Find(stored.Type, stored.FullType) is { } handler
            ? history.Misreadings(shape, Of(kind, handler))
            : EventWrapper.EventIn(stored.FullType) is { } gone ? kind.WhyItLacksEvent(gone) is { } why ? [why] : []
            : [$"{shape.Subject} has no handler in this build. If it was renamed, give it [StoredName(\"{stored.Type}\")]."];
    }

    public ReplacedKinds Kinds { get; } = new(catalog);

    public ResultShapes Results { get; } = new(codec, catalog);

    private StateCodec Codec => codec;

    private static string NoClass(NamedShape state) =>
        $"{state.Subject} has no class in this build. If the class was renamed, give it [StoredName(\"{state.Stored.Kind}\")].";

    private StateVersions NewStates(ActorKind kind)
    {
        var tuples = TupleNames.Of(kind.Factory.Declaring, kind.Factory.StateType, kind.Actor);
        var states = new StateVersions(codec, kind.Name, kind.Factory.StateType, catalog.Migrations, tuples);
        foreach (var shape in states.Shapes) Learn(shape);
        return states;
    }

    /// <summary>Events and effects are not registered. One whose type is gone or in doubt is not read, so not misread.</summary>
    private IEnumerable<string> MisreadingsOfValue(NamedShape shape, ShapeHistory history)
    {
        var stored = shape.Stored;
        var named = _own.Keys.Where(key => key.Role == stored.Role).Select(key => key.Type)
            .Union(ProgramTypes.Named(stored.Type, catalog.Kinds.Select(kind => kind.Actor.Assembly)))
            .Where(type => StoredName.Of(type).Local == StoredName.LocalOf(stored.FullType)).ToArray();
        var type = Array.Find(named, one => StoredName.Of(one).Full == stored.FullType) ?? (named is [var only] ? only : null);
        return type is null ? [] : history.Misreadings(shape, Of(stored.Role, stored.Kind, type));
    }
}
