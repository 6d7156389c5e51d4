using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using Raft.Analyzers.Generators;

namespace Raft.Analyzers.Workflows;

/// <summary>
/// Finds a <c>catch</c> or a <c>finally</c> that a cancellation would reach. Each step there would be cancelled too, so the
/// workflow would skip its cleanup and count as undone.
/// </summary>
internal static class CleanupCheck
{
    public static void Examine(WorkflowCode code, Reporter report)
    {
        foreach (var attempt in code.Method.OfType<ITryOperation>().Where(one => Awaits(code, one.Body)))
        {
            var name = code.NameAt(attempt);
            if (attempt.Finally is { } last && Awaits(code, last)) report(WorkflowRules.Cleanup, last.Where(), "finally", name);
            foreach (var own in attempt.Catches.Where(one => !TakesCancellation(one) && Rethrows(one)))
            {
                if (Awaits(code, own.Handler)) report(WorkflowRules.UndoByHand, own.Where(), name);
            }

            if (attempt.Catches.FirstOrDefault(TakesCancellation) is not { } clause) continue;
            if (Awaits(code, clause.Handler)) report(WorkflowRules.Cleanup, clause.Where(), "catch", name);
            else if (!Rethrows(clause)) report(WorkflowRules.Swallowed, clause.Where(), name);
        }
    }

    private static bool Rethrows(ICatchClauseOperation clause) =>
        clause.Handler.Operations.LastOrDefault() is IThrowOperation { Exception: null };

    private static bool Awaits(WorkflowCode code, IOperation block) =>
        block.Descendants().Any(one => one is IAwaitOperation && !code.Steps.Contains(one));

    private static bool TakesCancellation(ICatchClauseOperation clause) => clause.Filter is null
        && (clause.ExceptionType.SpecialType == SpecialType.System_Object
            || ((string[])["Exception", "SystemException", "OperationCanceledException"])
                .Any(name => clause.ExceptionType.IsNamed("System", name)));
}
