using System.Collections.Concurrent;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers.Generators;

/// <summary>
/// Finds a handler that may undo an awaited command and then fail. Its retry gets the first answer to that command, and goes on
/// as if it were still in effect. At run time, nothing tells such a refund from a harmless note of the failure.
/// </summary>
internal sealed class CompensationCheck
{
    private readonly ConcurrentQueue<(ISymbol Method, IOperation Operation)> _found = new();

    public static void Begin(SymbolStartAnalysisContext context)
    {
        if (context.Symbol is not INamedTypeSymbol type || !type.IsActorClass()) return;
        var check = new CompensationCheck();
        context.RegisterOperationAction(
            one => check._found.Enqueue((one.ContainingSymbol, one.Operation)), OperationKind.Invocation, OperationKind.Try);
        context.RegisterSymbolEndAction(check.Report);
    }

    private static IEnumerable<IOperation> FailingPathsOf(ITryOperation attempt) =>
        attempt is { Catches.IsEmpty: true, Finally: { } always } ? new IOperation[] { always } : attempt.Catches.Where(clause =>
            !IsRefusal(clause.ExceptionType) && clause.Descendants().OfType<IThrowOperation>()
                .Any(thrown => !thrown.Descendants().Any(value => IsRefusal(value.Type))));

    private static bool IsRefusal(ITypeSymbol? type) => type.IsNamed("Raft.ReplicatedActors", "ActorRefusedException");

    private void Report(SymbolAnalysisContext context)
    {
        foreach (var (method, operation) in _found.Where(one => one.Operation is ITryOperation && !one.Method.Has("Transaction")))
        {
            foreach (var path in FailingPathsOf((ITryOperation)operation))
            {
                var earlier = CommandsOf(FoundIn(method).Where(one => one.Syntax.Span.End <= path.Syntax.SpanStart));
                var undo = CommandsOf(path.Descendants())
                    .Find(late => earlier.Exists(first => first.ContainingType.Is(late.ContainingType)));
                if (undo is null) continue;
                context.ReportDiagnostic(Diagnostic.Create(
                    InterfaceRules.Undone,
                    path.Syntax.GetFirstToken().GetLocation(),
                    $"If {undo.FullName()} undoes an earlier command, a retry of {method.Name} goes on without sending that "
                    + "command again; catch the failure, undo with Context.Tell, and return instead of throwing"));
            }
        }
    }

    private IEnumerable<IOperation> FoundIn(ISymbol method) =>
        _found.Where(one => one.Method.Is(method)).Select(one => one.Operation);

    /// <summary>Returns the commands that some code awaits, also by way of the class's other methods.</summary>
    private List<IMethodSymbol> CommandsOf(IEnumerable<IOperation> code)
    {
        var calls = code.OfType<IInvocationOperation>().ToList();
        for (var i = 0; i < calls.Count; i++)
            calls.AddRange([.. FoundIn(calls[i].TargetMethod.OriginalDefinition).OfType<IInvocationOperation>().Except(calls)]);
        return [.. calls.Where(ActorSymbols.AwaitsCommand).Select(call => call.TargetMethod)];
    }
}
