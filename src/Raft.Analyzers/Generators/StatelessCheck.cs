using System.Runtime.CompilerServices;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers.Generators;

/// <summary>Knows the interfaces of stateless workers, and finds the methods that a worker can't have.</summary>
internal static class StatelessCheck
{
    private static readonly ConditionalWeakTable<Compilation, ITypeSymbol[]> Interfaces = new();

    /// <summary>Whether it calls a worker whose class is in this project, or in one that it references.</summary>
    public static bool CallsWorker(IOperation operation) =>
        operation is IInvocationOperation { SemanticModel.Compilation: { } compilation, TargetMethod.ContainingType: var owner }
        && owner.IsActorInterface() && Interfaces.GetValue(compilation, InterfacesIn).Any(owner.OriginalDefinition.Is);

    public static IEnumerable<Diagnostic> Of(INamedTypeSymbol type) =>
        from call in type.IsWorkerClass() ? type.AllCalls() : []
        let method = type.ImplementationOf(call)
        let problem = call.ContainingType.IsNamed(ActorSymbols.Namespace, "IActorSubscriber")
                ? "can't get events, since nothing stores a worker's subscription; let an actor subscribe and call it"
            : call.IsOneWay()
                ? "can't be [OneWay], since nothing stores the call of a worker; remove the attribute, and await the call"
            : method?.IsTransaction() == true
                ? "can't be a [Transaction], since a worker has no state; put the attribute on the actor's method that calls it"
            : null
        where problem is not null
        select InterfaceCheck.At(
            InterfaceRules.Method, method?.ContainingType.Is(type) == true ? method : type, $"{type.Name}.{call.Name} {problem}");

    /// <summary>The generator has listed the classes. An interface that an actor has too says nothing about a call.</summary>
    private static ITypeSymbol[] InterfacesIn(Compilation compilation)
    {
        var classes = compilation.SourceModule.ReferencedAssemblySymbols.Append(compilation.Assembly)
            .SelectMany(assembly => assembly.Attributes("ActorClass"))
            .Select(listed => (listed.ConstructorArguments.FirstOrDefault().Value as INamedTypeSymbol)?.OriginalDefinition)
            .OfType<INamedTypeSymbol>().ToLookup(ActorSymbols.IsWorkerClass);
        IEnumerable<ITypeSymbol> Of(bool areWorkers) =>
            classes[areWorkers].SelectMany(type => type.AllInterfaces).Select(one => one.OriginalDefinition);
        return [.. Of(areWorkers: true).Except<ITypeSymbol>(Of(areWorkers: false), SymbolEqualityComparer.Default)];
    }
}
