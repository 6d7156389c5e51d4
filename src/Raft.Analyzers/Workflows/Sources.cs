using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using Raft.Analyzers.Generators;

namespace Raft.Analyzers.Workflows;

/// <summary>Says whether an object comes from the services of a workflow, or from the workflow. In doubt, neither.</summary>
/// <param name="graph">The compilation.</param>
/// <param name="flow">All code of the workflow.</param>
/// <param name="workflow">Its class.</param>
internal sealed class Sources(CallGraph graph, ValueFlow flow, INamedTypeSymbol workflow)
{
    private enum Source
    {
        Unknown,
        Service,
        Workflow,
    }

    /// <summary>The object of a call or a member, also of an extension method; null for none.</summary>
    public static IOperation? SubjectOf(IOperation use) =>
        use is IInvocationOperation { TargetMethod.IsExtensionMethod: true, Arguments.Length: > 0 } call
            ? call.Arguments[0].Value
            : use.Receiver() ?? (use as IArrayElementReferenceOperation)?.ArrayReference;

    /// <summary>Whether it makes a task or a stream, and does not only hand one out, as a list of tasks does.</summary>
    public static bool Begins(IOperation use) => CallGraph.UsedBy(use)?.OriginalDefinition switch
    {
        { ContainingType: { } type } when type.IsTask() || type.Name == "AsyncEnumerable" => false,
        IMethodSymbol { MethodKind: MethodKind.DelegateInvoke } => use.Type.IsTask(),
        IMethodSymbol method => method.ReturnType.IsTask() || method.ReturnType.Name == "IAsyncEnumerable",
        IPropertySymbol property => property.Type.IsTask(),
        _ => false,
    };

    public bool IsAwaitedService(IOperation use) => Begins(use) && IsOfService(SubjectOf(use));

    public bool IsOfService(IOperation? value) => IsOnly(Source.Service, value);

    /// <summary>The references in the input and in results belong to the workflow too.</summary>
    public bool IsOfWorkflow(IOperation? value) => IsOnly(Source.Workflow, value);

    private bool IsOnly(Source source, IOperation? value) =>
        Of(value, new(SymbolEqualityComparer.Default)).DefaultIfEmpty().All(one => one == source);

    private IEnumerable<Source> Of(IOperation? value, HashSet<ISymbol> seen) => value switch
    {
        null => [Source.Unknown],
        IConversionOperation conversion => Of(conversion.Operand, seen),
        IAwaitOperation awaited => Of(awaited.Operation, seen),
        ICoalesceOperation { WhenNull: var other } choice when other.Unconverted() is IThrowOperation => Of(choice.Value, seen),
        IConditionalOperation choice => Of(choice.WhenTrue, seen).Concat(Of(choice.WhenFalse, seen)),
        _ when CallGraph.UsedBy(value).IsOfWorkflow() => [Source.Workflow],
        IParameterReferenceOperation input when WorkflowCode.IsRun(input.Parameter.ContainingSymbol) => [Source.Workflow],
        IParameterReferenceOperation { Parameter.ContainingSymbol: IMethodSymbol { MethodKind: MethodKind.Constructor } owner }
            when owner.ContainingType.IsWorkflowClass() => [Source.Service],
        ILocalReferenceOperation or IParameterReferenceOperation => OfHolder(value, ValueFlow.Named(value)!, seen),
        _ when value.IsOnThis() && ValueFlow.Named(value) is { } member => OfHolder(value, member.OriginalDefinition, seen),
        _ => Of(SubjectOf(value), seen),
    };

    /// <summary>The variable of a loop or a lambda has no value in the code, so there its type decides.</summary>
    private IEnumerable<Source> OfHolder(IOperation use, ISymbol holder, HashSet<ISymbol> seen)
    {
        if (!seen.Add(holder)) return [];
        var getter = graph.CodeOf((holder as IPropertySymbol)?.GetMethod);
        var first = graph.CodeOf(holder).OfType<ISymbolInitializerOperation>().Select(one => one.Value)
            .Concat(getter.OfType<IReturnOperation>().Select(one => one.ReturnedValue));
        IOperation?[] values = [.. flow.ValuesOf(holder).Concat(first).Where(one => one is not null)];
        return values.Length > 0 ? values.SelectMany(one => Of(one, seen))
            : IsElementOfService(use.Type) ? [Source.Service]
            : [Source.Unknown];
    }

    private bool IsElementOfService(ITypeSymbol? type) => workflow.ConstructorParameters()
        .Any(one => one.Type is INamedTypeSymbol { Name: "IEnumerable" } all && all.TypeArguments.Any(type.Is));
}
