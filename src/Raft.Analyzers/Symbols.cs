using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Raft.Analyzers;

/// <summary>Questions about types and their members.</summary>
internal static class Symbols
{
    public static bool Is(this ISymbol? one, ISymbol? other) => SymbolEqualityComparer.Default.Equals(one, other);

    /// <summary>Whether it has an attribute, which is named without its suffix.</summary>
    public static bool Has(this ISymbol symbol, string attribute) => symbol.Attributes(attribute).Any();

    public static IEnumerable<AttributeData> Attributes(this ISymbol symbol, string attribute) =>
        symbol.GetAttributes().Where(one => one.AttributeClass.AndBases().Any(type => type.Name == attribute + "Attribute"));

    public static IEnumerable<INamedTypeSymbol> AndBases(this INamedTypeSymbol? type)
    {
        for (; type is not null; type = type.BaseType) yield return type;
    }

    /// <summary>Whether the program says that a member of a stored type may be lost.</summary>
    public static bool IsGivenUp(this ISymbol member) =>
        member.Has("JsonIgnore") || member.Has("NotStored") || member.Has("NonSerialized");

    public static bool IsInSource(this ISymbol symbol) => symbol.Locations.Any(location => location.IsInSource);

    public static bool IsCollection(this ITypeSymbol type) =>
        type.SpecialType != SpecialType.System_String
        && type.AllInterfaces.Any(one => one.SpecialType == SpecialType.System_Collections_IEnumerable);

    public static bool IsImmutable(this ITypeSymbol type) => type.ContainingNamespace?.Name == "Immutable";

    public static bool MayBeNull(this ITypeSymbol type) =>
        !type.IsValueType || type.OriginalDefinition.SpecialType == SpecialType.System_Nullable_T;

    /// <summary>Whether it is a parameter of a primary constructor, which the methods of its class can use as a field.</summary>
    public static bool IsPrimaryParameter(this ISymbol symbol) => symbol is IParameterSymbol
        && symbol.DeclaringSyntaxReferences.Any(one => one.GetSyntax().Parent?.Parent is TypeDeclarationSyntax);

    /// <summary>The instance fields that this compilation declares, without those of constructors' parameters.</summary>
    public static IEnumerable<IFieldSymbol> Fields(this INamedTypeSymbol type) =>
        type.AndBases().Where(IsInSource).SelectMany(one => one.GetMembers().OfType<IFieldSymbol>())
            .Where(field => !field.IsStatic && (!field.IsImplicitlyDeclared || field.AssociatedSymbol is IPropertySymbol));

    /// <summary>The property that the compiler made a field for, or the field itself.</summary>
    public static ISymbol Member(this IFieldSymbol field) => field.AssociatedSymbol ?? field;

    public static IEnumerable<IParameterSymbol> ConstructorParameters(this INamedTypeSymbol type) =>
        type.InstanceConstructors.SelectMany(constructor => constructor.Parameters);

    public static string FullName(this ISymbol member) => $"{member.ContainingType.Name}.{member.Name}";
}
