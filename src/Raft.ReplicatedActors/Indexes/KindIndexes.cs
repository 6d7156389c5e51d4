using Raft.ReplicatedActors.Search;
using Raft.ReplicatedActors.Shapes;

namespace Raft.ReplicatedActors.Indexes;

/// <summary>The indexes that this build has for one kind. Thread-safe.</summary>
internal sealed class KindIndexes
{
    private const int MaxIndexes = 32;

    private readonly string _kind;
    private readonly StateIndex[] _all;

    /// <exception cref="ActorDefinitionException">An index can't be used.</exception>
    public KindIndexes(string kind, Type state, StateVersions states)
    {
        _kind = kind;
        _all = [.. IndexedAttribute.In(state).Values.Select(one => new StateIndex(kind, one.Member, one.Mark.Version, states))];
        if (_all.Length > MaxIndexes)
            throw new ActorDefinitionException($"{kind} has {_all.Length} indexes, and can have {MaxIndexes}.");
    }

    /// <summary>Ordered by their ids, as their entries are.</summary>
    public IReadOnlyList<StateIndex> All => Ordered;

    /// <summary>Unlike <see cref="All"/>, this does not fix the ids, so the start may use it.</summary>
    public IReadOnlyList<StateIndex> Declared => _all;

    private StateIndex[] Ordered => field ??= [.. _all.OrderBy(index => index.Id, StringComparer.Ordinal)];

    public StateIndex? Find(string name) => Array.Find(_all, index => index.Name == name);

    public bool HasId(string id) => Array.Exists(_all, index => index.Id == id);

    /// <summary>Returns an index by a name that an operator has typed.</summary>
    /// <exception cref="ArgumentException">There is none.</exception>
    public StateIndex Named(string name) => Find(name)
        ?? Array.Find(_all, index => index.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
        ?? throw new ArgumentException($"{_kind} has no index {name}. " + (_all.Length == 0
            ? "Mark a member of its state with [Indexed]."
            : $"It has {string.Join(", ", _all.Select(index => index.Name).Order(StringComparer.Ordinal))}."));

    /// <inheritdoc cref="StateIndex.AddEntries"/>
    public void AddEntries(object? state, ICollection<string> entries)
    {
        foreach (var index in Ordered) index.AddEntries(state, entries);
    }
}
