using System.Reflection;
using System.Runtime.CompilerServices;

namespace Raft.ReplicatedActors.Shapes;

/// <summary>
/// JSON stores the elements of a tuple by their positions, so one that has another name now gets another one's value.
/// </summary>
internal static class TupleNames
{
    /// <summary>Returns the names of all tuples in the type of a member, or in the base of a class; null for none.</summary>
    private static string?[]? In(MemberInfo? member) =>
        member?.GetCustomAttribute<TupleElementNamesAttribute>(inherit: false)?.TransformNames.ToArray();

    /// <summary>
    /// Returns the names of a member, wherever the program gives them: at it, or in a base of its type or its owner.
    /// </summary>
    public static string?[]? Of(MemberInfo? member, Type type, Type owner) =>
        In(member) ?? InBases(type) ?? (member?.DeclaringType?.IsGenericType == true ? InBases(owner) : null);

    /// <summary>Returns the names in what a method returns.</summary>
    public static string?[]? OfResult(MethodInfo? method) =>
        method?.ReturnParameter.GetCustomAttribute<TupleElementNamesAttribute>(inherit: false)?.TransformNames.ToArray();

    /// <summary>Whether a type is a tuple, or has one as an element or a type argument.</summary>
    public static bool MayBeIn(Type type) => (type.IsValueType && type.IsAssignableTo(typeof(ITuple)))
        || (type.IsArray ? MayBeIn(type.GetElementType()!) : type.GenericTypeArguments.Any(MayBeIn));

    public static string?[]? InBases(Type? type) => type is null ? null : In(type) ?? InBases(type.BaseType);

    /// <summary>Returns a clause for the first element that has changed its name; null if none has.</summary>
    /// <param name="label">The member that has the tuples.</param>
    /// <param name="stored">The names that wrote.</param>
    /// <param name="current">The names that read.</param>
    /// <param name="owner">The type that has the member, as it wrote and as it reads; null for the root.</param>
    public static string? Between(string label, string?[]? stored, string?[]? current, (TypeInShape Was, TypeInShape Now)? owner)
    {
        foreach (var (was, now) in (stored ?? []).Zip(current ?? []))
        {
            if (was is null || now is null || was == now) continue;
            var why = $"{label} has stored {was} where it now has {now}";
            if (owner is not var (before, after) || current!.Contains(was) || stored!.Contains(now)) return why;
            if (!after.HasGivenUp(was) && !before.HasGivenUp(now))
                return $"{why} (if only the name has changed, put [FormerMember(\"{was}\")] on {after.Name})";
        }

        return null;
    }
}
