using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers.Generators;

/// <summary>
/// Finds a handler that may undo an awaited command after a failure. Unlike a refusal, a failure is not final: the failed step
/// may take effect later or in another run. At run time, nothing tells such a refund from a harmless note of the failure.
/// </summary>
internal static class CompensationCheck
{
    /// <param name="graph">The compilation.</param>
    /// <param name="handler">A handler that is no transaction.</param>
    /// <param name="report">Gets the mistakes.</param>
    public static void Examine(CallGraph graph, IMethodSymbol handler, Reporter report)
    {
        IEnumerable<IInvocationOperation> CallsOf(IEnumerable<IOperation> code) =>
            graph.Reach(code).OfType<IInvocationOperation>();
        foreach (var attempt in graph.Reach(graph.CodeOf(handler), call => !call.IsStored()).OfType<ITryOperation>())
        {
            foreach (var path in FailingPathsOf(attempt))
            {
                var before = graph.CodeOf(graph.OwnerOf(attempt)).Where(one => one.Syntax.Span.End <= path.Syntax.SpanStart);
                var changed = CallsOf(before).Where(ActorSymbols.AwaitsCommand).Select(call => call.TargetMethod).ToArray();
                if (CallsOf(path.Descendants()).FirstOrDefault(late => changed.Any(early => MayUndo(late, early))) is { } undo)
                    report(
                        InterfaceRules.Undone,
                        path.Syntax.GetFirstToken().GetLocation(),
                        $"If {undo.TargetMethod.FullName()} undoes an earlier command, the step that has failed may still take "
                        + "effect, later or in another run; " + (IsOfRefusal(path)
                            ? "WhenAll can hide that failure behind a refusal, so catch the refusal in each branch"
                            : "undo only after an ActorRefusedException, or use a transaction"));
            }
        }
    }

    private static IEnumerable<IOperation> FailingPathsOf(ITryOperation attempt) => attempt.Catches
        .Where(clause => !IsOfRefusal(clause) || attempt.Body.Descendants().Any(IsJoin))
        .Append<IOperation?>(attempt.Finally).OfType<IOperation>();

    private static bool IsOfRefusal(IOperation path) => path is ICatchClauseOperation clause
        && ((clause.Filter as IIsTypeOperation)?.TypeOperand ?? clause.ExceptionType)
            .IsNamed("Raft.ReplicatedActors", "ActorRefusedException");

    private static bool IsJoin(IOperation operation) => operation is IInvocationOperation { TargetMethod.Name: "WhenAll" };

    /// <summary>A command that gets the exception, or the same command with another text, only takes a note.</summary>
    private static bool MayUndo(IInvocationOperation late, IMethodSymbol early) =>
        late.TargetMethod.ContainingType.Is(early.ContainingType) && !late.TargetMethod.IsReadOnly()
        && !late.Arguments.SelectMany(one => one.Descendants())
            .Any(part => (part.Type as INamedTypeSymbol).AndBases().Any(type => type.IsNamed("System", "Exception")))
        && !(late.TargetMethod.Is(early)
            && early.Parameters.All(one => one.IsToken() || one.Type.SpecialType == SpecialType.System_String));
}
