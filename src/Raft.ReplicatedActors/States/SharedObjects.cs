using System.Collections;
using System.Reflection;

namespace Raft.ReplicatedActors.States;

/// <summary>Tells whether a change of one value could change another.</summary>
internal static class SharedObjects
{
    /// <inheritdoc cref="IStateCodec.ShareObjects"/>
    public static bool AreIn(object one, object? other) =>
        UserCode.OrDefault<bool?>(() => MutableIn(one).Overlaps(MutableIn(other))) ?? true;

    private static HashSet<object> MutableIn(object? root)
    {
        HashSet<object> seen = new(ReferenceEqualityComparer.Instance), mutable = new(ReferenceEqualityComparer.Instance);
        var open = new Stack<object?>([root]);
        while (open.TryPop(out var value))
        {
            if (value is null or Delegate or MemberInfo || Immutability.IsDeep(value.GetType()) || !seen.Add(value)) continue;
            var type = value.GetType();
            var hasElements = value is Array || (value is IEnumerable && Immutability.IsCollection(type));
            FieldInfo[] fields = hasElements ? [] : [.. Fields.Of(type).Where(field => !Fields.IsGivenUp(field))];
            if (value is Array { Length: > 0 } || Array.Exists(fields, field => !field.IsInitOnly)) mutable.Add(value);
            foreach (var part in hasElements ? (IEnumerable)value : fields.Select(field => field.GetValue(value)))
                open.Push(part);
        }

        return mutable;
    }
}
