using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers;

/// <summary>Questions about expressions and statements.</summary>
internal static class Operations
{
    private static readonly string[] Changes =
    [
        "Add", "TryAdd", "GetOrAdd", "Insert", "Remove", "TryRemove", "Clear", "Push", "Pop", "Enqueue", "Dequeue", "TryDequeue",
        "UnionWith", "ExceptWith", "IntersectWith", "TryPop", "Sort", "Reverse",
    ];

    public static Location Where(this IOperation operation) => operation.Syntax.GetLocation();

    public static IOperation Unconverted(this IOperation value) =>
        value is IConversionOperation conversion ? Unconverted(conversion.Operand) : value;

    public static IEnumerable<IOperation> Ancestors(this IOperation operation)
    {
        for (var parent = operation.Parent; parent is not null; parent = parent.Parent) yield return parent;
    }

    /// <summary>The operation of which a value is an operand or an argument.</summary>
    public static IOperation? User(this IOperation value) =>
        value.Parent is IArgumentOperation argument ? argument.Parent : value.Parent;

    public static IOperation? Receiver(this IOperation use) =>
        (use as IInvocationOperation)?.Instance ?? (use as IMemberReferenceOperation)?.Instance;

    /// <summary>Whether it calls or names a member of <c>this</c>, or a local function.</summary>
    public static bool IsOnThis(this IOperation operation) =>
        operation.Receiver()?.Unconverted()
            is IInstanceReferenceOperation { ReferenceKind: InstanceReferenceKind.ContainingTypeInstance }
        || CallGraph.UsedBy(operation) is IMethodSymbol { MethodKind: MethodKind.LocalFunction };

    public static bool IsAssigned(this IOperation target) => target.Parent is IIncrementOrDecrementOperation
        || (target.Parent is IAssignmentOperation set && set.Target == target)
        || (target.Parent is ITupleOperation tuple && tuple.IsAssigned())
        || (target.Parent is IArgumentOperation { Parameter.RefKind: RefKind.Ref, Parent: IInvocationOperation call }
            && call.TargetMethod is { ContainingType.Name: "Interlocked" or "Volatile", Name: not "Read" });

    /// <summary>Whether a value is a collection that is changed here. <c>DateTime.AddDays</c> changes nothing.</summary>
    public static bool IsChanged(this IOperation value) => value.Parent switch
    {
        IInvocationOperation { TargetMethod: var method } => value.Type?.IsCollection() == true
            && method.ContainingNamespace.Name != "Immutable" && !method.ReturnType.Is(method.ContainingType)
            && method is not { Name: "Reverse", ReturnsVoid: false }
            && Changes.Any(change => method.Name.StartsWith(change, StringComparison.Ordinal)),
        IPropertyReferenceOperation { Property.IsIndexer: true } element => element.IsAssigned(),
        IArrayElementReferenceOperation element => element.ArrayReference == value && element.IsAssigned(),
        _ => false,
    };

    public static bool IsWritten(this IOperation value) => value.IsAssigned() || value.IsChanged();
}
