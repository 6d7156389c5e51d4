using Microsoft.CodeAnalysis;

namespace Raft.Analyzers;

/// <summary>Follows states, messages and results through their members, and reports what JSON would lose.</summary>
/// <param name="facts">What the program does.</param>
/// <param name="report">Gets the rule, the place and the arguments of its message.</param>
internal sealed class StoredTypes(ProgramFacts facts, Reporter report)
{
    /// <summary>A generic type can contain ever larger types of its own kind.</summary>
    private const int MaxDepth = 32;

    private readonly HashSet<ITypeSymbol> _seen = new(SymbolEqualityComparer.Default);

    public void Examine(ITypeSymbol type, ISymbol? holder = null, int depth = 0)
    {
        // The converter of a stored collection writes its elements as any collection's are written.
        var isStoredCollection = type.Interfaces.Any(one => one.Name == "IStoredCollection");
        if (depth > MaxDepth || (type.Has("JsonConverter") && !isStoredCollection)) return;
        if (type.SpecialType == SpecialType.System_Object && holder is not null)
            report(ActorRules.Untyped, holder.Locations[0], [holder.FullName()]);
        if (type is IArrayTypeSymbol array) Examine(array.ElementType, holder, depth + 1);
        if (type is not INamedTypeSymbol named || named.TypeKind == TypeKind.Enum) return;
        if (!named.IsInSource() || named.IsTupleType || named.IsCollection())
        {
            foreach (var argument in named.TypeArguments) Examine(argument, holder, depth + 1);
            return;
        }

        if (holder is not null) ExamineDerived(named, holder);
        if (!_seen.Add(named)) return;
        foreach (var (derived, _) in DerivedTypes(named)) Examine(derived, holder: null, depth + 1);
        foreach (var field in named.Fields().Where(field => !field.IsGivenUp() && !field.Member().IsGivenUp()))
            Follow(field, depth);
    }

    private void Follow(IFieldSymbol field, int depth)
    {
        var member = field.Member();
        if (member.Has("JsonConverter") || member.Has("JsonExtensionData")) return;
        foreach (var where in member is IPropertySymbol property ? facts.ComparersOf(property) : [])
            report(ActorRules.Comparer, where, [member.FullName()]);
        // A constructor may restore what only it can assign, such as a lock or a table.
        if (member is IFieldSymbol { IsReadOnly: true, DeclaredAccessibility: not Accessibility.Public }) return;
        if (HoldsNoData(field.Type)) report(ActorRules.Member, member.Locations[0], [member.FullName()]);
        else Examine(field.Type, member, depth + 1);
    }

    private void ExamineDerived(INamedTypeSymbol declared, ISymbol holder)
    {
        foreach (var used in facts.UsedAs(declared))
        {
            if (!DerivedTypes(declared).Any(derived => derived.HasName && derived.Type.Is(used)))
                report(ActorRules.Derived, holder.Locations[0], [holder.FullName(), used.Name, declared.Name]);
        }
    }

    public static IEnumerable<(ITypeSymbol Type, bool HasName)> DerivedTypes(ITypeSymbol type)
    {
        foreach (var arguments in type.Attributes("JsonDerivedType").Select(attribute => attribute.ConstructorArguments))
        {
            if (arguments.Length > 0 && arguments[0].Value is ITypeSymbol derived) yield return (derived, arguments.Length > 1);
        }
    }

    /// <summary>The run time refuses every value that would be lost. These are the types that never arrive.</summary>
    private static bool HoldsNoData(ITypeSymbol type) => type.TypeKind == TypeKind.Delegate
        || (type.ContainingNamespace?.Name is "System" or "IO" or "Tasks" && !type.IsInSource()
            && (type as INamedTypeSymbol).AndBases().Any(one => one.Name is "Random" or "Stream" or "Task" or "Type"));
}
