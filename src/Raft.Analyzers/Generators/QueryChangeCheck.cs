using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers.Generators;

/// <summary>Finds where a query of an actor or a state machine changes the state. It reports only what is certain.</summary>
/// <param name="graph">The program.</param>
/// <param name="isState">Whether a member of the query's class holds the state.</param>
/// <param name="report">Gets the place of a change.</param>
internal sealed class QueryChangeCheck(CallGraph graph, Func<ISymbol, bool> isState, Action<Location> report)
{
    /// <summary>The methods that return an element of a collection.</summary>
    private static readonly string[] Elements =
        ["First", "FirstOrDefault", "Last", "LastOrDefault", "Single", "SingleOrDefault", "GetValueOrDefault"];

    private readonly HashSet<ISymbol> _visited = new(SymbolEqualityComparer.Default);

    public static void Examine(CallGraph graph, INamedTypeSymbol actor, Reporter report)
    {
        foreach (var query in actor.Handlers(isReadOnly: true))
        {
            var why =
                $"{query.FullName()} is [ReadOnly], so it must not change the state; remove the attribute, or change a copy";
            new QueryChangeCheck(graph, member => member.IsOfActor("State"), where => report(InterfaceRules.Change, where, why))
                .Visit(query, carrier: null);
        }
    }

    /// <param name="method">A method that the query runs.</param>
    /// <param name="carrier">Its parameter that is a part of the state, or the method itself for <c>this</c>.</param>
    public void Visit(ISymbol method, ISymbol? carrier)
    {
        if (!_visited.Add(carrier ?? method)) return;
        foreach (var operation in graph.CodeOf(method).Where(one => !one.IsStored()))
        {
            // An assignment to an element is reported as a change of its collection.
            var isMember = operation is IMemberReferenceOperation { Member: not IPropertySymbol { IsIndexer: true } };
            if (((isMember && operation.IsAssigned()) || operation.IsChanged()) && IsInState(operation, carrier))
                report(operation.Where());
            Follow(operation, carrier);
        }
    }

    private void Follow(IOperation use, ISymbol? carrier)
    {
        var arguments = (use as IInvocationOperation)?.Arguments ?? [];

        // Such a flag may be what keeps the method from writing.
        if (arguments.Any(one => one.Value.ConstantValue.Value is bool)) return;
        var instance = (use as IInvocationOperation)?.Instance ?? (use as IMemberReferenceOperation)?.Instance;
        foreach (var target in graph.TargetsOf(use).Select(CallGraph.KeyOf).OfType<IMethodSymbol>().Where(Symbols.IsInSource))
        {
            // A getter of the state may fill a cache.
            if (IsObjectInState(instance, carrier) && target.MethodKind != MethodKind.PropertyGet) Visit(target, target);
            else if (use.IsOnThis() && carrier is not IMethodSymbol) Visit(target, null);
            foreach (var argument in arguments.Where(one => one.Parameter is not null && IsObjectInState(one.Value, carrier)))
                Visit(target, target.Parameters[argument.Parameter!.Ordinal]);
        }
    }

    private bool IsObjectInState(IOperation? value, ISymbol? carrier) =>
        value?.Type?.IsReferenceType == true && IsInState(value, carrier);

    private bool IsInState(IOperation? value, ISymbol? carrier) => value switch
    {
        IConversionOperation { OperatorMethod: null } conversion => IsInState(conversion.Operand, carrier),
        IMemberReferenceOperation { Member: var member } part => isState(member)
            || (!member.IsGivenUp() && !IsComputed(part) && IsInState(part.Instance, carrier)),
        IArrayElementReferenceOperation { Indices.Length: 1 } element =>
            element.Indices[0].Type?.Name != "Range" && IsInState(element.ArrayReference, carrier),
        IInvocationOperation { TargetMethod: { IsExtensionMethod: true } method } call => Elements.Contains(method.Name)
            && method.ContainingType.IsOfDotNet() && IsInState(call.Arguments[0].Value, carrier),
        IInstanceReferenceOperation { ReferenceKind: InstanceReferenceKind.ContainingTypeInstance } => carrier is IMethodSymbol,
        IParameterReferenceOperation parameter => parameter.Parameter.Is(carrier) && !IsReassigned(parameter),
        ILocalReferenceOperation local => !IsReassigned(local) && IsObjectInState(SourceOf(local), carrier),
        _ => false,
    };

    /// <summary>A getter with a body may return a copy.</summary>
    private bool IsComputed(IMemberReferenceOperation part) =>
        part.Member is IPropertySymbol property && graph.CodeOf(property.GetMethod).Any();

    private bool IsReassigned(IOperation variable) => graph.CodeOf(graph.OwnerOf(variable)).Any(other => other.IsAssigned()
        && other.Kind == variable.Kind && other.Syntax.ToString() == variable.Syntax.ToString());

    /// <summary>The value of a variable, or the collection of which it is an element.</summary>
    private IOperation? SourceOf(ILocalReferenceOperation local) =>
        graph.CodeOf(graph.OwnerOf(local)).OfType<IVariableDeclaratorOperation>().FirstOrDefault(
            one => one.Symbol.Is(local.Local) && one.Syntax.SpanStart < local.Syntax.SpanStart
                && one.Initializer?.Syntax.Span.Contains(local.Syntax.Span) != true) switch
        {
            _ when local.Type?.IsReferenceType != true => null,
            { Parent: IForEachLoopOperation loop } => loop.Collection,
            null => LookedUpIn(local),
            var declared => declared.Initializer?.Value,
        };

    /// <summary>The dictionary whose <c>TryGetValue</c> declares a variable.</summary>
    private IOperation? LookedUpIn(ILocalReferenceOperation local) =>
        graph.CodeOf(graph.OwnerOf(local)).OfType<ILocalReferenceOperation>()
            .FirstOrDefault(one => one.IsDeclaration && one.Local.Is(local.Local))?.Parent?.Parent?.Parent
            is IInvocationOperation { TargetMethod.Name: "TryGetValue" } call && call.TargetMethod.ContainingType.IsOfDotNet()
            ? call.Instance
            : null;
}
