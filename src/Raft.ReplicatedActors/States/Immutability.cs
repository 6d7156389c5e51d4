using System.Collections.Concurrent;
using System.Numerics;
using System.Text.Json;

namespace Raft.ReplicatedActors.States;

/// <summary>Finds the types whose values no code can change, at any depth.</summary>
internal static class Immutability
{
    /// <summary>They have arrays or caches inside, which they don't hand out.</summary>
    private static readonly Type[] Known = [typeof(string), typeof(Uri), typeof(JsonElement), typeof(BigInteger)];

    private static readonly ConcurrentDictionary<Type, bool> Answers = new();

    /// <summary>Whether a value of exactly this type is immutable, whoever has created it.</summary>
    public static bool IsDeep(Type type) => Answers.GetOrAdd(type, static one => IsDeep(one, isExact: _ => false));

    /// <param name="type">The exact type of the value.</param>
    /// <param name="isExact">Whether a member of an unsealed type is known to hold no derived one.</param>
    public static bool IsDeep(Type type, Func<Type, bool> isExact)
    {
        var seen = new HashSet<Type>();
        return Holds(type);

        bool HoldsForMember(Type declared) =>
            (declared.IsSealed || IsCollection(declared) || Known.Contains(declared) || isExact(declared)) && Holds(declared);

        bool Holds(Type one)
        {
            if (one.IsPrimitive || Known.Contains(one) || !seen.Add(one)) return true;
            if (IsCollection(one)) return one.GetGenericArguments().All(HoldsForMember);

            // The fields of a struct can be assigned only through the field that holds it.
            return one is { IsArray: false, IsInterface: false, IsPointer: false }
                && Fields.Of(one).All(field => (field.IsInitOnly || one.IsValueType) && HoldsForMember(field.FieldType));
        }
    }

    /// <summary>Whether it is an immutable or a frozen collection. Its elements may still change.</summary>
    public static bool IsCollection(Type type) =>
        type.Namespace is "System.Collections.Immutable" or "System.Collections.Frozen" && type.Name != "Builder";
}
