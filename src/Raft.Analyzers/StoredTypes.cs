using Microsoft.CodeAnalysis;

namespace Raft.Analyzers;

/// <summary>Follows states, messages and results through their properties, and reports what JSON would lose.</summary>
/// <param name="facts">What the program does.</param>
/// <param name="report">Gets the rule, the place and the arguments of its message.</param>
internal sealed class StoredTypes(ProgramFacts facts, Action<DiagnosticDescriptor, Location, string[]> report)
{
    /// <summary>A generic type can contain ever larger types of its own kind.</summary>
    private const int MaxDepth = 32;

    private readonly HashSet<ITypeSymbol> _seen = new(SymbolEqualityComparer.Default);

    /// <summary>Examine the states first: more must survive of them, and each type is examined once.</summary>
    public void Examine(ITypeSymbol type, bool isState) => Examine(type, holder: null, isState, depth: 0);

    private void Examine(ITypeSymbol type, IPropertySymbol? holder, bool isState, int depth)
    {
        if (depth > MaxDepth || type.Has("JsonConverter")) return;
        if (type.SpecialType == SpecialType.System_Object && isState && holder is not null)
            report(ActorRules.Untyped, holder.Locations[0], [holder.FullName()]);
        if (type is IArrayTypeSymbol array) Examine(array.ElementType, holder, isState, depth + 1);
        if (type is not INamedTypeSymbol named || named.TypeKind == TypeKind.Enum) return;
        if (!named.IsInSource() || named.IsTupleType || named.IsCollection())
        {
            foreach (var argument in named.TypeArguments) Examine(argument, holder, isState, depth + 1);
            return;
        }

        if (holder is not null) ExamineDerived(named, holder);
        if (!_seen.Add(named)) return;
        foreach (var (derived, _) in DerivedTypes(named)) Examine(derived, holder: null, isState, depth + 1);
        foreach (var field in named.Fields().Where(field => !field.Member().Has("JsonIgnore")))
        {
            if (IsLost(named, field)) ReportLost(field);
            else if (field.Member() is IPropertySymbol property) Follow(property, isState, depth);
        }
    }

    private void Follow(IPropertySymbol property, bool isState, int depth)
    {
        if (property.Has("JsonConverter") || property.Has("JsonExtensionData")) return;
        foreach (var where in isState ? facts.ComparersOf(property) : [])
            report(ActorRules.Comparer, where, [property.FullName()]);
        Examine(property.Type, property, isState, depth + 1);
    }

    private void ReportLost(IFieldSymbol field)
    {
        var isPublic = field is { DeclaredAccessibility: Accessibility.Public, IsReadOnly: false };
        var (member, remedy) = (field.Member(), isPublic ? "use [JsonInclude] or IncludeFields, " : "");
        report(ActorRules.Member, member.Locations[0], [member.FullName(), remedy]);
    }

    private void ExamineDerived(INamedTypeSymbol declared, IPropertySymbol holder)
    {
        var fallsBack = declared.Attributes("JsonPolymorphic").SelectMany(one => one.NamedArguments)
            .Any(option => option.Key == "UnknownDerivedTypeHandling");
        if (fallsBack) return;
        foreach (var used in facts.UsedAs(declared))
        {
            if (!DerivedTypes(declared).Any(derived => derived.HasName && derived.Type.Is(used)))
                report(ActorRules.Derived, holder.Locations[0], [holder.FullName(), used.Name, declared.Name]);
        }
    }

    private static IEnumerable<(ITypeSymbol Type, bool HasName)> DerivedTypes(INamedTypeSymbol type)
    {
        foreach (var arguments in type.Attributes("JsonDerivedType").Select(attribute => attribute.ConstructorArguments))
        {
            if (arguments.Length > 0 && arguments[0].Value is ITypeSymbol derived) yield return (derived, arguments.Length > 1);
        }
    }

    private bool IsLost(INamedTypeSymbol type, IFieldSymbol field)
    {
        var member = field.Member();
        if (member.Has("JsonInclude") || member.Has("JsonObjectCreationHandling") || type.Has("JsonObjectCreationHandling"))
            return false;
        if (member is not IPropertySymbol property)
            return !field.IsReadOnly || field.DeclaredAccessibility == Accessibility.Public || IsChangedForNothing(type, field);
        if (property.DeclaredAccessibility != Accessibility.Public) return true;

        // Which constructor reads a base type's property is known only for the derived types.
        return !type.IsAbstract
            && property.SetMethod?.DeclaredAccessibility != Accessibility.Public
            && !property.Type.IsCollection()
            && !type.ConstructorParameters().Any(one => one.Name.Equals(property.Name, StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>A constructor or a property that takes a collection may fill the field.</summary>
    private bool IsChangedForNothing(INamedTypeSymbol type, IFieldSymbol field) =>
        field.Type.IsCollection()
        && facts.IsChanged(field)
        && !type.ConstructorParameters().Any(parameter => parameter.Type.IsCollection())
        && !type.GetMembers().OfType<IPropertySymbol>().Any(property => property.Type.IsCollection()
            && (property.SetMethod is not null || property.Has("JsonObjectCreationHandling"))
            && !type.Fields().Any(backing => backing.AssociatedSymbol.Is(property)));
}
