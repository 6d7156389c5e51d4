using System.Reflection;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>The classes of stateless workers that a program has added. Immutable.</summary>
/// <param name="all">The classes.</param>
internal sealed class WorkerKinds(IReadOnlyList<WorkerKind> all)
{
    private readonly Dictionary<Type, WorkerKind[]> _byInterface = all
        .SelectMany(kind => kind.Interfaces, (kind, type) => (Type: type, Kind: kind))
        .GroupBy(pair => pair.Type, pair => pair.Kind)
        .ToDictionary(kinds => kinds.Key, kinds => kinds.ToArray());

    public static WorkerKinds None { get; } = new([]);

    public IReadOnlyList<WorkerKind> All => all;

    /// <summary>Returns these and a further class, unless that is among them.</summary>
    /// <exception cref="ActorDefinitionException">The class can't be used.</exception>
    public WorkerKinds With(Type worker) => all.Any(kind => kind.Class == worker) ? this : new([.. all, new WorkerKind(worker)]);

    /// <summary>Returns these and those that the source generator has found.</summary>
    /// <inheritdoc cref="With" path="/exception"/>
    public WorkerKinds WithThoseIn(Assembly assembly) => DeclaredActors.In(assembly)
        .Where(type => type.IsAssignableTo(typeof(StatelessWorker))).Aggregate(this, (kinds, worker) => kinds.With(worker));

    /// <summary>Returns those that implement an interface; null for none.</summary>
    public WorkerKind[]? Of(Type type) => _byInterface.GetValueOrDefault(type);

    /// <summary>Whether one has an interface that a client outside the nodes knows by a local name.</summary>
    public bool HasInterface(string local) => _byInterface.Keys.Any(type => StoredName.Of(type).Local == local);

    /// <summary>
    /// The source generator takes the call of a worker for one of an actor, since it may not see the class. But a worker may send
    /// an HTTP request, so the handlers that await one must not count as awaiting only actors.
    /// </summary>
    public void MarkCallers(IEnumerable<ActorKind> kinds)
    {
        var names = _byInterface.Keys.Select(type => type.Name.Split('`')[0]).ToHashSet(StringComparer.Ordinal);
        foreach (var kind in kinds.Where(kind => names.Overlaps(kind.Factory.Hooks.AwaitedByRelays)))
        {
            foreach (var handler in kind.Handlers) handler.MayWorkOutside |= handler.IsAsynchronous;
        }
    }
}
