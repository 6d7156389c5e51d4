using System.Collections.Concurrent;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers.Generators;

/// <summary>
/// Finds a service that starts work in the background when a handler uses it. At run time, nothing tells the calls of that work
/// from the handler's own.
/// </summary>
internal sealed class WorkerCheck
{
    private readonly CallGraph _graph = new();
    private readonly ConcurrentBag<ISymbol> _handlers = [];
    private readonly ConcurrentBag<(ISymbol Starter, ISymbol[] Used, Location Where)> _starts = [];

    public static void Register(CompilationStartAnalysisContext start)
    {
        var check = new WorkerCheck();
        start.RegisterSymbolAction(type => check._graph.AddImplementations((INamedTypeSymbol)type.Symbol), SymbolKind.NamedType);
        start.RegisterOperationBlockAction(check.Add);
        start.RegisterCompilationEndAction(check.Report);
    }

    private void Add(OperationBlockAnalysisContext context)
    {
        var member = context.OwningSymbol;
        var isInActor = member.ContainingType?.IsActorClass() == true;
        if (isInActor && member is IMethodSymbol { MethodKind: not MethodKind.Constructor }) _handlers.Add(member);
        var operations = context.OperationBlocks.SelectMany(block => block.Descendants()).ToArray();
        var suppressed = operations.FirstOrDefault(one => CallGraph.UsedBy(one)?.Name == "SuppressFlow")?.Syntax.SpanStart;
        bool Flows(IOperation operation) => !(operation.Syntax.SpanStart > suppressed && IsHandedOver(operation));
        foreach (var operation in operations.Where(Flows))
        {
            var owner = CallGraph.OwnerOf(operation, member);
            if (CallGraph.UsedBy(operation) is { } used) _graph.Add(owner, used);
            if (StarterOf(operation, owner, isInActor) is not { } starter) continue;
            var inWork = operation.DescendantsAndSelf().Where(Flows).Select(CallGraph.UsedBy).OfType<ISymbol>();
            _starts.Add((starter, [.. inWork], operation.Syntax.GetLocation()));
        }
    }

    private void Report(CompilationAnalysisContext context)
    {
        if (_starts.IsEmpty) return;
        var inHandlers = _graph.ReachedFrom(_handlers);
        foreach (var (starter, used, where) in _starts.Where(one => inHandlers.Contains(one.Starter)))
        {
            if (_graph.ReachedFrom(used).Any(MayCallActor))
                context.ReportDiagnostic(Diagnostic.Create(
                    InterfaceRules.Worker,
                    where,
                    $"If a handler starts this work by using {starter.FullName()}, its calls of actors count as that handler's, "
                    + "and can be undone with it; if it serves only that handler, await it without storing the task; if it "
                    + "serves other callers, start it in a hosted service and don't use it in transactions"));
        }
    }

    /// <summary>
    /// Returns the member whose use begins work that the caller need not await; null if an operation begins none. An actor's own
    /// tasks are a matter of <see cref="LostWorkCheck"/>.
    /// </summary>
    private static ISymbol? StarterOf(IOperation operation, ISymbol owner, bool isInActor)
    {
        if (isInActor) return null;
        if (operation is IObjectCreationOperation { Type: INamedTypeSymbol created } && created.IsNamed("System", "Lazy"))
            return created.TypeArguments[0].IsTask() ? MemberSetTo(operation) : null;

        // An initializer runs when the object is created, although each use of its member leads here.
        if (owner is not IMethodSymbol && Ancestors(operation).Any(one => one is ISymbolInitializerOperation)) return null;
        var isLeft = operation is IInvocationOperation call && call.Type.IsTask()
            && !call.TargetMethod.ContainingType.IsActorInterface() && IsLeft(operation);
        return isLeft || RunsByItself(operation) ? owner : null;
    }

    /// <summary>Whether a task is dropped, or kept beyond the method.</summary>
    private static bool IsLeft(IOperation task) => User(task) switch
    {
        IExpressionStatementOperation or IAssignmentOperation { Target: IDiscardOperation or IMemberReferenceOperation } => true,
        IArgumentOperation { Parent: IInvocationOperation { Instance: IMemberReferenceOperation } } => true,
        IVariableInitializerOperation { Parent: IVariableDeclaratorOperation variable } => Ancestors(task).Last().Descendants()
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
    private static bool IsHandedOver(IOperation operation) => Ancestors(operation).Prepend(operation)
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
        Ancestors(value).FirstOrDefault(one => one is not (IConversionOperation or IConditionalOperation or ICoalesceOperation));

    private static IEnumerable<IOperation> Ancestors(IOperation operation)
    {
        for (var parent = operation.Parent; parent is not null; parent = parent.Parent) yield return parent;
    }

    /// <summary>A general batcher gets the call as a function.</summary>
    private static bool MayCallActor(ISymbol member) => member is IMethodSymbol { ContainingType: { } type } method
        && (type.IsActorInterface() || type.IsNamed("Raft.ReplicatedActors", "ActorHandle")
            || type.IsNamed("Raft.ReplicatedActors", "IActorClient")
            || (method.MethodKind == MethodKind.DelegateInvoke && method.ReturnType.IsTask()));
}
