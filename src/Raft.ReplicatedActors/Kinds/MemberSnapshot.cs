using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using Raft.ReplicatedActors.States;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>
/// The values of all members of an immutable state. A mapper sets even init-only members, and comparing them takes less time than
/// reading the state again.
/// </summary>
internal sealed class MemberSnapshot
{
    private static readonly ConcurrentDictionary<Type, Layout?> Layouts = new();

    private readonly List<(object Owner, FieldInfo Field, object? Value)> _members = [];

    public MemberSnapshot(object state)
    {
        var (seen, open) = (new HashSet<object>(ReferenceEqualityComparer.Instance), new Stack<object?>([state]));
        while (open.TryPop(out var part))
        {
            if (part is null || Layouts.GetOrAdd(part.GetType(), LayoutOf) is not { } layout) continue;
            if (layout.IsSettable && !seen.Add(part)) continue;
            foreach (var (field, leadsOn) in layout.Fields)
            {
                var value = field.GetValue(part);
                if (layout.IsSettable) _members.Add((part, field, value));
                if (leadsOn) open.Push(value);
            }

            if (!layout.IsCollection) continue;
            foreach (var element in (IEnumerable)part) open.Push(element);
        }
    }

    /// <summary>Whether each member has the value that it had.</summary>
    public bool IsCurrent => _members.TrueForAll(one => RuntimeHelpers.Equals(one.Field.GetValue(one.Owner), one.Value));

    /// <summary>Null for a type that holds nothing to set. A struct changes only with the field that holds it.</summary>
    private static Layout? LayoutOf(Type type)
    {
        if (StateAliases.HoldsNothing(type)) return null;
        if (type.IsArray || (!type.IsValueType && Immutability.IsCollection(type)))
        {
            Type[] elements = type.IsArray ? [type.GetElementType()!] : type.GenericTypeArguments;
            return elements is [_, ..] && Array.TrueForAll(elements, StateAliases.HoldsNothing) ? null : new([], false, true);
        }

        var fields = Fields.Of(type).Select(field => (field, !StateAliases.HoldsNothing(field.FieldType)));
        return new([.. fields], IsSettable: !type.IsValueType, IsCollection: false);
    }

    private sealed record Layout((FieldInfo Field, bool LeadsOn)[] Fields, bool IsSettable, bool IsCollection);
}
