using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Microsoft.CodeAnalysis;

namespace Raft.Analyzers.Generators;

/// <summary>
/// A hash of the members of an actor, and of its state, arguments and results. Hot reload can't change an attribute of an
/// assembly, so an edit that changes the hash makes it restart the program, whose caches describe those members.
/// </summary>
internal static class ActorOutline
{
    private static readonly SymbolDisplayFormat Format = SymbolDisplayFormat.MinimallyQualifiedFormat;

    public static string AttributeOf(INamedTypeSymbol actor)
    {
        var handlers = actor.Handlers().ToArray();
        var roots = actor.AndBases().SelectMany(one => one.TypeArguments)
            .Concat(handlers.SelectMany(method => method.Parameters.Select(one => one.Type).Append(method.ReturnType)));
        var types = TypeParts.ClassesOf(roots).Concat(actor.AndBases()).Concat(actor.AllInterfaces).OfType<INamedTypeSymbol>()
            .Where(type => !type.IsOfDotNet() && type.ContainingAssembly?.Name != "Raft.ReplicatedActors");
        var lines = types.SelectMany(type => type.GetMembers().Where(Counts).Append(type)).Concat(handlers).Select(Describe);
        using var hash = SHA256.Create();
        var outline = string.Join("\n", lines.OrderBy(one => one, StringComparer.Ordinal));
        var bytes = hash.ComputeHash(Encoding.UTF8.GetBytes(outline));
        var text = BitConverter.ToUInt64(bytes, 0).ToString("x16", CultureInfo.InvariantCulture);
        return $"[assembly: global::System.Reflection.AssemblyMetadata(\"Raft.Outline\", \"{actor.Name} {text}\")]\n";
    }

    private static bool Counts(ISymbol member) => !member.IsImplicitlyDeclared && member switch
    {
        IFieldSymbol or IPropertySymbol => !member.IsStatic || member.ContainingType.TypeKind == TypeKind.Enum,
        IMethodSymbol { MethodKind: MethodKind.PropertyGet or MethodKind.PropertySet or MethodKind.Constructor } =>
            !member.IsStatic,
        IMethodSymbol => member.IsAbstract || member.IsVirtual || member.IsOverride,
        _ => false,
    };

    private static string Describe(ISymbol symbol) => $"{symbol.DeclaredAccessibility} {symbol.ToDisplayString(Format)} "
        + string.Concat(((symbol as IMethodSymbol)?.Parameters.AsEnumerable<ISymbol>() ?? []).Append(symbol)
            .SelectMany(one => one.GetAttributes()))
        + (symbol.Has("Indexed") ? CodeOf(symbol) : "");

    /// <summary>Only a start builds an index again. The library notices an edit of the methods that the member calls.</summary>
    private static string CodeOf(ISymbol member) => string.Join(
        " ", member.DeclaringSyntaxReferences.SelectMany(one => one.GetSyntax().DescendantTokens()).Select(token => token.Text));
}
