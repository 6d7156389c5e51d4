using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using Raft.Analyzers.Generators;

namespace Raft.Analyzers.Workflows;

/// <summary>Finds where the method of a workflow waits for what its history lacks, or does not wait for what that has.</summary>
internal static class WaitCheck
{
    /// <summary>The value of <c>ConfigureAwaitOptions.ContinueOnCapturedContext</c>.</summary>
    private const int KeepsContext = 1;

    public static void Examine(WorkflowCode code, Reporter report)
    {
        foreach (var operation in code.Method)
        {
            var name = code.NameAt(operation);
            if (EscapeOf(code, operation) is var (rule, what)) report(rule, operation.Where(), what, name);
            else if (DroppedBy(code, operation) is { } task) report(WorkflowRules.Dropped, operation.Where(), task, name);
            else if (CallGraph.UsedBy(operation) is IMethodSymbol { Name: "GetResultAsync" } method && method.AwaitsWorkflow())
                report(
                    WorkflowRules.Misplaced,
                    operation.Where(),
                    $"{name} can wait only for its own child; await RunAsync, or let the other workflow send a signal");
            else if (StatelessCheck.CallsWorker(operation))
                report(
                    WorkflowRules.Misplaced,
                    operation.Where(),
                    $"{name} calls a stateless worker, whose result its history would lack; do that in a Step, through an "
                    + "injected IActorClient");
        }
    }

    private static (DiagnosticDescriptor Rule, string What)? EscapeOf(WorkflowCode code, IOperation operation)
    {
        if (operation is IAwaitOperation || operation.Ancestors().Any(one => one is INameOfOperation)) return null;
        if (code.Sources.IsAwaitedService(operation) && CallGraph.UsedBy(operation) is { } member)
            return (IsOfActors(member) ? WorkflowRules.Client : WorkflowRules.Outside, member.FullName());
        if (operation is IInvocationOperation { TargetMethod.Name: "ConfigureAwait", Arguments.Length: > 0 } call
            && call.TargetMethod.ContainingType.IsOfDotNet() && call.Arguments.Last().Value.ConstantValue.Value is var how
            && (how is false || (how is int options && (options & KeepsContext) == 0)))
            return (WorkflowRules.Context, $"ConfigureAwait({call.Arguments.Last().Value.Syntax})");
        return Members.FindInWorkflow(operation) is not var (rule, what) ? null
            : rule.Equals(Rules.Asynchrony) ? (WorkflowRules.Threads, what)
            : rule.Equals(Rules.Outside) && Members.HasEffect(operation, rule) ? (WorkflowRules.Outside, what)
            : rule.Id != WorkflowRules.EscapeId || MayHaveEnded(code, operation) ? null
            : (rule, what);
    }

    private static bool IsOfActors(ISymbol member) =>
        member.ContainingType.IsActorInterface() || member.ContainingAssembly.Name == "Raft.ReplicatedActors";

    /// <summary>It is usual to read results after <c>WhenAll</c>, so only a task that nothing has seen counts.</summary>
    private static bool MayHaveEnded(WorkflowCode code, IOperation read)
    {
        if (CallGraph.UsedBy(read)!.Name is not ("Result" or "GetResult")) return false;
        var task = read.Receiver();
        while (task is IInvocationOperation { TargetMethod.Name: "GetAwaiter" or "ConfigureAwait" }) task = task.Receiver();
        return task is ILocalReferenceOperation variable
            ? !code.Flow.ValuesOf(variable.Local).Any(value => value is not null && WorkflowCode.IsRecorded(value))
                || code.Flow.UsesOf(variable.Local).Any(use => use.Syntax.SpanStart < variable.Syntax.SpanStart)
            : task is null || !WorkflowCode.IsRecorded(task);
    }

    /// <summary>Returns the subject of a sentence about a task that nothing can await; null for any other operation.</summary>
    private static string? DroppedBy(WorkflowCode code, IOperation operation) => operation switch
    {
        IAnonymousFunctionOperation { Symbol: { IsAsync: true, ReturnsVoid: true } } => "This async lambda returns void, so it",
        IInvocationOperation { TargetMethod: { IsAsync: true, ReturnsVoid: true } method } =>
            $"{method.Name} is async void, so it",
        IInvocationOperation { TargetMethod: var method } when WorkflowCode.IsRecorded(operation) && operation.Type.IsTask()
            && IsDropped(code, operation) => method.Name,
        _ => null,
    };

    private static bool IsDropped(WorkflowCode code, IOperation task) => task.Parent switch
    {
        IExpressionStatementOperation or ISimpleAssignmentOperation { Target: IDiscardOperation } => true,
        IConversionOperation or IConditionalAccessOperation or IConditionalOperation { Type: not null }
            or IInvocationOperation { TargetMethod.Name: "ConfigureAwait" or "AsTask" } => IsDropped(code, task.Parent),
        { } user => ValueFlow.AssignedBy(user) is ILocalSymbol variable && user.Parent is not IAwaitOperation
            && !code.Flow.UsesOf(variable).Any(),
        _ => false,
    };
}
