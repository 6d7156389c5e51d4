using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using Raft.Analyzers.Generators;

namespace Raft.Analyzers.Workflows;

/// <summary>
/// Finds an <c>Undo</c> or a <c>catch</c> that belongs within the branches of parallel steps. At run time, steps whose
/// <c>Undo</c> a refusal has cut off look like those that need none.
/// </summary>
internal sealed class BranchCheck(CallGraph graph, WorkflowCode code)
{
    public void Examine(Reporter report)
    {
        foreach (var undo in code.Method.Where(one => one is IInvocationOperation { TargetMethod: { Name: "Undo" } method }
            && method.IsOfWorkflow()))
        {
            if (AwaitedBefore(undo, []).Any(task => IsParallel(task, [])))
                report(WorkflowRules.LateUndo, undo.Where(), code.NameAt(undo));
        }

        foreach (var attempt in code.Method.OfType<ITryOperation>().Where(AwaitsAll))
        {
            if (attempt.Catches.FirstOrDefault(KeepsRefusal) is { } clause)
                report(WorkflowRules.Hidden, clause.Where(), code.NameAt(attempt));
        }
    }

    private static bool IsWhenAll(IOperation task) =>
        task is IInvocationOperation { TargetMethod: { Name: "WhenAll", ContainingType: var type } } && type.IsTask();

    private static bool IsFunction(IOperation operation) => operation is IAnonymousFunctionOperation or ILocalFunctionOperation;

    private static bool KeepsRefusal(ICatchClauseOperation clause) =>
        clause.ExceptionType.IsNamed("Raft.ReplicatedActors", "ActorRefusedException")
        && clause.Handler.Operations.LastOrDefault() is not IThrowOperation;

    private static IOperation TaskOf(IOperation awaited) =>
        awaited.Unconverted() is IInvocationOperation { TargetMethod.Name: "ConfigureAwait", Instance: { } task }
            ? TaskOf(task)
            : awaited.Unconverted();

    /// <summary>Adds the tasks that code which runs in this order may await last.</summary>
    /// <returns>Whether each way through it awaits one, or leaves.</returns>
    private static bool AddLast(IEnumerable<IOperation> code, List<IOperation> tasks) =>
        code.Reverse().Any(one => AddLast(one, tasks));

    private static bool AddLast(IOperation? code, List<IOperation> tasks)
    {
        switch (code)
        {
            case null or IAnonymousFunctionOperation or ILocalFunctionOperation: return false;
            case IReturnOperation or IThrowOperation or IBranchOperation { BranchKind: BranchKind.Continue }: return true;
            case IAwaitOperation awaited:
                tasks.Add(awaited.Operation);
                return true;
            case IConditionalOperation choice:
                return (AddLast(choice.WhenTrue, tasks) & AddLast(choice.WhenFalse, tasks)) || AddLast(choice.Condition, tasks);
            case ISwitchOperation or ISwitchExpressionOperation:
                return code.ChildOperations.Skip(1).Aggregate(true, (all, one) => all & AddLast(one, tasks))
                    || AddLast(code.ChildOperations.First(), tasks);
            case ITryOperation attempt:
                foreach (var clause in attempt.Catches) AddLast(clause, tasks);
                return AddLast(attempt.Body, tasks);
            default: return AddLast(code.ChildOperations, tasks);
        }
    }

    private bool AwaitsAll(ITryOperation attempt) => attempt.Body.Descendants().OfType<IAwaitOperation>()
        .Where(one => !code.Steps.Contains(one) && !one.Ancestors().TakeWhile(outer => outer != attempt).Any(IsFunction))
        .Select(one => TaskOf(one.Operation))
        .Any(task => IsWhenAll(task) || code.Flow.OriginsOf(task)?.Any(IsWhenAll) == true);

    /// <summary>Returns the tasks whose end may lead to an operation, which in a plain helper are its callers'.</summary>
    private List<IOperation> AwaitedBefore(IOperation use, HashSet<IOperation> seen)
    {
        var tasks = new List<IOperation>();
        if (!seen.Add(use)) return tasks;
        for (var part = use; part.Parent is { } outer and not ILocalFunctionOperation; part = outer)
        {
            var earlier = outer.ChildOperations.TakeWhile(one => one != part);
            var hasAlternatives = outer is IConditionalOperation or ISwitchOperation or ISwitchExpressionOperation;
            if (outer is IAnonymousFunctionOperation { Symbol.IsAsync: true }
                || AddLast(hasAlternatives ? earlier.Take(1) : earlier, tasks))
                return tasks;
        }

        if (graph.OwnerOf(use) is IMethodSymbol { IsAsync: false } helper)
            tasks.AddRange(code.Flow.UsesOf(helper).SelectMany(call => AwaitedBefore(call, seen)));
        return tasks;
    }

    /// <summary>Whether a task stands for several steps, or was begun earlier and kept.</summary>
    private bool IsParallel(IOperation awaited, HashSet<IOperation> seen) => seen.Add(awaited) && TaskOf(awaited) switch
    {
        var task when IsWhenAll(task) => true,
        IConditionalOperation choice => choice.ChildOperations.Skip(1).Any(one => IsParallel(one, seen)),
        ISwitchExpressionOperation choice => choice.Arms.Any(arm => IsParallel(arm.Value, seen)),
        IParameterReferenceOperation given =>
            code.Flow.ValuesOf(given.Parameter).Any(value => value is not null && IsParallel(value, seen)),
        IInvocationOperation call when Sources.Begins(call) || call.TargetMethod.ContainingType.IsTask() =>
            graph.TargetsOf(call).OfType<IMethodSymbol>().SelectMany(LastOf).Any(one => IsParallel(one, seen)),
        IInvocationOperation or ILocalReferenceOperation or IArrayElementReferenceOperation
            or IMemberReferenceOperation { Member.IsStatic: false } => true,
        _ => false,
    };

    /// <summary>Returns the tasks with which that of a helper may end.</summary>
    private List<IOperation> LastOf(IMethodSymbol helper)
    {
        var own = graph.CodeOf(helper).Where(one => ValueFlow.LambdaOf(one) is null).ToArray();
        var results = own.OfType<IReturnOperation>().ToArray();
        if (!helper.IsAsync) return [.. results.Select(one => one.ReturnedValue).OfType<IOperation>()];
        var tasks = new List<IOperation>();
        AddLast(own.OfType<IBlockOperation>().FirstOrDefault(), tasks);
        foreach (var result in results.Where(one => !AddLast(one.ReturnedValue, tasks)).ToArray())
            tasks.AddRange(AwaitedBefore(result, []));
        return tasks;
    }
}
