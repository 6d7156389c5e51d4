using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Shapes;
using Raft.ReplicatedActors.Typed;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>
/// Finds the classes of this build that may have taken the place of another one, whose actors they would not find. A group
/// records the kinds of each build that has none. Thread-safe.
/// </summary>
/// <param name="catalog">The program's actors.</param>
internal sealed class ReplacedKinds(ActorCatalog catalog)
{
    /// <summary>The kinds of this build, each with the interfaces that only it implements.</summary>
    public NamedShape Program => field ??= NamedShape.Of(
        new StoredShape { Role = ShapeRole.Program, IsStrict = true, Text = Describe().ToText() }, version: 1);

    /// <summary>Returns, for the kinds that must not begin new actors, the reasons as sentences.</summary>
    /// <param name="history">The shapes of a group.</param>
    /// <param name="isOnlyGroup">Whether it has all actors, so that a kind which it has never stored has none.</param>
    public Dictionary<ActorKind, HeldKind> Find(ShapeHistory history, bool isOnlyGroup)
    {
        var builds = history.All.Where(shape => shape.Stored.Role == ShapeRole.Program)
            .Select(shape => new Build(shape.Shape.Types ?? [], shape.Stored.Since)).ToArray();
        var stored = history.All.Where(shape => shape.Stored.Role == ShapeRole.State)
            .ToLookup(shape => shape.Stored.Kind, shape => shape.Stored.Since, StringComparer.Ordinal);
        string[] former = [.. stored.Select(kind => kind.Key).Union(isOnlyGroup ? [] : builds.SelectMany(one => one.Kinds.Keys))];
        var found = new Dictionary<ActorKind, HeldKind>();
        foreach (var kind in catalog.Kinds.Where(kind => !kind.HasStoredName))
        {
            var taken = WhyItHasTakenAnInterface(kind, builds, former);
            var why = taken ?? WhyItHasOtherKeys(kind, builds, former) ?? former
                .Where(gone => !stored.Contains(kind.Name) && catalog.Find(gone) is null)
                .Where(gone => !AreUnrelated(gone, stored[gone], kind.Name, builds))
                .Select(gone => $"{gone} has no class in this build, and {kind.Name} is new. {Remedy(kind, gone)}")
                .FirstOrDefault();
            if (why is not null) found[kind] = new HeldKind(why, HasStoredActors: taken is not null);
        }

        return found;
    }

    private static string Remedy(ActorKind kind, string former) =>
        $"If {kind.Name} was {former}, give it [StoredName(\"{former}\")]; if not, [StoredName(\"{kind.Name}\")].";

    /// <summary>They are if a build had both, or if one that had neither came after the last with the old one.</summary>
    private static bool AreUnrelated(string gone, IEnumerable<long> storedAt, string added, Build[] builds)
    {
        var last = builds.Where(build => build.Kinds.ContainsKey(gone)).Select(build => build.Since).Concat(storedAt).Max();
        return Array.Exists(builds, build => build.Kinds.ContainsKey(gone)
            ? build.Kinds.ContainsKey(added)
            : build.Since > last);
    }

    private string? WhyItHasTakenAnInterface(ActorKind kind, Build[] builds, string[] former) => (
        from name in Program.Shape.Types![kind.Name].Actors ?? []
        let owners = builds.SelectMany(build => build.Kinds).Where(one => one.Value.Actors?.Contains(name) == true)
            .Select(one => one.Key).ToArray()
        where !owners.Contains(kind.Name)
        from owner in owners.Intersect(former)
        select $"The actors of {name} are stored as {owner}, and this build has the class {kind.Name} for them. "
            + (catalog.Find(owner) is null
                ? Remedy(kind, owner)
                : $"Undo the change, or give {kind.Name} [StoredName(\"{kind.Name}\")] if they are to begin empty."))
        .FirstOrDefault();

    /// <summary>Another type of key may spell the same key as another name.</summary>
    private string? WhyItHasOtherKeys(ActorKind kind, Build[] builds, string[] former) => (
        from own in Program.Shape.Types![kind.Name].Members ?? []
        let keys = builds.Select(build => build.Kinds.GetValueOrDefault(kind.Name)?.Members?.GetValueOrDefault(own.Key))
            .OfType<string>().ToArray()
        where former.Contains(kind.Name) && keys.Length > 0 && !keys.Contains(own.Value)
        select $"The actors of {own.Key} are stored under keys of the type {keys[0]}, and this build has {own.Value}. If their "
            + $"names are spelled as that type writes them, give {kind.Name} [StoredName(\"{kind.Name}\")].")
        .FirstOrDefault();

    private static string KeyOf(Type actor) => StoredName.Of(ActorInterface.Of(actor).KeyType ?? typeof(string)).Local;

    private Shape Describe()
    {
        var interfaces = catalog.Interfaces
            .Where(type => !type.IsGenericType || type.GetGenericTypeDefinition() != typeof(IActorSubscriber<>))
            .ToLookup(catalog.KindOf, type => (Name: StoredName.Of(type).Local, Key: KeyOf(type)));
        var kinds = catalog.Kinds.ToDictionary(kind => kind.Name, kind => new ShapeType
        {
            Actors = [.. interfaces[kind].Select(one => one.Name).Order(StringComparer.Ordinal)],
            Members = new(interfaces[kind].DistinctBy(one => one.Name).ToDictionary(), StringComparer.Ordinal),
        });
        return new Shape(Shape.Any, new(kinds, StringComparer.Ordinal));
    }

    private readonly record struct Build(SortedDictionary<string, ShapeType> Kinds, long Since);
}

/// <summary>A class that must not begin new actors.</summary>
/// <param name="Why">The reason, as sentences.</param>
/// <param name="HasStoredActors">Whether its stored actors are held too, because they would answer for other ones.</param>
internal readonly record struct HeldKind(string Why, bool HasStoredActors);
