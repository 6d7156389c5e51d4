using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using Raft.Analyzers.Generators;

namespace Raft.Analyzers.Workflows;

/// <summary>Divides the code of a workflow into what each replay runs, and what only the attempts of its steps run.</summary>
internal sealed class WorkflowCode
{
    private readonly CallGraph _graph;
    private readonly INamedTypeSymbol _workflow;

    public WorkflowCode(CallGraph graph, INamedTypeSymbol workflow)
    {
        (_graph, _workflow) = (graph, workflow);
        var roots = workflow.AndBases().SelectMany(type => type.GetMembers("Run")).Where(IsRun)
            .Concat(workflow.InstanceConstructors.SelectMany(one => graph.ToCreate(one))).SelectMany(graph.CodeOf).ToArray();
        var all = Reach(roots, _ => true);
        Flow = new ValueFlow(graph, all);
        Sources = new Sources(graph, Flow, workflow);
        var functions = all.OfType<IDelegateCreationOperation>().Select(one => (Function: one, Uses: UsesOf(one))).ToList();
        UndoActions = [.. functions.Where(one => one.Uses.Any(use => GoesTo(use, "Undo"))).Select(one => one.Function)];

        // A helper may wrap a function in that of its step, so each round can find further ones.
        int known;
        do
        {
            known = StepFunctions.Count;
            StepFunctions.UnionWith(functions.Where(one => IsOfStep(one.Function, one.Uses)).Select(one => one.Function));
            Steps = [.. Reach(StepFunctions.SelectMany(one => one.Descendants()), _ => true)];
        }
        while (StepFunctions.Count > known);

        Method = Reach(roots, use => FunctionAround(use) is null && !Sources.IsAwaitedService(use))
            .FindAll(use => FunctionAround(use) is null);
    }

    /// <summary>What a replay runs: the constructor, the method, the undo actions, and all that they reach.</summary>
    public List<IOperation> Method { get; }

    /// <summary>What the functions of steps run. A helper may be in both.</summary>
    public HashSet<IOperation> Steps { get; } = [];

    public HashSet<IDelegateCreationOperation> StepFunctions { get; } = [];

    public IReadOnlyList<IDelegateCreationOperation> UndoActions { get; }

    /// <summary>The flow through both parts.</summary>
    public ValueFlow Flow { get; }

    public Sources Sources { get; }

    public static bool IsRun(ISymbol? member) =>
        member is IMethodSymbol { Name: "Run", OverriddenMethod: { } first } && (first.IsOfWorkflow() || IsRun(first));

    /// <summary>Whether an operation begins something that the history has, or a helper that may do so.</summary>
    public static bool IsRecorded(IOperation operation) => operation is IInvocationOperation { TargetMethod: var method }
        && (method.IsOfWorkflow() || method.OriginalDefinition.ReturnType.IsTask());

    /// <summary>The name of the workflow for a message. A mistake in a shared base class is reported once.</summary>
    public string NameAt(IOperation operation) =>
        _graph.OwnerOf(operation).ContainingType is { } own && own.IsWorkflowClass() ? own.Name : _workflow.Name;

    /// <summary>The function of a step in whose text an operation is; null for none.</summary>
    public IOperation? FunctionAround(IOperation operation) =>
        operation.Ancestors().OfType<IDelegateCreationOperation>().FirstOrDefault(StepFunctions.Contains);

    private static bool GoesTo(IOperation function, string member) =>
        function.Parent is IArgumentOperation { Parameter.ContainingSymbol: var taker } && taker.Name == member
        && taker.IsOfWorkflow();

    /// <summary>The way of a function through a table is not followed, so there its type says what it is for.</summary>
    private bool IsOfStep(IOperation function, List<IOperation> uses) =>
        uses.Any(use => GoesTo(use, "Step") || (IsCalled(use) && Steps.Contains(use) && !Steps.Contains(function)))
        || (!uses.Any(IsRunElsewhere) && function.Type is INamedTypeSymbol { Name: "Func", TypeArguments: { Length: 3 } types }
            && types[0].SpecialType == SpecialType.System_String && types[1].Name == "CancellationToken" && types[2].IsTask());

    private static bool IsRunElsewhere(IOperation function) => IsCalled(function)
        || (function.Parent is IArgumentOperation { Parameter.OriginalDefinition: { Type.TypeKind: TypeKind.Delegate } taker }
            && !taker.IsInSource());

    private static bool IsCalled(IOperation function) => function.Parent?.Receiver() == function;

    /// <summary>Returns each place that a function gets to, through variables, members, arguments and results.</summary>
    private List<IOperation> UsesOf(IOperation function)
    {
        var (uses, seen) = (new List<IOperation> { function }, new HashSet<IOperation> { function });
        for (var i = 0; i < uses.Count; i++)
        {
            if (uses[i].User() is not { } user) continue;
            var next = user is IConversionOperation or IConditionalOperation or ICoalesceOperation or ISwitchExpressionOperation
                or ISwitchExpressionArmOperation
                ? [user]
                : ValueFlow.HoldersOf(_graph, uses[i], user).SelectMany(Flow.UsesOf);
            uses.AddRange(next.Where(seen.Add));
        }

        return uses;
    }

    /// <summary>Each process runs the initializers of static members by itself.</summary>
    private List<IOperation> Reach(IEnumerable<IOperation> code, Func<IOperation, bool> follows) => _graph.Reach(
        code,
        follows: use => !Telemetry.Is(use) && follows(use),
        further: use => ValueFlow.Named(use) is { IsStatic: true } member && follows(use) ? _graph.CodeOf(member) : []);
}
