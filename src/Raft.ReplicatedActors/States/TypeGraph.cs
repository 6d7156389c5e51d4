using System.Reflection;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Raft.ReplicatedActors.States;

/// <summary>All types that a value may contain. It says up front which checks their values need; most need none.</summary>
internal sealed class TypeGraph
{
    private const int Many = 2;

    /// <summary>For each type, at how many paths it may occur.</summary>
    private readonly Dictionary<StoredType, int> _paths = [];
    private readonly HashSet<StoredType> _shareable;
    private readonly HashSet<StoredType> _leading;

    public TypeGraph(StoredType root, JsonTypeInfo contract)
    {
        (Root, Contract) = (root, contract);
        Count(root, paths: 1);
        var types = _paths.Keys;
        _shareable = [.. types.Where(IsShareable)];
        _leading = [.. types.Where(type => _shareable.Contains(type) || Below(type).Overlaps(_shareable))];
        var cutsCycles = root.Json.Options.ReferenceHandler == ReferenceHandler.IgnoreCycles;
        MayDiffer = types.Any(type => !PlainTypes.IsRestored(type) || (cutsCycles && Below(type).Contains(type))
            || (type.IsUnordered && Below(type).Any(part => Fields.Of(part.Type).Any(IsIgnoredByProgram))));
        var keys = types.Where(type => type.IsUnordered).Select(type => type.Key ?? type.Element).OfType<StoredType>().ToArray();
        MayAlter = MayDiffer || !keys.All(key => HasFixedEquality(key.Type));
        HasDateKeys = !types.Any(type => type.Type.IsAssignableTo(typeof(IJsonOnDeserialized)))
            && keys.Any(key => Below(key).Append(key).Any(part => part.Type == typeof(DateTime)));
        (HasRows, HasHooks) = (types.Any(type => type.HasRows), types.Any(type => type.HasHook));
        HasOptionalFields = types.Any(type => type.Members.Any(member => AllFields.IsOptional(member.Property)));
        IsImmutable = root.Converter is null && root.Derived.Length == 0 && Immutability.IsDeep(root.Type, IsReadExactly);
        IsValue = IsImmutable && types.All(type => type is { Element: null, Identity.IsEquality: false });
        NeedsNoCopy = IsImmutable && !MayDiffer && !HasOptionalFields && types.All(IsPassedAsItIs);
    }

    public StoredType Root { get; }

    public IEnumerable<Type> Types => _paths.Keys.Select(type => type.Type).Distinct();

    /// <summary>The contract that writes the root, which may be nullable.</summary>
    public JsonTypeInfo Contract { get; }

    /// <inheritdoc cref="AllFields.IsOptional"/>
    public bool HasOptionalFields { get; }

    /// <summary>Whether it may contain a stored collection.</summary>
    public bool HasRows { get; }

    /// <summary>Whether it may contain an object that <see cref="StoredType.HasHook"/>.</summary>
    public bool HasHooks { get; }

    /// <summary>Whether reading may alter a value that another build has written in the same shape.</summary>
    public bool MayAlter { get; }

    public IntactValues Intact => field ??= new IntactValues();

    /// <summary>Whether a set or dictionary compares a <see cref="DateTime"/>, and no hook may remove entries.</summary>
    public bool HasDateKeys { get; }

    /// <summary>Whether only a comparison shows if a value is read as it was written.</summary>
    public bool MayDiffer { get; }

    /// <summary>Whether nothing can change a value that JSON has read.</summary>
    public bool IsImmutable { get; }

    /// <summary>Whether it is immutable, and equals its copy.</summary>
    public bool IsValue { get; }

    /// <summary>Whether a value can stand for the copy that JSON would make.</summary>
    public bool NeedsNoCopy { get; }

    /// <summary>Whether two paths may lead to one value of the type, in a way that matters.</summary>
    public bool MayBeShared(StoredType type) => _shareable.Contains(type);

    /// <summary>Whether that holds for the type, or for one that it contains.</summary>
    public bool LeadsToShared(StoredType type) => _leading.Contains(type);

    private static bool HasFixedEquality(Type key) => PlainTypes.IsScalar(key) && key != typeof(DateTime);

    /// <summary>Elements of a set that differ only in such a field become one.</summary>
    private static bool IsIgnoredByProgram(FieldInfo field) =>
        !Fields.IsOfDotNet(field.DeclaringType!) && Fields.IsGivenUp(field);

    private static IEnumerable<StoredType> PartsOf(StoredType type) =>
        type.Members.Select(member => member.Type).Concat(type.Derived).Append(type.Element).OfType<StoredType>();

    private static HashSet<StoredType> Below(StoredType type)
    {
        var (found, open) = (new HashSet<StoredType>(), new Stack<StoredType>([type]));
        while (open.TryPop(out var next))
        {
            foreach (var part in PartsOf(next).Where(found.Add)) open.Push(part);
        }

        return found;
    }

    /// <summary>One collection may be declared as several types, and be seen through its keys or values.</summary>
    private static bool MayBeOneCollection(StoredType one, StoredType other) =>
        one.Identity.IsCollection && other.Identity.IsCollection && ItemsOf(one)
            .Any(item => ItemsOf(other).Any(another => item.IsAssignableTo(another) || item.IsAssignableFrom(another)));

    private static IEnumerable<Type> ItemsOf(StoredType collection) =>
        new[] { collection.Json.KeyType, collection.Json.ElementType ?? collection.Type }.OfType<Type>();

    /// <summary>Whether JSON creates objects of this very class, although it may not be sealed.</summary>
    private bool IsReadExactly(Type declared) =>
        _paths.Keys.Any(type => type.Type == declared && type is { Json.Kind: JsonTypeInfoKind.Object, Derived.Length: 0 });

    /// <summary>
    /// Mappers set even init-only members, so the only class that is shared is a query itself, which no state holds. JSON adjusts
    /// some local dates, and drops ignored members.
    /// </summary>
    private bool IsPassedAsItIs(StoredType stored) => stored.Type is var type && stored.Json.Kind == JsonTypeInfoKind.Object
        ? (type.IsValueType || (stored == Root && IsQuery(type))) && !Fields.Of(type).Any(IsIgnoredByProgram)
        : type == typeof(string)
            || (type.IsValueType && PlainTypes.IsScalar(type) && type != typeof(DateTime) && !PlainTypes.IsJson(type));

    private static bool IsQuery(Type type) =>
        type.GetInterfaces().Any(one => one.IsGenericType && one.GetGenericTypeDefinition() == typeof(IQuery<>));

    private void Count(StoredType type, int paths)
    {
        var known = _paths.GetValueOrDefault(type);
        var added = Math.Min(known + paths, Many) - known;
        if (added == 0) return;
        _paths[type] = known + added;
        foreach (var part in PartsOf(type)) Count(part, part == type.Element ? Many : added);
    }

    private bool IsShareable(StoredType type)
    {
        var identity = type.Identity;
        var isInSet = identity.IsEquality
            && _paths.Keys.Any(set => set.Identity.IsSet && set.Element!.Type.IsAssignableFrom(type.Type));
        return (_paths[type] == Many && (identity.IsMutable || isInSet)) || _paths.Keys.Any(other =>
            other != type && (identity.IsMutable || other.Identity.IsMutable) && MayBeOneCollection(type, other));
    }
}
