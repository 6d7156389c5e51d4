using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using Raft.Analyzers.Generators;

namespace Raft.Analyzers.Workflows;

/// <summary>Finds a value in the method of a workflow that a replay would not repeat, unless it is only logged.</summary>
internal sealed class ValueCheck(CallGraph graph, WorkflowCode code)
{
    private readonly ValueFlow _inMethod = new(graph, code.Method);
    private readonly Consequences _consequences = new(graph, IsStored, isCounter: member => member.IsStatic);

    public void Examine(Reporter report)
    {
        foreach (var operation in code.Method)
        {
            if (Find(operation) is var (rule, what) && RemedyFor(rule, what) is { } remedy
                && (rule.Equals(Rules.Outside) ? !Members.HasEffect(operation, rule) && Steers(operation) : Matters(operation)))
                report(WorkflowRules.Differs, operation.Where(), what, code.NameAt(operation), remedy);
        }

        var order = new HashOrder(graph, _inMethod, Matters, WorkflowCode.IsRecorded);
        foreach (var table in code.Method)
        {
            foreach (var effect in order.EffectsOf(table))
                report(
                    WorkflowRules.Differs,
                    effect.Where(),
                    $"The order of a {table.Type!.Name}",
                    code.NameAt(table),
                    "sort first, as with Order(StringComparer.Ordinal), or use a list");
        }
    }

    /// <summary>JSON writes the public members of an argument or a result, although no code reads them.</summary>
    private static bool IsStored(ISymbol holder) => holder is IFieldSymbol or IPropertySymbol
        && holder is { IsStatic: false, DeclaredAccessibility: Accessibility.Public, ContainingType.IsAnonymousType: false }
        && !holder.IsGivenUp() && !holder.ContainingType.IsWorkflowClass();

    private static string? RemedyFor(DiagnosticDescriptor rule, string what) =>
        rule.Equals(Rules.Clock) ? "use the workflow's UtcNow, or read it in a Step"
        : rule.Equals(Rules.Hashes) ? "use a hash that is the same in every process, such as XxHash3"
        : rule.Equals(Rules.Outside) ? "read it in a Step, or put it into the input"
        : !rule.Equals(Rules.Randomness) ? null
        : what.StartsWith("Guid.", StringComparison.Ordinal) ? "use the workflow's NewGuid(name), or for a secret, a Step"
        : "draw it in a Step, which records it";

    /// <summary>A replay does not compare the length of a wait, or how a step is retried.</summary>
    private static bool IsUncompared(IOperation value) => value.Ancestors()
        .TakeWhile(one => one is not (IAnonymousFunctionOperation or IAwaitOperation)).OfType<IArgumentOperation>()
        .Any(one => one.Parameter is { Name: "time" or "timeout" or "retry" } given && given.ContainingSymbol.IsOfWorkflow());

    /// <summary>A helper of the program is followed instead, and I/O is reported itself.</summary>
    private bool IsSent(IOperation user) =>
        WorkflowCode.IsRecorded(user) && Members.Find(user) is null && !graph.TargetsOf(user).SelectMany(graph.CodeOf).Any();

    private (DiagnosticDescriptor Rule, string What)? Find(IOperation operation) =>
        operation.Type?.Name == "TimeProvider" || operation.IsAssigned() ? null
        : operation is IInvocationOperation { Instance: { } random, TargetMethod: var method }
            && method.ContainingType.IsNamed("System", "Random") && code.Sources.IsOfService(random)
            ? (Rules.Randomness, method.FullName())
            : Members.Find(operation);

    /// <summary>A step's function counts too: its next attempt might get another value under the same key.</summary>
    private bool Matters(IOperation source) => code.Flow.From(source).Any(
        step => IsSent(step.User) || _consequences.Has(code.Flow, step.Value, step.User));

    /// <summary>A setting may reach the function of a step, but must not choose the steps.</summary>
    private bool Steers(IOperation setting) => _inMethod.From(setting, IsUncompared).Any(step => IsSent(step.User)
        || (step.User is IReturnOperation or IConditionalOperation or ILoopOperation or ISwitchOperation
            && graph.OwnerOf(step.User) is not IMethodSymbol { MethodKind: MethodKind.Constructor }
            && _consequences.Has(_inMethod, step.Value, step.User)));
}
