using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers;

/// <summary>Follows an object through one expression, for as long as the result holds it or some of its parts.</summary>
/// <param name="value">The outermost such expression.</param>
/// <param name="shared">The types of what that has in common with the object.</param>
/// <param name="isWhole">Whether the expression is the object or a part of it, and not a new one around those.</param>
internal sealed class ObjectFlow(IOperation value, ITypeSymbol[] shared, bool isWhole)
{
    public IOperation Value => value;

    public ITypeSymbol[] Shared => shared;

    /// <summary>The same for a new collection with its elements.</summary>
    public ITypeSymbol[] Elements => isWhole ? [.. shared.SelectMany(TypeParts.Of)] : shared;

    public static ObjectFlow From(IOperation source) => Outermost(Whole(source));

    /// <summary>Continues at a call of the method that returns the expression.</summary>
    public ObjectFlow ReturnedTo(IOperation call) => Outermost(isWhole ? Whole(call) : new(call, shared, isWhole));

    private static ObjectFlow Outermost(ObjectFlow flow)
    {
        while (flow.Next() is { } next) flow = next;
        return flow;
    }

    private static ObjectFlow Whole(IOperation value) => new(value, value.Type is { } type ? [type] : [], isWhole: true);

    private ObjectFlow? Next() => value.Parent switch
    {
        IConversionOperation or ICoalesceOperation or ISwitchExpressionArmOperation or ISwitchExpressionOperation
            or IConditionalOperation =>
            isWhole && value.Parent.Type is not null ? Whole(value.Parent) : new(value.Parent, shared, isWhole),
        IMemberReferenceOperation part when part.Member is IFieldSymbol or IPropertySymbol => Whole(part),
        IArrayElementReferenceOperation slice when slice.Indices[0].Type?.Name == "Range" => Copy(slice),
        IArrayElementReferenceOperation element when element.ArrayReference == value => Whole(element),
        ICollectionExpressionOperation or IArrayInitializerOperation or IArrayCreationOperation or ITupleOperation =>
            new(value.Parent, shared, isWhole: false),
        ISpreadOperation => Copy(value.Parent),
        IWithOperation with => new(with, [.. KeptBy(with)], isWhole: false),
        IArgumentOperation { Parent: IObjectCreationOperation created } when created.Type!.IsCollection() => Copy(created),
        IArgumentOperation { Parent.Parent: IObjectOrCollectionInitializerOperation { Parent: { } created } } =>
            new(created, shared, isWhole: false),
        IArgumentOperation { Parameter.Ordinal: 0, Parent: IInvocationOperation call }
            when call.TargetMethod is { IsStatic: true } method && method.ContainingType.IsOfDotNet() => method.Name switch
            {
                "ToList" or "ToArray" or "ToDictionary" or "ToHashSet" when call.Arguments.Length == 1 => Copy(call),
                "First" or "FirstOrDefault" or "Single" or "Last" or "GetValueOrDefault" => Whole(call),
                _ => null,
            },
        _ => null,
    };

    private ObjectFlow Copy(IOperation copy) => new(copy, Elements, isWhole: false);

    private static IEnumerable<ITypeSymbol> KeptBy(IWithOperation with) =>
        from member in TypeParts.MembersOf(with.Type!)
        where !with.Initializer.Initializers.Any(one =>
            one is IAssignmentOperation { Target: IMemberReferenceOperation set } && set.Member.Name == member.Name)
        select TypeParts.TypeOf(member);
}
