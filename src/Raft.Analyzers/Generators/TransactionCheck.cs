using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers.Generators;

/// <summary>Finds a command that calls a transaction of its own class directly, where the attribute has no effect.</summary>
internal static class TransactionCheck
{
    public static bool IsTransaction(this ISymbol method) => method.Has("Transaction") || method.ContainingType.AllCalls()
        .Any(call => call.Has("Transaction") && method.Is(method.ContainingType.ImplementationOf(call)));

    public static void Examine(CallGraph graph, INamedTypeSymbol actor, Reporter report)
    {
        static bool IsDirect(IOperation use) => use.IsOnThis() && !use.IsStored();
        static bool Begins(IOperation use) => CallGraph.UsedBy(use) is IMethodSymbol method && method.IsTransaction();
        foreach (var handler in actor.Handlers().Where(handler => !handler.IsTransaction()))
        {
            foreach (var call in graph.Reach(graph.CodeOf(handler), use => IsDirect(use) && !Begins(use)).Where(IsDirect))
            {
                if (Begins(call) && !call.Ancestors().OfType<INameOfOperation>().Any())
                    report(
                        InterfaceRules.Bypassed,
                        call.Where(),
                        $"{CallGraph.UsedBy(call)!.Name} does not run as a transaction here, so a failure undoes none of its "
                        + $"calls; mark {handler.FullName()} with [Transaction] too");
            }
        }
    }
}
