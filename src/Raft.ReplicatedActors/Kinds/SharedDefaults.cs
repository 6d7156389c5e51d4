using System.Collections;
using Raft.ReplicatedActors.Collections;
using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>
/// The objects that the first states of a class of actors share, such as a static <c>Cart.Empty</c>. Once a handler has changed
/// one, a new actor would begin with that change. They are not copied, because handlers may compare their state with them.
/// Thread-safe.
/// </summary>
internal sealed class SharedDefaults
{
    private const int MaxDepth = 8;

    private readonly Lock _lock = new();
    private readonly string _actor;
    private readonly object[] _parts;
    private int _running;
    private bool _areParallel;
    private bool _isChanged;

    /// <summary>Their hash from before the running handlers began. Between handlers, the application may change them.</summary>
    private int _before;

    private SharedDefaults(string actor, object[] parts) => (_actor, _parts) = (actor, parts);

    /// <summary>Returns what two new actors share; null for nothing.</summary>
    public static SharedDefaults? Of(ReplicatedActor one, ReplicatedActor other) =>
        Common(one.CurrentState, other.CurrentState, MaxDepth).ToArray() is [_, ..] parts
            ? new SharedDefaults(one.GetType().Name, parts)
            : null;

    /// <summary>The handler of a new actor begins. Call <see cref="End"/> on the result when it has returned.</summary>
    /// <exception cref="ActorDefinitionException">An earlier one has changed the objects.</exception>
    public SharedDefaults Begin()
    {
        lock (_lock)
        {
            if (_isChanged) throw Mistake();
            _areParallel = _running++ > 0;
            if (!_areParallel) _before = Hash();
            return this;
        }
    }

    /// <summary>A handler that has run alone has seen only its own change, so a class with a single actor works.</summary>
    /// <returns>Why the handler fails; null if it does not.</returns>
    public ActorDefinitionException? End()
    {
        lock (_lock)
        {
            _running--;
            _isChanged |= Hash() != _before;
            return _isChanged && _areParallel ? Mistake() : null;
        }
    }

    private static IEnumerable<object> Common(object? one, object? other, int depth)
    {
        if (depth == 0 || one is null or IStoredCollection or Array { Length: 0 } || one.GetType() != other?.GetType()) return [];
        var type = one.GetType();
        if (StateAliases.HoldsNothing(type)) return [];
        if (one == other) return [one];
        var pairs = one is IList list && !type.IsValueType
            ? list.Cast<object?>().Zip(((IList)other).Cast<object?>())
            : Fields.Of(type).Where(field => !Fields.IsOfDotNet(field.DeclaringType!) && !Fields.IsGivenUp(field))
                .Select(field => (First: field.GetValue(one), Second: field.GetValue(other)));
        return pairs.SelectMany(pair => Common(pair.First, pair.Second, depth - 1));
    }

    /// <summary>A collection throws if it changes while it is read.</summary>
    private int Hash() => UserCode.OrDefault(() => _parts.Aggregate(1, (all, one) => HashCode.Combine(all, Fingerprint.Of(one))));

    private ActorDefinitionException Mistake() => new(
        $"A handler has changed an object that every new {_actor} begins with, such as a static one: create all parts of a new "
        + "state anew, in NewState and in the constructors, and restart the process.");
}
