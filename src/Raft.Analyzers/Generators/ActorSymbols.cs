using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers.Generators;

/// <summary>Questions about the interfaces of actors, which the generator and the analyzers must answer alike.</summary>
internal static class ActorSymbols
{
    public const string Namespace = "Raft.ReplicatedActors.Typed";

    public const string Workflows = "Raft.ReplicatedActors.Workflows";

    public static bool IsNamed(this ISymbol? symbol, string space, string name) =>
        symbol?.Name == name && symbol.ContainingNamespace?.ToDisplayString() == space;

    /// <summary>Whether it is <c>IActor</c> or <c>IActor&lt;TKey&gt;</c> itself.</summary>
    public static bool IsMarker(this ITypeSymbol type) => type.IsNamed(Namespace, "IActor");

    public static bool IsActorInterface(this ITypeSymbol type) =>
        type.TypeKind == TypeKind.Interface && !type.IsMarker() && type.AllInterfaces.Any(IsMarker);

    public static bool IsActorClass(this INamedTypeSymbol type) =>
        type.BaseType.AndBases().Any(one => one.IsNamed("Raft.ReplicatedActors", "ReplicatedActor"));

    public static bool IsWorkflowClass(this INamedTypeSymbol type) =>
        type.BaseType.AndBases().Any(one => one.IsNamed(Workflows, "Workflow"));

    public static bool IsWorkerClass(this INamedTypeSymbol type) =>
        type.BaseType.AndBases().Any(one => one.IsNamed("Raft.ReplicatedActors", "StatelessWorker"));

    /// <summary>Whether it is a member that every workflow inherits.</summary>
    public static bool IsOfWorkflow(this ISymbol? member) => member?.ContainingType.IsNamed(Workflows, "Workflow") == true;

    /// <summary>Whether it starts, signals or cancels a workflow. A handler does that with its commit.</summary>
    public static bool TellsWorkflow(this IMethodSymbol method) =>
        method.Name is "StartAsync" or "SignalAsync" or "CancelAsync" && IsOfReference(method);

    /// <summary>Whether it waits for the end of a workflow.</summary>
    public static bool AwaitsWorkflow(this IMethodSymbol method) =>
        method.Name is "RunAsync" or "GetResultAsync" && IsOfReference(method);

    /// <summary>Whether it is a member that every actor inherits.</summary>
    public static bool IsOfActor(this ISymbol member, string name) =>
        member.Name == name && member.ContainingType.IsNamed("Raft.ReplicatedActors", "ReplicatedActor");

    /// <summary>A call in a lambda that the library takes, as <c>Tell</c> does, is sent only after the commit.</summary>
    public static bool IsStored(this IOperation? operation, IOperation? within = null) =>
        operation is not null && operation != within
        && ((operation is IDelegateCreationOperation { Parent.Parent: IInvocationOperation taker }
                && taker.TargetMethod.ContainingAssembly.Name == "Raft.ReplicatedActors")
            || IsStored(operation.Parent, within));

    public static bool AwaitsCommand(IInvocationOperation call) => call.TargetMethod is var target
        && target.ContainingType.IsActorInterface() && !target.IsReadOnly() && !target.IsOneWay() && !call.IsStored()
        && !StatelessCheck.CallsWorker(call);

    public static bool IsToken(this IParameterSymbol parameter) =>
        parameter.Type.IsNamed("System.Threading", "CancellationToken");

    public static bool IsTask(this ITypeSymbol? type) =>
        type.IsNamed("System.Threading.Tasks", "Task") || type.IsNamed("System.Threading.Tasks", "ValueTask");

    /// <summary>The result in the task of a method; null if it has none.</summary>
    public static ITypeSymbol? Result(this IMethodSymbol method) =>
        (method.ReturnType as INamedTypeSymbol)?.TypeArguments.FirstOrDefault();

    public static bool IsReadOnly(this IMethodSymbol method) => method.HasOwn("ReadOnlyAttribute");

    public static bool IsOneWay(this IMethodSymbol method) => method.HasOwn("OneWayAttribute");

    public static bool IsTransaction(this ISymbol method) => method.Has("Transaction")
        || (method as IMethodSymbol)?.OverriddenMethod?.IsTransaction() == true || method.ContainingType.AllCalls()
            .Any(call => call.Has("Transaction") && method.Is(method.ContainingType.ImplementationOf(call)));

    /// <summary>The methods that an interface declares for its callers.</summary>
    public static IEnumerable<IMethodSymbol> Calls(this INamedTypeSymbol actor) => actor.GetMembers().OfType<IMethodSymbol>()
        .Where(
            method => method is { MethodKind: MethodKind.Ordinary, IsStatic: false } && (method.IsAbstract || method.IsVirtual));

    /// <summary>Those of all interfaces of actors that a type is or implements.</summary>
    public static IEnumerable<IMethodSymbol> AllCalls(this INamedTypeSymbol type) =>
        type.AllInterfaces.Prepend(type).Where(IsActorInterface).SelectMany(Calls);

    /// <summary>The argument of its <c>[StoredName]</c>; null if it has none.</summary>
    public static string? GivenName(this ISymbol symbol) =>
        symbol.Attributes("StoredName").FirstOrDefault()?.ConstructorArguments.FirstOrDefault().Value as string;

    public static string StoredName(this ISymbol symbol) => symbol.GivenName() ?? symbol.Name;

    /// <summary>
    /// The name of a parameter in the stored message. It is that of a record's property, so a record can become a method.
    /// </summary>
    public static string PropertyName(this IParameterSymbol parameter)
    {
        var stored = parameter.StoredName();
        var name = stored.Length == 0 ? "" : char.ToUpperInvariant(stored[0]) + stored.Substring(1);
        var isTaken = name is "Equals" or "GetHashCode" or "GetType" or "ToString" or "Deconstruct" or "Clone" or "PrintMembers"
            or "EqualityContract" or "MemberwiseClone" or "Finalize" or "ReferenceEquals";
        return isTaken || name == ((IMethodSymbol)parameter.ContainingSymbol).MessageName() ? $"{name}_" : name;
    }

    public static string MessageName(this IMethodSymbol method) => $"{method.StoredName()}Call";

    /// <summary>The methods of a class that its interfaces declare as queries, or as commands.</summary>
    public static IEnumerable<IMethodSymbol> Handlers(this INamedTypeSymbol actor, bool isReadOnly) =>
        actor.AllCalls().Where(call => call.IsReadOnly() == isReadOnly).Select(actor.ImplementationOf).OfType<IMethodSymbol>();

    /// <summary>Both kinds, and those that handle records.</summary>
    public static IEnumerable<IMethodSymbol> Handlers(this INamedTypeSymbol actor) =>
        actor.AndBases().SelectMany(type => type.GetMembers("Handle")).OfType<IMethodSymbol>()
            .Where(method => method.DeclaredAccessibility == Accessibility.Public)
            .Concat(actor.Handlers(isReadOnly: true)).Concat(actor.Handlers(isReadOnly: false));

    /// <summary>Whether generated code in the same assembly can name a type.</summary>
    public static bool IsVisible(this INamedTypeSymbol type) => type.AndOuter().All(one => !one.IsFileLocal
        && one.DeclaredAccessibility is Accessibility.Public or Accessibility.Internal or Accessibility.ProtectedOrInternal);

    public static IEnumerable<INamedTypeSymbol> AndOuter(this INamedTypeSymbol? type)
    {
        for (; type is not null; type = type.ContainingType) yield return type;
    }

    /// <summary>The method that runs if a class is called through an interface; null if the class lacks it.</summary>
    public static IMethodSymbol? ImplementationOf(this INamedTypeSymbol type, IMethodSymbol call) =>
        type.FindImplementationForInterfaceMember(call) is IMethodSymbol first
            ? type.AndBases().SelectMany(one => one.GetMembers(first.Name)).OfType<IMethodSymbol>()
                .FirstOrDefault(method => method.Overrides(first)) ?? first
            : null;

    public static bool Overrides(this IMethodSymbol method, IMethodSymbol other) =>
        method.OverriddenMethod is { } overridden && (overridden.Is(other) || overridden.Overrides(other));

    private static bool IsOfReference(IMethodSymbol method) =>
        method.ContainingType.IsNamed(Workflows, "IWorkflow") || method.ContainingType.IsNamed(Workflows, "WorkflowReferences");

    private static bool HasOwn(this ISymbol symbol, string attribute) =>
        symbol.GetAttributes().Any(one => one.AttributeClass.IsNamed(Namespace, attribute));
}
