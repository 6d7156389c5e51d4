using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers.Generators;

/// <summary>
/// Finds a service that starts work in the background when a handler uses it. At run time, nothing tells the calls of that work
/// from the handler's own.
/// </summary>
internal static class WorkerCheck
{
    public static void Examine(CallGraph graph, Reporter report)
    {
        var suppressed = graph.AllCode.Where(one => CallGraph.UsedBy(one)?.Name == "SuppressFlow")
            .ToLookup(graph.OwnerOf, one => one.Syntax.SpanStart, SymbolEqualityComparer.Default);
        bool Flows(IOperation use) =>
            !(suppressed[graph.OwnerOf(use)].Any(start => use.Syntax.SpanStart > start) && IsHandedOver(use));
        IOperation[] Reach(IEnumerable<IOperation> code) => [.. graph.Reach(code, Flows).Where(Flows)];

        // An actor's own tasks are a matter of UnawaitedWorkCheck.
        bool IsInService(IOperation use) => graph.OwnerOf(use).ContainingType?.IsActorClass() != true;
        var inHandlers = Reach(graph.Types.Where(ActorSymbols.IsActorClass).SelectMany(actor => actor.GetMembers())
            .Where(member => member is IMethodSymbol { MethodKind: not MethodKind.Constructor }).SelectMany(graph.CodeOf));
        var lazy = graph.AllCode.Where(IsLazyTask).Select(start => (Start: start, Starter: MemberSetTo(start)))
            .Where(one => inHandlers.Any(use => one.Starter?.Is(CallGraph.UsedBy(use)?.OriginalDefinition) == true));
        foreach (var (start, starter) in inHandlers.Where(Starts).Select(one => (one, (ISymbol?)graph.OwnerOf(one))).Concat(lazy))
        {
            var used = (starter as IMethodSymbol)?.AssociatedSymbol ?? starter!;
            if (IsInService(start) && Reach(start.DescendantsAndSelf()).Select(CallGraph.UsedBy).Any(MayCallActor))
                report(
                    InterfaceRules.Worker,
                    start.Where(),
                    $"If a handler starts this work by using {used.FullName()}, its calls of actors count as that handler's; if "
                    + "it serves only that handler, await it without storing the task; if it serves other callers, start it in "
                    + "a hosted service and don't use it in transactions");
        }
    }

    private static bool IsLazyTask(IOperation operation) =>
        operation is IObjectCreationOperation { Type: INamedTypeSymbol created }
        && created.IsNamed("System", "Lazy") && created.TypeArguments[0].IsTask();

    /// <summary>Whether an operation begins work that its caller need not await.</summary>
    private static bool Starts(IOperation operation) => RunsByItself(operation) || (operation is IInvocationOperation call
        && call.Type.IsTask() && !call.TargetMethod.ContainingType.IsActorInterface() && IsLeft(operation));

    /// <summary>Whether a task is dropped, or kept beyond the method.</summary>
    private static bool IsLeft(IOperation task) => User(task) switch
    {
        IExpressionStatementOperation or IAssignmentOperation { Target: IDiscardOperation or IMemberReferenceOperation } => true,
        IArgumentOperation { Parent: IInvocationOperation { Instance: IMemberReferenceOperation } } => true,
        IVariableInitializerOperation { Parent: IVariableDeclaratorOperation variable } => task.Ancestors().Last().Descendants()
            .OfType<ILocalReferenceOperation>()
            .Where(use => use.Local.Is(variable.Symbol) && use.Syntax.SpanStart >= variable.Syntax.Span.End).ToArray() is var uses
            && (uses.Length == 0 || uses.Any(IsLeft)),
        _ => false,
    };

    private static bool RunsByItself(IOperation operation) => operation switch
    {
        IObjectCreationOperation { Type: var type } =>
            type.IsNamed("System.Threading", "Timer") || type.IsNamed("System.Threading", "Thread"),
        IEventAssignmentOperation { Adds: true, EventReference: IEventReferenceOperation raised } =>
            raised.Event.ContainingType.IsNamed("System.Timers", "Timer"),
        IInvocationOperation { TargetMethod: var method } =>
            method is { IsAsync: true, ReturnsVoid: true } or { Name: "QueueUserWorkItem" or "CreateTimer" },
        _ => false,
    };

    /// <summary>A method that is called directly begins in the caller's flow, even if that is suppressed.</summary>
    private static bool IsHandedOver(IOperation operation) => operation.Ancestors().Prepend(operation)
        .Any(one => one is IDelegateCreationOperation || one.ChildOperations.Any(
            child => child is IArgumentOperation { Value: IDelegateCreationOperation }));

    private static ISymbol? MemberSetTo(IOperation value) => User(value) switch
    {
        IAssignmentOperation { Target: IMemberReferenceOperation target } => target.Member.OriginalDefinition,
        IFieldInitializerOperation initializer => initializer.InitializedFields[0],
        IPropertyInitializerOperation initializer => initializer.InitializedProperties[0],
        _ => null,
    };

    private static IOperation? User(IOperation value) =>
        value.Ancestors().FirstOrDefault(one => one is not (IConversionOperation or IConditionalOperation or ICoalesceOperation));

    /// <summary>A general batcher gets the call as a function.</summary>
    private static bool MayCallActor(ISymbol? member) => member is IMethodSymbol { ContainingType: { } type } method
        && (type.IsActorInterface() || type.IsNamed("Raft.ReplicatedActors", "ActorHandle")
            || type.IsNamed("Raft.ReplicatedActors", "IActorClient")
            || (method.MethodKind == MethodKind.DelegateInvoke && method.ReturnType.IsTask()));
}
