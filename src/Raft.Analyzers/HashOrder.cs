using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers;

/// <summary>
/// Follows the order of a hash table to where it takes effect. It differs between replicas, at least after one has restored a
/// snapshot. Counting, summing, looking up and sorting end the way.
/// </summary>
/// <param name="graph">The compilation.</param>
/// <param name="flow">The code of the commands.</param>
/// <param name="matters">Whether a value reaches the state, a result or a decision.</param>
/// <param name="isRecorded">For a workflow: whether its history depends on the order of a call. Null for a state machine.</param>
internal sealed class HashOrder(
    CallGraph graph, ValueFlow flow, Func<IOperation, bool> matters, Func<IOperation, bool>? isRecorded = null)
{
    /// <summary>Returns the places at which the order of a value takes effect; none unless that is a hash table.</summary>
    public List<IOperation> EffectsOf(IOperation table)
    {
        if (!IsTable(table.Type) || IsFilledAlike(table) || table.IsAssigned()) return [];
        var (effects, seen, open) = (new List<IOperation>(), new HashSet<IOperation>(), new Stack<IOperation>([table]));
        while (open.Count > 0)
        {
            if (open.Pop() is var value && !seen.Add(value) || value.User() is not { } user || Telemetry.Is(user)) continue;
            if (user is IForEachLoopOperation loop && loop.Collection == value)
            {
                var lists = loop.Body.Descendants().Select(FilledBy).OfType<IOperation>().Where(one => !IsSorted(one)).ToArray();
                if (lists.Any(IsInState) || loop.Body.Descendants().Any(step => Draws(step) || Picks(step, loop)))
                    effects.Add(loop);
                foreach (var use in lists.SelectMany(LaterUsesOf)) open.Push(use);
            }
            else if (Keeps(user, value)) effects.Add(user);
            else foreach (var next in Next(user, value)) open.Push(next);
        }

        return effects;
    }

    private static bool IsTable(ITypeSymbol? type) => type?.IsOfDotNet() == true && type.Name is "Dictionary" or "HashSet"
        or "Hashtable" or "ConcurrentDictionary" or "ImmutableDictionary" or "ImmutableHashSet";

    /// <summary>Whether the order is a part of the value of a collection, as that of a list is.</summary>
    private static bool IsSequence(ITypeSymbol? type) => type is IArrayTypeSymbol
        || type?.Name is "IEnumerable" or "ICollection" or "IReadOnlyCollection" or "Collection" or "ReadOnlyCollection"
            or "List" or "IList" or "IReadOnlyList" or "LinkedList" or "Queue" or "Stack" or "StoredList" or "StoredQueue"
            or "ImmutableArray" or "ImmutableList" or "ImmutableQueue" or "ImmutableStack" or "StringBuilder";

    /// <summary>The order of these two follows from how they were filled, and no snapshot lies in between.</summary>
    /// <remarks>Each replay of a workflow fills them again from the same history.</remarks>
    private bool IsFilledAlike(IOperation table) =>
        table.Type!.Name is "Dictionary" or "HashSet" && (isRecorded is not null || IsNew(table));

    private bool IsNew(IOperation value) => value.Unconverted() switch
    {
        IObjectCreationOperation or ICollectionExpressionOperation or IFieldReferenceOperation { Field.IsStatic: true } => true,
        IObjectOrCollectionInitializerOperation or IPropertyReferenceOperation { Property.IsStatic: true } => true,
        IInstanceReferenceOperation self => self.ReferenceKind == InstanceReferenceKind.ImplicitReceiver,
        IInvocationOperation call => call.TargetMethod.Name is "ToDictionary" or "ToHashSet",
        IMemberReferenceOperation { Instance: IParameterReferenceOperation owner } => IsCommand(owner),
        IParameterReferenceOperation parameter when IsCommand(parameter) => true,
        var variable => flow.OriginsOf(variable) is { } origins && origins.All(IsNew),
    };

    private static bool IsCommand(IParameterReferenceOperation value) =>
        value.Parameter.ContainingSymbol is IMethodSymbol { Name: "Apply", IsOverride: true };

    /// <summary>Whether an operation makes the order of its operand a part of the state, a result or a decision.</summary>
    private bool Keeps(IOperation user, IOperation value) => user switch
    {
        IInvocationOperation call when isRecorded is not null && (isRecorded(call)
            ? IsSequence(value.Unconverted().Type)
            : call.Arguments.Any(one => one.Value is IDelegateCreationOperation && one.Descendants().Any(isRecorded))) => true,
        IInvocationOperation call when ChoosesByPlace(call, value) || Joins(call) => matters(call),
        IPropertyReferenceOperation { Property.IsIndexer: true } element when element.Instance == value =>
            IsSequence(value.Type) && ChoosesByIndex(element, element.Arguments[0].Value, value),
        IArrayElementReferenceOperation element => ChoosesByIndex(element, element.Indices[0], value),
        IInvocationOperation { TargetMethod.Name: "AddRange" or "InsertRange" } when FilledBy(user) is { } list =>
            list is not ILocalReferenceOperation && list != value && !IsSorted(list) && !list.Type!.IsImmutable(),
        _ when !IsSequence(value.Unconverted().Type) => false,
        IAssignmentOperation { Target: not (ILocalReferenceOperation or IParameterReferenceOperation) } set =>
            set.Value == value && !IsSorted(set.Target) && matters(value),
        IObjectCreationOperation created => !created.Type!.IsCollection() && matters(created),
        IInvocationOperation { TargetMethod: var method } call => call.Instance != value && !method.IsInSource()
            && method.Name is "Add" or "TryAdd" or "Enqueue" or "Emit" or "Publish" && matters(value),
        IReturnOperation => ValueFlow.LambdaOf(user) is null && !flow.IsCalled(graph.OwnerOf(user)),
        _ => false,
    };

    /// <summary>Returns the values that take on the order of an operand.</summary>
    private IEnumerable<IOperation> Next(IOperation user, IOperation value) => user switch
    {
        IConversionOperation or ISpreadOperation or ICoalesceOperation or IConditionalOperation => [user],
        IPropertyReferenceOperation { Property.Name: "Keys" or "Values" } => [user],
        ICollectionExpressionOperation or IObjectCreationOperation =>
            IsSequence(user.Type) || IsTable(user.Type) ? [user] : [],
        IInvocationOperation call when Sequences.KeepsOrder(call) || call.TargetMethod.Name == "AddRange"
            && call.Type?.IsImmutable() == true && IsSequence(call.Type) => [user],
        _ when FilledBy(user) is { } list && list != value => IsSorted(list) ? [] : LaterUsesOf(list),
        _ when ValueFlow.AssignedBy(user) is ILocalSymbol local => flow.UsesOf(local)
            .Where(use => use.Syntax.SpanStart >= user.Syntax.Span.End).TakeWhile(use => !Sorts(use) && !Replaces(use)),
        IReturnOperation when ValueFlow.LambdaOf(user) is null => flow.UsesOf(graph.OwnerOf(user)),
        IInvocationOperation when value.Parent is IArgumentOperation { Parameter: { } parameter } && parameter.IsInSource() =>
            flow.UsesOf(parameter).TakeWhile(use => !Sorts(use)),
        _ => [],
    };

    private IEnumerable<IOperation> LaterUsesOf(IOperation list) => list is ILocalReferenceOperation local
        ? flow.UsesOf(local.Local).Where(use => use.Syntax.SpanStart > list.Syntax.SpanStart)
        : [];

    /// <summary>The collection or text to which an operation appends; null for none.</summary>
    private static IOperation? FilledBy(IOperation step) => step switch
    {
        IInvocationOperation { Instance: { } list } call when IsSequence(list.Type) && call.TargetMethod.Name
            is "Add" or "AddRange" or "AddLast" or "Insert" or "InsertRange" or "Enqueue" or "Push" or "Append" or "AppendLine" =>
            list,
        ICompoundAssignmentOperation { Type.SpecialType: SpecialType.System_String } append => append.Target,
        ILocalReferenceOperation local when IsTable(local.Type) && local.IsChanged() => local,
        _ => null,
    };

    /// <summary>A list of each element's own is filled alike in any order.</summary>
    private static bool IsInState(IOperation list) => list is IMemberReferenceOperation part
        && part.Member is not IPropertySymbol { IsIndexer: true } && !part.Member.IsGivenUp()
        && (part.IsOnThis() || (part.Instance is { } owner && IsInState(owner)));

    /// <summary>Whether the method goes on to sort a list.</summary>
    private bool IsSorted(IOperation list) => graph.CodeOf(graph.OwnerOf(list)).Any(later =>
        later.Syntax.SpanStart > list.Syntax.SpanStart && later.Syntax.IsEquivalentTo(list.Syntax, topLevel: false)
        && Sorts(later));

    private static bool Sorts(IOperation list) => list.Parent is IConversionOperation converted ? Sorts(converted)
        : list.User() is IInvocationOperation { TargetMethod.Name: "Sort" };

    /// <summary>Whether a variable is sorted into itself.</summary>
    private static bool Replaces(IOperation use) => use.Ancestors().OfType<ISimpleAssignmentOperation>().Any(set =>
        set.Target.Syntax.IsEquivalentTo(use.Syntax, topLevel: false) && set.Value.DescendantsAndSelf().Any(
            one => one is IInvocationOperation { TargetMethod.Name: "Order" or "OrderBy" or "OrderByDescending" }));

    private bool Draws(IOperation step) => isRecorded?.Invoke(step) ??
        CallGraph.UsedBy(step) is { ContainingType.Name: "CommandContext", Name: "Emit" or "Publish" or "NewGuid" or "Random" };

    /// <summary>Whether a step ends a loop and uses the element that it has come to, other than in a lookup by a value.</summary>
    private static bool Picks(IOperation step, IForEachLoopOperation loop)
    {
        var ends = step.Kind == OperationKind.Return
            ? ValueFlow.LambdaOf(step) == ValueFlow.LambdaOf(loop)
            : step is IBranchOperation branch && branch.Target.Is(loop.ExitLabel);
        bool IsOfElement(IOperation one) => one is ILocalReferenceOperation local && !local.Ancestors().Any(Telemetry.Is)
            && local.Local.Locations.Any(place => loop.Syntax.Span.Contains(place.SourceSpan));
        return ends && (step.Parent as IBlockOperation ?? step).Descendants().Any(IsOfElement)
            && !loop.Body.DescendantsAndSelf().OfType<IConditionalOperation>()
                .SelectMany(choice => choice.Condition.DescendantsAndSelf()).Any(IsLookup);
    }

    private static bool IsLookup(IOperation test) => test is IInvocationOperation { TargetMethod.Name: "Equals" or "Contains" }
        || (test is IBinaryOperation { OperatorKind: BinaryOperatorKind.Equals or BinaryOperatorKind.NotEquals } equality
            && !equality.ChildOperations.Any(one => one.Unconverted().ConstantValue.HasValue));

    private static bool Joins(IInvocationOperation call) => (call.TargetMethod.ContainingType.Name, call.TargetMethod.Name)
        is ("String", "Join" or "Concat") or ("StringBuilder", "ToString");

    /// <summary>The first element that meets a condition is usually the only one.</summary>
    private bool ChoosesByPlace(IInvocationOperation call, IOperation value) =>
        call.TargetMethod.ContainingType.IsOfDotNet() && call.Arguments.All(one => one.Value is not IDelegateCreationOperation)
        && (call.TargetMethod.Name is "ElementAt" or "Take" or "Skip" or "TakeLast" or "SkipLast"
            || (call.TargetMethod.Name is "First" or "FirstOrDefault" or "Last" or "LastOrDefault" && !IsFiltered(value)));

    /// <summary>A variable as the index usually goes through all elements.</summary>
    private bool ChoosesByIndex(IOperation element, IOperation index, IOperation list) =>
        index is not ILocalReferenceOperation && !IsFiltered(list) && matters(element);

    private bool IsFiltered(IOperation value) => (flow.OriginsOf(value.Unconverted()) ?? [value])
        .SelectMany(one => one.DescendantsAndSelf()).Any(one => one is IInvocationOperation { TargetMethod.Name: "Where" });
}
