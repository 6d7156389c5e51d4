namespace Raft.ReplicatedActors.Shapes;

/// <summary>
/// Says which removed members the builds up to release 0.4 took for renamed. Such a build has served every other removal, so an
/// upgrade must not begin to hold it.
/// </summary>
internal static class RenamedMembers
{
    /// <param name="removed">A member of the object that wrote.</param>
    /// <param name="stored">The object that wrote.</param>
    /// <param name="current">The object that reads.</param>
    /// <param name="later">What it was in between. A build that had neither member shows that they are unrelated.</param>
    public static bool HasHeir(string removed, TypeInShape stored, TypeInShape current, IEnumerable<TypeInShape> later)
    {
        if (current.Knows(removed)) return false;
        var names = current.Type!.IgnoresCase ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal;
        var added = current.Type.Members!.Keys.Except(stored.Type!.Members!.Keys, names);
        return added.Where(name => !later.Any(one => HasNeither(one, name, removed)))
            .Any(name => CouldTake(name, current.Member(name)!.Value, removed, stored.Member(removed)!.Value));
    }

    private static bool HasNeither(TypeInShape type, string one, string other) =>
        type.Type?.Members is not null && type.Member(one) is null && type.Member(other) is null;

    private static bool CouldTake(string name, TypeInShape type, string removed, TypeInShape former) =>
        AreSimilar(name, removed) || AreAlike(type, former)
        || (type.Items is { } items && AreAlike(items, former))
        || type.Member(removed) is not null
        || former.Member(name) is not null;

    private static bool AreSimilar(string one, string other) =>
        one.Contains(other, StringComparison.OrdinalIgnoreCase) || other.Contains(one, StringComparison.OrdinalIgnoreCase);

    private static bool AreAlike(TypeInShape one, TypeInShape other) => (one.Type, other.Type) switch
    {
        _ when one.Name == other.Name => true,
        (null, null) => Scalars.AreAlike(one.Name, other.Name),
        ({ Numbers: { } left }, { Numbers: { } right }) => left.Keys.Intersect(right.Keys).Any(),
        ({ Members: { } left }, { Members: { } right }) => left.Keys.Intersect(right.Keys).Any(),
        ({ Items: { } left }, { Items: { } right }) => left == right || Scalars.AreAlike(left, right)
            || (one.Items?.Type?.Members is { } mine && other.Items?.Type?.Members?.Keys.Intersect(mine.Keys).Any() == true),
        _ => false,
    };
}
