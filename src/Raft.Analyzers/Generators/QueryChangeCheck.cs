using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using Carrier = (Microsoft.CodeAnalysis.ISymbol? Symbol, bool IsCopy);

namespace Raft.Analyzers.Generators;

/// <summary>Finds where a query of an actor or a state machine changes the state. It reports only what is certain.</summary>
/// <param name="graph">The program.</param>
/// <param name="isState">Whether a member of the query's class holds the state.</param>
/// <param name="report">Gets what is changed.</param>
internal sealed class QueryChangeCheck(CallGraph graph, Func<ISymbol, bool> isState, Action<IOperation> report)
{
    private readonly HashSet<Carrier> _visited = [];

    public static void Examine(CallGraph graph, INamedTypeSymbol actor, Reporter report)
    {
        foreach (var query in actor.Handlers(isReadOnly: true))
        {
            var why =
                $"{query.FullName()} is [ReadOnly], so it must not change the state; remove the attribute, or change a copy";
            void Report(IOperation change) => report(InterfaceRules.Change, change.Where(), why);
            new QueryChangeCheck(graph, member => member.IsOfActor("State"), Report).Visit(query);
        }
    }

    /// <param name="method">A method that the query runs.</param>
    /// <param name="carrier">
    /// Its parameter that is a part of the state, or a new collection of such parts; the method itself for <c>this</c>.
    /// </param>
    public void Visit(ISymbol method, Carrier carrier = default)
    {
        if (!_visited.Add((carrier.Symbol ?? method, carrier.IsCopy))) return;
        foreach (var operation in graph.CodeOf(method).Where(one => !one.IsStored()))
        {
            // An assignment to an element is reported as a change of its collection.
            var isMember = operation is IMemberReferenceOperation { Member: not IPropertySymbol { IsIndexer: true } }
                or IParameterReferenceOperation;
            if (((isMember && operation.IsAssigned()) || operation.IsChanged()) && IsInState(operation, carrier))
                report(operation);
            Follow(operation, carrier);
        }
    }

    private void Follow(IOperation use, Carrier carrier)
    {
        var arguments = (use as IInvocationOperation)?.Arguments ?? [];

        // Such a flag may be what keeps the method from writing.
        if (arguments.Any(one => one.Value.ConstantValue.Value is bool)) return;
        foreach (var target in graph.TargetsOf(use).Select(CallGraph.KeyOf).OfType<IMethodSymbol>().Where(Symbols.IsInSource))
        {
            // A getter of the state may fill a cache.
            if (IsObjectInState(use.Receiver(), carrier) && target.MethodKind != MethodKind.PropertyGet)
                Visit(target, (target, false));
            else if (use.IsOnThis() && carrier.Symbol is not IMethodSymbol) Visit(target);
            if (use.Parent is IDelegateCreationOperation function && VisitsState(function, carrier) && target.Parameters.Any())
                Visit(target, (target.Parameters[0], false));
            foreach (var argument in arguments.Where(one => one.Parameter is not null))
            {
                var isPart = IsObjectInState(argument.Value, carrier);
                if (isPart || IsCopy(argument.Value, carrier))
                    Visit(target, (target.Parameters[argument.Parameter!.Ordinal], !isPart));
            }
        }
    }

    /// <summary>A struct is a copy, but the value of a dictionary's entry may be an object.</summary>
    private static bool IsObject(IOperation? value) => value?.Type is { IsReferenceType: true } or { Name: "KeyValuePair" };

    private bool IsObjectInState(IOperation? value, Carrier carrier) => IsObject(value) && IsInState(value, carrier);

    private bool IsInState(IOperation? value, Carrier carrier) => value switch
    {
        IConversionOperation { OperatorMethod: null } conversion => IsInState(conversion.Operand, carrier),
        IPropertyReferenceOperation { Property.IsIndexer: true } element when IsCopy(element.Instance, carrier) =>
            IsObject(element),
        IMemberReferenceOperation { Member: var member } part => isState(member)
            || (!member.IsGivenUp() && !IsComputed(part) && IsInState(part.Instance, carrier)),
        IArrayElementReferenceOperation { Indices.Length: 1 } element => !IsSlice(element)
            && (IsInState(element.ArrayReference, carrier) || (IsObject(element) && IsCopy(element.ArrayReference, carrier))),
        IInvocationOperation call => Sequences.ReturnsElement(call) && HasParts(Sequences.SourceOf(call), carrier),
        IInstanceReferenceOperation { ReferenceKind: InstanceReferenceKind.ContainingTypeInstance } =>
            carrier.Symbol is IMethodSymbol,
        IParameterReferenceOperation { Parameter: var parameter } => isState(parameter) || (!IsReassigned(value)
            && ((parameter.Is(carrier.Symbol) && !carrier.IsCopy) || (IsObject(value) && IsElement(value, parameter, carrier)))),
        ILocalReferenceOperation local => IsObject(local) && !IsReassigned(local)
            && (IsObjectInState(ValueOf(local), carrier) || HasParts(CollectionOf(local), carrier)),
        _ => false,
    };

    /// <summary>Whether the elements of a collection are parts of the state.</summary>
    private bool HasParts(IOperation? collection, Carrier carrier) =>
        IsInState(collection, carrier) || IsCopy(collection, carrier);

    /// <summary>Whether a value is a new collection, which a query may change, of parts of the state, which it may not.</summary>
    private bool IsCopy(IOperation? value, Carrier carrier) => value switch
    {
        IConversionOperation { OperatorMethod: null } conversion => IsCopy(conversion.Operand, carrier),
        IInvocationOperation call when Sequences.KeepsElements(call) => HasParts(Sequences.SourceOf(call), carrier),
        IInvocationOperation { TargetMethod.Name: "Select" or "SelectMany" } call when Sequences.KeepsOrder(call) =>
            call.Arguments.Last().Value is IDelegateCreationOperation { Target: IAnonymousFunctionOperation lambda }
            && lambda.Body.Operations.LastOrDefault() is IReturnOperation { ReturnedValue: var result }
            && (call.TargetMethod.Name == "Select" ? IsObjectInState(result, carrier) : HasParts(result, carrier)),
        IObjectCreationOperation { Arguments.Length: > 0, Type: { } type } created =>
            type.IsOfDotNet() && type.IsCollection() && created.Arguments[0].Value.Type?.SpecialType != SpecialType.System_Int32
            && HasParts(created.Arguments[0].Value, carrier),
        ICollectionExpressionOperation { Elements.Length: > 0 } all => all.Elements.All(
            one => one is ISpreadOperation spread ? HasParts(spread.Operand, carrier) : IsObjectInState(one, carrier)),
        IArrayElementReferenceOperation slice => IsSlice(slice) && HasParts(slice.ArrayReference, carrier),
        IPropertyReferenceOperation { Property.Name: "Values" } values => IsCopy(values.Instance, carrier),
        IParameterReferenceOperation parameter => carrier.IsCopy && parameter.Parameter.Is(carrier.Symbol) && !IsRefilled(value),
        ILocalReferenceOperation local => !IsRefilled(local) && IsCopy(ValueOf(local), carrier),
        _ => false,
    };

    private static bool IsSlice(IArrayElementReferenceOperation element) => element.Indices[0].Type?.Name == "Range";

    /// <summary>Whether a lambda gets the parts of the state in this parameter.</summary>
    private bool IsElement(IOperation use, IParameterSymbol parameter, Carrier carrier) => parameter.Ordinal == 0
        && use.Ancestors().OfType<IAnonymousFunctionOperation>().FirstOrDefault(one => one.Symbol.Is(parameter.ContainingSymbol))
            is { Parent: { } function }
        && VisitsState(function, carrier);

    private bool VisitsState(IOperation function, Carrier carrier) => function.User() is IInvocationOperation call
        && Sequences.VisitsElements(call) && Sequences.SourceOf(call) is var source && source != function
        && HasParts(source, carrier);

    /// <summary>A getter with a body may return a copy.</summary>
    private bool IsComputed(IMemberReferenceOperation part) =>
        part.Member is IPropertySymbol property && graph.CodeOf(property.GetMethod).Any();

    private bool IsReassigned(IOperation variable) => UsesOf(variable).Any(other => other.IsAssigned());

    /// <summary>A collection that gets other elements may hold copies from then on.</summary>
    private bool IsRefilled(IOperation variable) => UsesOf(variable).Any(other => other.IsAssigned() || (other.IsChanged()
        && other.Parent is not IInvocationOperation { TargetMethod.Name: "Sort" or "Reverse" or "Remove" or "RemoveAll" }));

    private IEnumerable<IOperation> UsesOf(IOperation variable) => graph.CodeOf(graph.OwnerOf(variable))
        .Where(other => other is not ILocalReferenceOperation { IsDeclaration: true } && other.Kind == variable.Kind
            && ValueFlow.Named(other).Is(ValueFlow.Named(variable)));

    private IVariableDeclaratorOperation? DeclarationOf(ILocalReferenceOperation local) =>
        graph.CodeOf(graph.OwnerOf(local)).OfType<IVariableDeclaratorOperation>().FirstOrDefault(
            one => one.Symbol.Is(local.Local) && one.Syntax.SpanStart < local.Syntax.SpanStart
                && one.Initializer?.Syntax.Span.Contains(local.Syntax.Span) != true);

    private IOperation? ValueOf(ILocalReferenceOperation local) => DeclarationOf(local)?.Initializer?.Value;

    /// <summary>The collection whose loop or <c>TryGetValue</c> declares a variable.</summary>
    private IOperation? CollectionOf(ILocalReferenceOperation local)
    {
        var declared = DeclarationOf(local) ?? (IOperation?)graph.CodeOf(graph.OwnerOf(local)).OfType<ILocalReferenceOperation>()
            .FirstOrDefault(one => one.IsDeclaration && one.Local.Is(local.Local));
        var owner = declared?.Ancestors()
            .FirstOrDefault(one => one is not (ITupleOperation or IDeclarationExpressionOperation or IArgumentOperation));
        var collection = owner switch
        {
            IForEachLoopOperation loop => loop.Collection,
            IInvocationOperation { TargetMethod.Name: "TryGetValue" } call when call.TargetMethod.ContainingType.IsOfDotNet() =>
                call.Instance,
            _ => null,
        };
        return collection?.Syntax.Span.Contains(local.Syntax.Span) == true ? null : collection;
    }
}
