using Microsoft.CodeAnalysis;

namespace Raft.Analyzers;

/// <summary>The getters that System.Text.Json calls to write a value, although no code does.</summary>
internal static class WrittenGetters
{
    /// <summary>The values of <c>JsonIgnoreCondition</c> with which a member is never written.</summary>
    private const int Always = 1, WhenWriting = 4;

    /// <summary>Returns those of a type and of its derived types, members and elements, each with its property.</summary>
    public static IEnumerable<(IPropertySymbol Property, ISymbol Getter)> Of(ITypeSymbol root, CallGraph graph) =>
        from type in TypeParts.Within(root, PartsOf)
        from property in MembersOf(type).OfType<IPropertySymbol>()
        from getter in graph.WithHeirs(property.GetMethod!, type)
            // A derived type that JSON knows decides for itself what is written.
        where getter.Is(property.GetMethod) || !DerivedTypes(type).Any(one => one.OriginalDefinition.Is(getter.ContainingType))
        select (property, getter);

    private static IEnumerable<ITypeSymbol> PartsOf(ITypeSymbol type) => type switch
    {
        IArrayTypeSymbol array => [array.ElementType],
        INamedTypeSymbol named when named.IsOfDotNet() => named.TypeArguments,
        _ when type.Has("JsonConverter") && !type.Interfaces.Any(one => one.Name == "IStoredCollection") => [],
        _ when type.IsCollection() => type.AllInterfaces.Where(one => one.Name == "IEnumerable"),
        _ => MembersOf(type).Where(member => !member.Has("JsonConverter")).Select(TypeParts.TypeOf).Concat(DerivedTypes(type)),
    };

    private static IEnumerable<ITypeSymbol> DerivedTypes(ITypeSymbol type) =>
        StoredTypes.DerivedTypes(type).Select(derived => derived.Type);

    /// <summary>Of a collection, only the elements are written. An override does not inherit <c>[JsonIgnore]</c>.</summary>
    private static IEnumerable<ISymbol> MembersOf(ITypeSymbol type) => type.IsCollection() || type.Has("JsonConverter") ? [] :
        (type as INamedTypeSymbol).AndBases().Concat(type.TypeKind == TypeKind.Interface ? type.AllInterfaces : [])
            .Where(owner => !owner.IsOfDotNet()).SelectMany(owner => owner.GetMembers()).Where(IsVisible)
            .GroupBy(member => member.Name, StringComparer.Ordinal).Select(same => same.First()).Where(one => !IsIgnored(one));

    /// <summary>A public field counts, because a result with one that JSON leaves out is refused.</summary>
    private static bool IsVisible(ISymbol member) =>
        member is IFieldSymbol or IPropertySymbol { IsIndexer: false, GetMethod: not null } && !member.IsStatic
        && (((member as IPropertySymbol)?.GetMethod ?? member).DeclaredAccessibility == Accessibility.Public
            || member.Has("JsonInclude"));

    private static bool IsIgnored(ISymbol member) => member.Attributes("JsonIgnore")
        .Any(ignore => ignore.NamedArguments.All(condition => condition.Value.Value is Always or WhenWriting));
}
