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
    private static readonly ConcurrentDictionary<Type, FieldInfo[]> FieldsOfType = new();

    private readonly List<(object Owner, FieldInfo Field, object? Value)> _members = [];
    private readonly bool _isWhole;

    public MemberSnapshot(object state)
    {
        foreach (var part in StateAliases.PartsOf(state, out _isWhole))
        {
            foreach (var field in FieldsOfType.GetOrAdd(part.GetType(), SettableIn))
                _members.Add((part, field, field.GetValue(part)));
        }
    }

    /// <summary>Whether each member is known to have the value that it had.</summary>
    public bool IsCurrent =>
        _isWhole && _members.TrueForAll(one => RuntimeHelpers.Equals(one.Field.GetValue(one.Owner), one.Value));

    /// <summary>A struct changes only with the field that holds it.</summary>
    private static FieldInfo[] SettableIn(Type type) =>
        type.IsValueType ? [] : [.. Fields.Of(type).Where(field => !Fields.IsOfDotNet(field.DeclaringType!))];
}
