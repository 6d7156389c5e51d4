using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using Raft.Analyzers.Generators;

namespace Raft.Analyzers.Workflows;

/// <summary>Finds what the function of a step does to its workflow. A replay skips it, so only its result stays.</summary>
internal sealed class StepCheck(CallGraph graph, WorkflowCode code)
{
    /// <summary>The methods and lambdas that begin within a step, so that their variables end with it.</summary>
    private readonly HashSet<ISymbol> _entered = new(
        code.Steps.SelectMany(one => one is IAnonymousFunctionOperation lambda ? [lambda.Symbol] : graph.TargetsOf(one))
            .Select(CallGraph.KeyOf),
        SymbolEqualityComparer.Default);

    public void Examine(Reporter report)
    {
        foreach (var use in code.Steps.Where(one => !one.Ancestors().Any(outer => outer is INameOfOperation)))
        {
            if (MisuseBy(use) is var (what, remedy)) report(WorkflowRules.InStep, use.Where(), what, code.NameAt(use), remedy);
            if (LostBy(use) is { } variable) report(WorkflowRules.Lost, use.Where(), variable.Name, code.NameAt(use));
        }
    }

    private static bool IsReference(ITypeSymbol? type) => type is not null && (type.IsActorInterface()
        || type is { Name: "IWorkflow" or "IActorClient" or "ActorHandle", ContainingAssembly.Name: "Raft.ReplicatedActors" });

    private static IEnumerable<IOperation> ChainOf(IOperation? use)
    {
        for (; use is not null; use = Sources.SubjectOf(use)?.Unconverted()) yield return use;
    }

    private (string What, string Remedy)? MisuseBy(IOperation use)
    {
        const string Call = "await the call before or after the step, and pass values in and out";
        if (CallGraph.UsedBy(use) is not { } member) return null;
        if (member.IsOfWorkflow())
            return member.Name switch
            {
                "Id" or "Version" => null,
                "UtcNow" => (member.Name, "read it before the step, or use a TimeProvider"),
                "NewGuid" => (member.Name, "draw it before the step, or use the step's key"),
                "Get" or "GetWorkflow" or "Actors" => (member.Name, Call),
                _ => (member.Name, "use it before or after the step"),
            };

        // A Get within the step is reported itself.
        var subject = Sources.SubjectOf(use)?.Unconverted();
        return Sources.Begins(use) && IsReference(subject?.Type) && code.Sources.IsOfWorkflow(subject)
            && !ChainOf(subject).Any(one => CallGraph.UsedBy(one).IsOfWorkflow())
            ? ($"A reference of the workflow, as for {member.FullName()},", Call)
            : null;
    }

    /// <summary>Returns the variable or field of the workflow that an operation changes, or whose object it changes.</summary>
    private ISymbol? LostBy(IOperation use)
    {
        var isAssigned = use.IsAssigned() || use.Parent is IArgumentOperation { Parameter.RefKind: RefKind.Out };
        var isElement = use is IArrayElementReferenceOperation or IPropertyReferenceOperation { Property.IsIndexer: true };
        if (isAssigned ? isElement : !use.IsChanged()) return null;
        var holder = ChainOf(use).TakeWhile(one => one is not IInvocationOperation).FirstOrDefault(IsOfMethod);
        if (holder is null || ValueFlow.Named(holder) is not { } variable) return null;
        if (isAssigned && holder == use) return variable;

        // A service is outside of the workflow, and a request that is completed within the step may serve only that.
        var function = code.FunctionAround(use);
        bool IsElsewhere(IOperation other) => code.FunctionAround(other) != function
            && (holder.IsOnThis() || other.Syntax.SpanStart > use.Syntax.SpanStart);
        var isNeeded = holder == use || code.Flow.UsesOf(variable).Any(IsElsewhere);
        return isNeeded && !code.Sources.IsOfService(holder) ? variable : null;
    }

    private bool IsOfMethod(IOperation use) => ValueFlow.Named(use) switch
    {
        (ILocalSymbol or IParameterSymbol) and { ContainingSymbol: var owner } => !_entered.Contains(CallGraph.KeyOf(owner))
            && (owner is not IMethodSymbol { MethodKind: MethodKind.Constructor } || owner.ContainingType.IsWorkflowClass()),
        { } member => use.IsOnThis() && member.ContainingType.IsWorkflowClass(),
        _ => false,
    };
}
