using Microsoft.CodeAnalysis;

namespace Raft.Analyzers;

/// <summary>
/// What the values of a type contain, and whether that can change. Of another project, only visible members are known.
/// </summary>
internal static class TypeParts
{
    /// <summary>A generic type can contain ever larger types of its own kind.</summary>
    private const int MaxTypes = 1000;

    public static bool IsOfDotNet(this ITypeSymbol type) =>
        type.ContainingNamespace?.ToDisplayString().Split('.')[0] == "System";

    /// <summary>Returns its fields, and its properties that have one.</summary>
    public static IEnumerable<ISymbol> MembersOf(ITypeSymbol type) =>
        from owner in (type as INamedTypeSymbol).AndBases()
        where !owner.IsOfDotNet()
        from member in owner.GetMembers()
        where member is IFieldSymbol { IsImplicitlyDeclared: false } or IFieldSymbol { AssociatedSymbol: IPropertySymbol }
            || (member is IPropertySymbol { IsIndexer: false, GetMethod: { } getter, SetMethod: var setter }
                && !owner.IsInSource() && (setter is not null || getter.Has("CompilerGenerated")))
        let declared = member is IFieldSymbol field ? field.Member() : member
        where !declared.IsStatic && !declared.IsGivenUp()
        select declared;

    public static ITypeSymbol TypeOf(ISymbol member) => (member as IFieldSymbol)?.Type ?? ((IPropertySymbol)member).Type;

    /// <summary>Returns the types of its members and elements.</summary>
    public static IEnumerable<ITypeSymbol> Of(ITypeSymbol type) => type switch
    {
        IArrayTypeSymbol array => [array.ElementType],
        INamedTypeSymbol named => MembersOf(named).Select(TypeOf).Concat(named.TypeArguments),
        _ => [],
    };

    /// <summary>Returns a type and its parts at any depth.</summary>
    public static IEnumerable<ITypeSymbol> Within(ITypeSymbol root) => Within(root, Of);

    /// <summary>Returns a type and, at any depth, the parts that a function names.</summary>
    public static IEnumerable<ITypeSymbol> Within(ITypeSymbol root, Func<ITypeSymbol, IEnumerable<ITypeSymbol>> partsOf)
    {
        var (seen, open) = (new HashSet<ITypeSymbol>(SymbolEqualityComparer.Default), new Queue<ITypeSymbol>([root]));
        while (open.Count > 0 && seen.Count < MaxTypes)
        {
            if (open.Dequeue() is var type && !seen.Add(type)) continue;
            yield return type;
            foreach (var part in partsOf(type)) open.Enqueue(part);
        }
    }

    /// <summary>Returns the definitions of some types, of their parts, and of the bases of both.</summary>
    public static HashSet<ISymbol> ClassesOf(IEnumerable<ITypeSymbol> roots) => new(
        roots.SelectMany(Within).OfType<INamedTypeSymbol>().SelectMany(Symbols.AndBases).Select(type => type.OriginalDefinition),
        SymbolEqualityComparer.Default);

    /// <summary>Whether an object of it can change, not counting its parts.</summary>
    public static bool IsMutable(ITypeSymbol type, ProgramFacts facts) => type is IArrayTypeSymbol || (!type.IsValueType
        && (MembersOf(type).Any(member => IsAssignable(member) && !facts.IsConstant(member))
            || (type as INamedTypeSymbol).AndBases().Any(IsMutableInDotNet)));

    public static bool HasInitOnlyMembers(ITypeSymbol type) =>
        !type.IsValueType && MembersOf(type).Any(one => one is IPropertySymbol { SetMethod.IsInitOnly: true });

    private static bool IsAssignable(ISymbol member) =>
        member is IFieldSymbol { IsReadOnly: false } or IPropertySymbol { SetMethod.IsInitOnly: false };

    private static bool IsMutableInDotNet(INamedTypeSymbol type) =>
        type.IsOfDotNet() && type.ContainingNamespace.Name is not ("Immutable" or "Frozen") && !type.Name.Contains("ReadOnly")
        && (type.Name == "JsonNode" || (type.IsCollection() && type.Name != "IEnumerable"));
}
