using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using Raft.Analyzers.Generators;

namespace Raft.Analyzers;

/// <summary>
/// Finds a static member with which handlers count, and whose value reaches a state or a result. Each process has its own, so the
/// next leader would hand out the same numbers again.
/// </summary>
internal static class StaticCounters
{
    public static IEnumerable<ISymbol> In(CallGraph graph, INamedTypeSymbol actor, ITypeSymbol state)
    {
        var handlers = actor.Handlers().ToArray();
        var code = graph.Reach(handlers.SelectMany(graph.CodeOf), call => !Telemetry.Is(call));
        var counters = code.Where(Counts).Select(ValueFlow.Named).OfType<ISymbol>()
            .Where(member => member.IsStatic && member.IsInSource() && !member.IsGivenUp())
            .Distinct(SymbolEqualityComparer.Default).ToArray();
        if (counters.Length == 0) return [];
        var (flow, stored) = (new ValueFlow(graph, code), TypeParts.ClassesOf([state]));
        return counters.Where(counter => flow.UsesOf(counter).SelectMany(flow.From).Any(step => IsKept(step.User)));

        bool IsKept(IOperation user) => ValueFlow.AssignedBy(user) is (IFieldSymbol or IPropertySymbol) and var holder
            ? holder.IsOfActor("State")
                || (!holder.IsStatic && !holder.IsGivenUp() && stored.Contains(holder.ContainingType.OriginalDefinition))
            : user is IReturnOperation && ValueFlow.LambdaOf(user) is null && handlers.Any(graph.OwnerOf(user).Is);
    }

    private static bool Counts(IOperation use) => use.IsAssigned() && use.User()
        is IIncrementOrDecrementOperation or ICompoundAssignmentOperation
        or IInvocationOperation { TargetMethod.Name: "Increment" or "Decrement" or "Add" };
}
