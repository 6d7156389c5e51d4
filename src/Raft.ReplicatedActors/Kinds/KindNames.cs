namespace Raft.ReplicatedActors.Kinds;

/// <summary>The rules for the names of kinds. It is a part of each actor's key, so it can't change with the class.</summary>
internal static class KindNames
{
    private const int MaxLength = 200;

    /// <summary>Adds a kind. Two instantiations of one generic class are named with their type arguments.</summary>
    /// <exception cref="ActorDefinitionException">Two kinds would have one name. Nothing is changed.</exception>
    public static void Add(List<ActorKind> kinds, ActorKind added)
    {
        kinds.RemoveAll(kind => kind.IsDiscovered && kind.Actor == added.Actor);
        ActorKind[] all = [.. kinds, added];
        var names = Array.ConvertAll(all, kind => kind.GivenName ?? DefaultOf(kind, all));
        if (kinds.Exists(kind => kind.Actor == added.Actor))
            throw new ActorDefinitionException($"There are two actors named {added.StoredName.Local}: add the class only once.");
        if (names.CountBy(name => name).FirstOrDefault(name => name.Value > 1).Key is { } shared)
            throw new ActorDefinitionException(
                $"There are two actors named {shared}: name the newer one with [StoredName] or Add<…>(\"name\").");
        for (var i = 0; i < all.Length; i++) all[i].Name = names[i];
        kinds.Add(added);
    }

    /// <exception cref="ActorDefinitionException">The name can't be a part of a key or of a URL.</exception>
    public static string Checked(string name) =>
        string.IsNullOrWhiteSpace(name) || name.Length > MaxLength || name is "." or ".."
        || name.Any(letter => letter == '/' || char.IsControl(letter) || char.IsSurrogate(letter))
            ? throw new ActorDefinitionException(
                $"The stored name of a class of actors needs 1 to {MaxLength} characters of plain text, without '/'.")
            : name;

    /// <summary>Says why a kind must not be used while the group has actors of a name that no kind has; otherwise null.</summary>
    public static string? ProblemOf(ActorKind kind, string stored) =>
        kind.GivenName is not null || (stored != kind.StoredName.Short && stored != kind.StoredName.Local) ? null
        : stored == kind.StoredName.Local
            ? $"The actors of {stored} are stored under that name, but as the only instantiation of its class it would be named "
                + $"{kind.Name}: call Add<{stored}>(\"{stored}\")."
        : $"There are stored actors of the kind {stored}, and several instantiations that they could belong to: call "
            + $"Add<…>(\"{stored}\") for the one that has them, or give each a name of its own if none does.";

    /// <summary>Returns the kind that a client outside the nodes means; null if there is none.</summary>
    /// <param name="catalog">The node's actors.</param>
    /// <param name="name">The short name of the client's class or interface.</param>
    /// <param name="full">Its full name; empty if it says no more, or if the client is of an earlier release.</param>
    public static ActorKind? Find(ActorCatalog catalog, string name, string full)
    {
        ActorKind? ByInterface(Func<StoredName, bool> fits) =>
            catalog.Interfaces.Where(type => fits(StoredName.Of(type))).ToArray() is [var only] ? catalog.KindOf(only) : null;
        if (full.Length == 0)
            return catalog.Find(name) ?? Only(catalog, kind => kind.StoredName.Full == name)
                ?? ByInterface(one => one.Full == name);
        var local = StoredName.LocalOf(full);
        return Only(catalog, kind => kind.StoredName.Full == full)
            ?? ByInterface(one => one.Full == full)
            ?? Only(catalog, kind => kind.StoredName.Local == local)
            ?? ByInterface(one => one.Local == local)
            ?? Only(catalog, kind => kind.Name == name && kind.StoredName.Local != local && !kind.Actor.IsGenericType);
    }

    private static ActorKind? Only(ActorCatalog catalog, Func<ActorKind, bool> fits) =>
        catalog.Kinds.Where(fits).ToArray() is [var only] ? only : null;

    private static string DefaultOf(ActorKind kind, ActorKind[] all) =>
        Array.Exists(all, other => other != kind && other.StoredName.Short == kind.StoredName.Short)
            ? kind.StoredName.Local
            : kind.StoredName.Short;
}
