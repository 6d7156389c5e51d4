using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using Raft.Analyzers.Generators;

namespace Raft.Analyzers.Workflows;

/// <summary>
/// Finds a step in a loop whose name and item are constant. The run time pauses at the second one, but a test with one element,
/// or without an undo, never gets there.
/// </summary>
internal sealed class RepetitionCheck(CallGraph graph, WorkflowCode code)
{
    public void Examine(Reporter report)
    {
        foreach (var step in code.Method.OfType<IInvocationOperation>().Where(IsConstantStep).Where(one => Repeats(one, [])))
            report(WorkflowRules.Repeated, step.Where(), code.NameAt(step));
    }

    private static bool IsConstantStep(IInvocationOperation call) => call.TargetMethod is { Name: "Step" } method
        && method.IsOfWorkflow()
        && call.Arguments.Where(one => one.Parameter?.Name is "name" or "item").All(one => one.Value.ConstantValue.HasValue);

    /// <summary>Whether a part of a loop runs in each round, and not once before them.</summary>
    private static bool IsRound(IOperation part) => part.Parent switch
    {
        IForEachLoopOperation loop => part != loop.Collection,
        IForLoopOperation loop => !loop.Before.Contains(part),
        var other => other is ILoopOperation,
    };

    /// <summary>Whether it is a lambda that LINQ or a list calls for each element.</summary>
    private static bool IsForEachElement(IOperation part) => part is IDelegateCreationOperation
    {
        Parent: IArgumentOperation { Parameter.ContainingType.ContainingNamespace.Name: "Linq" or "Generic" },
    };

    private bool Repeats(IOperation use, HashSet<IOperation> seen)
    {
        if (!seen.Add(use)) return false;

        // What a return, a throw or a break follows runs once, unless a catch within the loop comes between.
        var (returns, breaks) = (false, false);
        foreach (var part in use.Ancestors().Prepend(use).TakeWhile(one => one is not ILocalFunctionOperation))
        {
            var last = part is IBlockOperation block ? block.Operations.LastOrDefault() : part;
            returns |= last is IReturnOperation { Kind: OperationKind.Return } or IThrowOperation;
            breaks |= last is IBranchOperation { BranchKind: BranchKind.Break };
            if (part is IAnonymousFunctionOperation or ITryOperation { Catches.Length: > 0 }) (returns, breaks) = (false, false);
            if (part is ILoopOperation or ISwitchOperation) breaks = false;
            if (IsForEachElement(part) || (IsRound(part) && !returns && !breaks)) return true;
        }

        return code.Flow.UsesOf(graph.OwnerOf(use)).Any(call => Repeats(call, seen));
    }
}
