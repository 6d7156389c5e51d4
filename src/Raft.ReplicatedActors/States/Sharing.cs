using System.Collections;
using System.Runtime.InteropServices;

namespace Raft.ReplicatedActors.States;

/// <summary>
/// Looks for an object that two paths of a state share, in a way that matters. Each command pays for this, so it visits only the
/// types that may be shared, and leaves the paths and the verdict to <see cref="Differences"/>.
/// </summary>
internal readonly struct Sharing
{
    /// <summary>Clearing takes as long as the table is large.</summary>
    private const int MaxIdleCapacity = 2048;

    [ThreadStatic]
    private static Dictionary<object, bool>? _idle;

    private readonly TypeGraph _graph;

    /// <summary>For each object, whether its identity matters at a path so far.</summary>
    private readonly Dictionary<object, bool> _seen;

    private Sharing(TypeGraph graph, Dictionary<object, bool> seen) => (_graph, _seen) = (graph, seen);

    /// <param name="graph">The types of the state.</param>
    /// <param name="state">A state that has been written without references, so it has no cycle.</param>
    public static bool IsIn(TypeGraph graph, object? state)
    {
        if (!graph.LeadsToShared(graph.Root)) return false;
        var seen = _idle ?? new Dictionary<object, bool>(ReferenceEqualityComparer.Instance);
        _idle = null;
        var isFound = new Sharing(graph, seen).Finds(graph.Root, state, isInSet: false);
        if (seen.Capacity > MaxIdleCapacity) return isFound;
        seen.Clear();
        _idle = seen;
        return isFound;
    }

    private bool Finds(StoredType declared, object? value, bool isInSet)
    {
        if (value is null) return false;
        var type = declared.Of(value);
        if (_graph.MayBeShared(type))
        {
            var (target, matters) = type.Identity.Of(value, isInSet);
            ref var mattered = ref CollectionsMarshal.GetValueRefOrAddDefault(_seen, target, out var isKnown);
            mattered |= matters;
            if (isKnown && mattered) return true;
        }

        foreach (var member in type.Members)
        {
            if (member.Type is { } held && _graph.LeadsToShared(held) && Finds(held, member.ValueIn(value), isInSet: false))
                return true;
        }

        return type.Element is { } element && _graph.LeadsToShared(element) && FindsInElements(type, element, value);
    }

    private bool FindsInElements(StoredType type, StoredType element, object collection)
    {
        if (collection is IList list && type.Json.KeyType is null)
        {
            for (var i = 0; i < list.Count; i++)
            {
                if (Finds(element, list[i], isInSet: false)) return true;
            }

            return false;
        }

        foreach (var (_, item) in type.ElementsOf(collection))
        {
            if (Finds(element, item, type.Identity.IsSet)) return true;
        }

        return false;
    }
}
