using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers.Generators;

/// <summary>Finds a command that calls a transaction of its own class directly, where the attribute has no effect.</summary>
internal static class TransactionCheck
{
    public static bool IsTransaction(this ISymbol method) => method.Has("Transaction") || method.ContainingType.AllCalls()
        .Any(call => call.Has("Transaction") && method.Is(method.ContainingType.ImplementationOf(call)));

    public static void Examine(OperationAnalysisContext context)
    {
        var call = (IInvocationOperation)context.Operation;
        if (call.Instance is not IInstanceReferenceOperation || context.ContainingSymbol is not IMethodSymbol caller
            || !caller.ContainingType.IsActorClass() || !call.TargetMethod.IsTransaction())
            return;
        if (!IsHandler(caller) || caller.IsTransaction() || call.IsStored()) return;
        context.ReportDiagnostic(Diagnostic.Create(
            InterfaceRules.Bypassed,
            call.Syntax.GetLocation(),
            $"{call.TargetMethod.Name} does not run as a transaction here, so a failure undoes none of its calls; mark "
            + $"{caller.FullName()} with [Transaction] too"));
    }

    /// <summary>Only transactions may use any other method.</summary>
    private static bool IsHandler(IMethodSymbol method) =>
        method is { Name: "Handle", DeclaredAccessibility: Accessibility.Public }
        || method.ContainingType.AllCalls().Any(call => method.Is(method.ContainingType.ImplementationOf(call)));
}
