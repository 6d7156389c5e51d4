using System.Collections.Concurrent;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers.Generators;

/// <summary>
/// Finds a handler that may undo an awaited command after a failure. Unlike a refusal, a failure is not final: the failed step
/// may take effect later or in another run. At run time, nothing tells such a refund from a harmless note of the failure.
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

    private static IEnumerable<IOperation> FailingPathsOf(ITryOperation attempt) => attempt.Catches
        .Where(clause => !clause.ExceptionType.IsNamed("Raft.ReplicatedActors", "ActorRefusedException"))
        .Append<IOperation?>(attempt.Finally).OfType<IOperation>();

    private void Report(SymbolAnalysisContext context)
    {
        foreach (var (method, operation) in _found.Where(one => one.Operation is ITryOperation && !one.Method.IsTransaction()))
        {
            foreach (var path in FailingPathsOf((ITryOperation)operation))
            {
                var changed = CallsOf(FoundIn(method).Where(one => one.Syntax.Span.End <= path.Syntax.SpanStart))
                    .Where(ActorSymbols.AwaitsCommand).Select(call => call.TargetMethod.ContainingType);
                var undo = CallsOf(path.Descendants()).Select(call => call.TargetMethod)
                    .FirstOrDefault(late => !late.IsReadOnly() && changed.Any(late.ContainingType.Is));
                if (undo is null) continue;
                context.ReportDiagnostic(Diagnostic.Create(
                    InterfaceRules.Undone,
                    path.Syntax.GetFirstToken().GetLocation(),
                    $"If {undo.FullName()} undoes an earlier command, the step that has failed may still take effect, later or "
                    + "in another run; undo only after an ActorRefusedException, or use a transaction"));
            }
        }
    }

    private IEnumerable<IOperation> FoundIn(ISymbol method) =>
        _found.Where(one => one.Method.Is(method)).Select(one => one.Operation);

    /// <summary>Returns the calls that some code makes, also by way of the class's other methods.</summary>
    private List<IInvocationOperation> CallsOf(IEnumerable<IOperation> code)
    {
        var calls = code.OfType<IInvocationOperation>().ToList();
        for (var i = 0; i < calls.Count; i++)
            calls.AddRange([.. FoundIn(calls[i].TargetMethod.OriginalDefinition).OfType<IInvocationOperation>().Except(calls)]);
        return calls;
    }
}
