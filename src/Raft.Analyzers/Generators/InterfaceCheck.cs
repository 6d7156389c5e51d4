using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Raft.Analyzers.Generators;

/// <summary>Finds what keeps an interface from getting a proxy.</summary>
internal static class InterfaceCheck
{
    public static IEnumerable<Diagnostic> Of(INamedTypeSymbol actor)
    {
        if (ProblemOf(actor) is { } wrong) yield return At(InterfaceRules.Interface, actor, $"{actor.Name} {wrong}");
        foreach (var member in actor.GetMembers().Where(member => member is IPropertySymbol or IEventSymbol && !member.IsStatic))
            yield return At(
                InterfaceRules.Method,
                member,
                $"{member.FullName()} can't be sent to an actor; make it a method that returns a task");
        foreach (var method in actor.Calls())
        {
            if (ProblemOf(method) is { } why) yield return At(InterfaceRules.Method, method, $"{method.FullName()} {why}");
            if (NameProblemOf(method) is { } name) yield return At(InterfaceRules.Name, method, $"{method.FullName()} {name}");
        }

        foreach (var clash in Clashes(actor)) yield return clash;
    }

    /// <summary>
    /// The log tells the methods of one actor apart by their names, and by the type arguments of their interfaces.
    /// </summary>
    public static IEnumerable<Diagnostic> Clashes(INamedTypeSymbol type) => type.AllCalls()
        .GroupBy(method => $"{method.StoredName()}<{string.Join(",", method.ContainingType.TypeArguments)}>")
        .Select(alike => alike.ToArray())
        .Where(alike => alike.Length > 1 && !type.Interfaces.Any(one => alike.All(method => one.AllCalls().Any(method.Is))))
        .Select(alike => At(
            InterfaceRules.Name,
            alike[1].ContainingType.Is(type) ? alike[1] : type,
            $"{type.Name} has two methods that the log would know as {alike[0].StoredName()}; rename the newer one, or give it "
            + "another [StoredName]"));

    public static Diagnostic At(DiagnosticDescriptor rule, ISymbol symbol, string message) =>
        Diagnostic.Create(rule, symbol.Locations.FirstOrDefault(), message);

    private static string? ProblemOf(INamedTypeSymbol actor)
    {
        var keys = actor.AllInterfaces.Where(one => one.IsMarker() && one.IsGenericType).Select(one => one.TypeArguments[0])
            .ToArray();
        var foreign = actor.AllInterfaces.FirstOrDefault(one => !one.IsActorInterface() && one.GetMembers().Length > 0);
        return !actor.IsVisible() ? "must be public or internal, so that its proxy can implement it"
            : actor.ContainingType.AndOuter().Any(outer => outer.Arity > 0) ? "can't be declared in a generic type; move it out"
            : keys.Length > 1 ? "has two types of keys; derive it from one IActor<TKey>"
            : keys.Length == 1 && !IsKey(keys[0])
                ? $"can't have a key of the type {keys[0]}; use string, Guid, long, (Guid, string) or (long, string)"
            : foreign is not null ? $"inherits members of {foreign.Name}; derive that interface from IActor too, or remove it"
            : actor.GivenName() is { } name && !SyntaxFacts.IsValidIdentifier(name) ? "needs an identifier as its [StoredName]"
            : null;
    }

    private static bool IsKey(ITypeSymbol type) =>
        type is INamedTypeSymbol { IsTupleType: true, TypeArguments.Length: 2 } pair
            ? IsId(pair.TypeArguments[0]) && pair.TypeArguments[1].SpecialType == SpecialType.System_String
            : type.SpecialType == SpecialType.System_String || IsId(type);

    private static bool IsId(ITypeSymbol type) => type.SpecialType == SpecialType.System_Int64 || type.IsNamed("System", "Guid");

    private static string? ProblemOf(IMethodSymbol method) =>
        !method.ReturnType.IsTask() ? $"must return a task, because the actor may be in another process; {Remedy(method)}"
        : method.IsGenericMethod ? "can't be generic; make the interface generic, or declare a method for each type"
        : method.Parameters.FirstOrDefault(one => one.RefKind != RefKind.None) is { } passed
            ? $"can't pass {passed.Name} by reference; return the values in the result"
        : method.Parameters.FirstOrDefault(one => !CanBeSent(one.Type)) is { } unsendable
            ? $"can't send {unsendable.Name}, whose type is {NameOf(unsendable.Type)}; pass data, or a reference to an actor"
        : method.Parameters.Count(ActorSymbols.IsToken) > 1 ? "can have only one CancellationToken"
        : method.IsOneWay() && method.Result() is not null ? "is [OneWay], so nobody gets its result; return Task"
        : method.IsReadOnly() && method.Result() is null
            ? "is [ReadOnly] and has no result, so it does nothing; remove the attribute"
        : null;

    private static string Remedy(IMethodSymbol method) =>
        method.ReturnsVoid ? "return Task"
        : method.ReturnType.Name == "IAsyncEnumerable" ? "return a list in a task, or publish events"
        : $"return Task<{NameOf(method.ReturnType)}>";

    private static string NameOf(ITypeSymbol type) => type.ToDisplayString(SymbolDisplayFormat.MinimallyQualifiedFormat);

    private static bool CanBeSent(ITypeSymbol type) => !type.IsRefLikeType && !type.IsTask()
        && type.TypeKind is not (TypeKind.Delegate or TypeKind.Pointer or TypeKind.FunctionPointer or TypeKind.Dynamic)
        && !type.IsNamed("System.IO", "Stream") && !type.IsNamed("Raft.ReplicatedActors", "ActorContext");

    private static string? NameProblemOf(IMethodSymbol method)
    {
        var values = method.Parameters.Where(one => !one.IsToken()).ToArray();
        return values.Prepend<ISymbol>(method).FirstOrDefault(one => !SyntaxFacts.IsValidIdentifier(one.StoredName())) is { } bad
            ? $"needs an identifier as the [StoredName] of {bad.Name}"
            : values.GroupBy(ActorSymbols.PropertyName).FirstOrDefault(alike => alike.Count() > 1) is { } shared
                ? $"has two parameters that the log would know as {shared.Key}; rename one"
                : null;
    }
}
