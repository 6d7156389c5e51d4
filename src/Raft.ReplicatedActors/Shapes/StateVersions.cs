using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Shapes;

/// <summary>The versions of one kind's state that this program has, and the migrations between them. Thread-safe.</summary>
internal sealed class StateVersions
{
    private readonly StateCodec _codec;
    private readonly string _kind;
    private readonly Type _holder;

    /// <summary>The oldest first. Each migration leads from the shape with its index to the next.</summary>
    private readonly List<NamedShape> _shapes = [];
    private readonly List<Migration> _migrations = [];

    /// <param name="codec">The program's codec.</param>
    /// <param name="kind">The name of the kind.</param>
    /// <param name="state">The type of its state.</param>
    /// <param name="migrations">All migrations of the program; each raises the version, and no two lead to one type.</param>
    /// <param name="tuples">The names of the tuples in the type of the state itself; null for none.</param>
    public StateVersions(StateCodec codec, string kind, Type state, IReadOnlyCollection<Migration> migrations, string?[]? tuples)
    {
        (_codec, _kind, _holder) = (codec, kind, typeof(StateHolder<>).MakeGenericType(state));
        _shapes.Add(NamedShape.Of(codec, ShapeRole.State, kind, state, tuples));
        while (migrations.FirstOrDefault(one => one.To == state) is { } migration)
        {
            _migrations.Insert(0, migration);
            _shapes.Insert(0, NamedShape.Of(codec, ShapeRole.State, kind, state = migration.From));
        }

        HasRows = _shapes.Exists(one => one.Shape.Types?.Values.Any(type => type.Rows) == true);
    }

    public NamedShape Current => _shapes[^1];

    public IReadOnlyList<NamedShape> Shapes => _shapes;

    public IReadOnlyList<Migration> Migrations => _migrations;

    /// <summary>Whether a version of the state has a stored collection.</summary>
    public bool HasRows { get; }

    /// <summary>The shape of states that were written without one, as far as this program knows.</summary>
    public NamedShape First => _shapes[0].Version == 1
        ? _shapes[0]
        : NamedShape.Of(new StoredShape { Kind = _kind, Text = Shape.Unknown.ToText() }, version: 1);

    /// <summary>Stored states whose migration has given the same result twice.</summary>
    private IntactValues Steady => field ??= new IntactValues();

    /// <summary>Returns a sentence for each thing that this program would misread in some states of a shape.</summary>
    public IEnumerable<string> Misreadings(NamedShape stored, ShapeHistory history) => IndexOf(stored.Id) switch
    {
        < 0 => [NoWayFrom(stored.Version)],
        var index when stored.Stored.IsAssumed && IsDeclared(index) => [],
        var index when IsDeclared(index) && !history.Misreadings(stored, _shapes[index]).Any() =>
            history.Unread(stored, _shapes[index]).Select(member => WouldDrop(index, member)),
        var index => history.Misreadings(stored, _shapes[index]),
    };

    /// <summary>Gives an actor its stored state, after the migrations that it needs.</summary>
    /// <param name="actor">The actor.</param>
    /// <param name="state">The state.</param>
    /// <param name="id">The id of its shape.</param>
    /// <param name="history">The group's shapes.</param>
    /// <exception cref="ActorFailedException">This program can't read the state, or would misread it.</exception>
    public void Load(ReplicatedActor actor, ReadOnlyMemory<byte> state, ulong id, ShapeHistory history)
    {
        var index = IndexOf(id);
        if (index >= 0 && id != _shapes[index].Id) state = InlinedRows.For(_shapes[index], state, history);
        var why = index < 0 ? NoWayFrom(NamedShape.VersionOf(id))
            : id == 0 && IsDeclared(index) ? ShapeHistory.Empty.FindMisreading(_shapes[index], state, id)
            : history.FindMisreading(_shapes[index], state, id);
        if (why is not null) throw Outcomes.Unreadable(why).ToException();
        try
        {
            if (index == _migrations.Count) actor.Load(_codec, state);
            else why = Migrate(actor, state, index, id == 0 ? history.AssumedFor(Current) : history.Find(id), history);
        }
        catch (Exception e) when (e is not (OutOfMemoryException or ThreadInterruptedException))
        {
            // The message of the exception may show the state, which is not for callers.
            var verb = index == _migrations.Count ? "read" : "migrated";
            var outcome = Outcomes.Unreadable($"The stored state of {_kind} can't be {verb} by this build ({e.GetType().Name}); "
                + $"it is unchanged. {(e is ActorDefinitionException ? e.Message : "The log of the node has the exception.")}");
            throw new ActorFailedException(outcome.Failed, e) { Outcome = outcome };
        }

        if (why is not null) throw Outcomes.Unreadable(why).ToException();
    }

    /// <summary>Reads a stored state without an object of its actor.</summary>
    /// <inheritdoc cref="Load" path="/exception"/>
    public object? Read(ReadOnlyMemory<byte> state, ulong id, ShapeHistory history) => Hold(state, id, history).CurrentState;

    /// <summary>Returns a stored state in the current shape. Members that this lacks stay.</summary>
    /// <inheritdoc cref="Load" path="/exception"/>
    public ReadOnlyMemory<byte> Rewrite(ReadOnlyMemory<byte> state, ulong id, ShapeHistory history)
    {
        var holder = Hold(state, id, history);
        return holder.CurrentState is null ? state : holder.Save(_codec);
    }

    /// <summary>Returns an object that has a stored state.</summary>
    /// <inheritdoc cref="Load" path="/exception"/>
    public ReplicatedActor Hold(ReadOnlyMemory<byte> state, ulong id, ShapeHistory history)
    {
        var holder = (ReplicatedActor)Activator.CreateInstance(_holder)!;
        Load(holder, state, id, history);
        return holder;
    }

    /// <summary>Writes an actor's state, in the oldest version that loses nothing, so that earlier builds can read it.</summary>
    public (ReadOnlyMemory<byte> State, NamedShape Shape) Save(ReplicatedActor actor) => Earliest(actor.Save(_codec));

    /// <summary>Returns a state of the current version in the oldest one that loses nothing.</summary>
    public (ReadOnlyMemory<byte> State, NamedShape Shape) Earliest(ReadOnlyMemory<byte> state)
    {
        var index = _migrations.Count;
        for (; index > 0 && _migrations[index - 1].HasWayBack; index--)
        {
            if (_migrations[index - 1].Back(_codec, state) is not { } earlier) break;
            state = earlier;
        }

        return (state, _shapes[index]);
    }

    /// <summary>A command keeps the members that its type lacks, but nothing says where they belong in another type.</summary>
    /// <returns>Why the state is not migrated; null if the actor has it.</returns>
    private string? Migrate(
        ReplicatedActor actor, ReadOnlyMemory<byte> stored, int index, NamedShape? writer, ShapeHistory history)
    {
        var (state, unknown) = _migrations[index].Read(_codec, stored);
        bool HasData(string name) => writer?.Shape.Computes(name) != true;
        if (unknown.FirstOrDefault(HasData) is { } member) return WouldDrop(index, member);

        // Rows are read only as the migration needs them, so the shapes say what the others have.
        if (writer is not null && CollectionHandle.MayBeIn(stored.Span)
            && history.Unread(writer, _shapes[index]) is [var lost, ..])
            return WouldDrop(index, lost);
        var (rows, inRows) = (HasRows ? RowScopes.Current : null, new SortedSet<string>(StringComparer.Ordinal));
        rows?.UnknownNames = inRows;
        foreach (var migration in _migrations[index..]) state = migration.Forward(state);
        rows?.UnknownNames = null;
        if (inRows.FirstOrDefault(HasData) is { } inRow) return WouldDrop(index, inRow);
        if (FindDrawn(stored, index) is { } drawn)
            return $"The stored state of {_kind} may differ each time it is migrated, because of {drawn}. Let the migration and "
                + "the initializers depend only on the old state, and assign such a value in NewState or in a handler.";
        actor.Adopt(state);
        return null;
    }

    /// <summary>Each query and each replica migrates a state by itself, until a command stores the result.</summary>
    private string? FindDrawn(ReadOnlyMemory<byte> stored, int index)
    {
        if (_codec.GraphOf(_migrations[^1].To) is not { } graph || Steady.Contains(stored.Span, (ulong)index)) return null;
        var steps = _migrations[index..];
        object Run() => steps.Aggregate(steps[0].Read(_codec, stored).State, (state, next) => next.Forward(state));
        var drawn = steps.Select(one => one.Source).FirstOrDefault(source => source is not null)
            ?? DrawnMembers.In(graph.Root, "State", Run);
        if (drawn is null) Steady.Add(stored.Span, (ulong)index);
        return drawn;
    }

    private string WouldDrop(int index, string member) =>
        $"The stored state of {_kind} would lose {member} in the migration from {_migrations[index].From.Name}, which lacks that "
        + "member. Add it to the old type, with [JsonIgnore] if its data is given up.";

    /// <summary>An assumed shape can be wrong. A migration's own type for the old states then says what they are.</summary>
    private bool IsDeclared(int index) => index < _migrations.Count;

    private int IndexOf(ulong id)
    {
        var index = _shapes.Count - 1;
        while (index >= 0 && _shapes[index].Version != NamedShape.VersionOf(id)) index--;
        return index;
    }

    private string NoWayFrom(int version) =>
        $"The stored state of {_kind} has version {version}, and " + (version > Current.Version
            ? $"this build has only version {Current.Version}. Deploy a build that has version {version}."
            : $"this build has no migration from there to version {Current.Version}. Add it with Migrate.");
}
