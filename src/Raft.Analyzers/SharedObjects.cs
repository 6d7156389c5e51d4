using System.Collections.Concurrent;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using Raft.Analyzers.Generators;

namespace Raft.Analyzers;

/// <summary>
/// Finds the mutable objects that the states of several actors would share, such as a static <c>Cart.Empty</c>. At run time, a
/// handler's change to one looks like the application's, and a copy would no longer equal it. Thread-safe.
/// </summary>
internal sealed class SharedObjects
{
    public static readonly OperationKind[] Kinds = [OperationKind.FieldReference, OperationKind.PropertyReference];

    /// <summary>A generic type can contain ever larger types of its own kind.</summary>
    private const int MaxTypes = 1000;

    /// <summary>The holder is the type that gets the object; null if that is the state itself.</summary>
    private readonly ConcurrentBag<(IMemberReferenceOperation Use, ITypeSymbol? Holder, INamedTypeSymbol User)> _uses = [];

    public void Add(IOperation operation, ISymbol owner)
    {
        var use = (IMemberReferenceOperation)operation;
        var isInNewState = owner is IMethodSymbol { Name: "NewState", IsOverride: true };
        if (owner is (IFieldSymbol or IPropertySymbol) and { IsStatic: true } || !IsKept(use.Member)
            || !(use.Member.IsStatic || (isInNewState && IsOfService(use))))
            return;
        var (value, isShallowCopy) = Follow(use);
        if (value.Type is not { } type || !(isShallowCopy ? SharedParts(value).Any(IsMutable) : IsMutable(type))) return;
        if (value.Parent is IReturnOperation ? isInNewState : value.Parent is IAssignmentOperation set && IsState(set.Target))
            _uses.Add((use, null, owner.ContainingType));
        else if (HolderOf(value) is { } holder) _uses.Add((use, holder.OriginalDefinition, owner.ContainingType));
    }

    /// <summary>Returns the uses that put such an object into a state of one of these types.</summary>
    public IEnumerable<IMemberReferenceOperation> In(IEnumerable<ITypeSymbol> states)
    {
        if (_uses.IsEmpty) return [];
        var types = states.SelectMany(AndParts).OfType<INamedTypeSymbol>().SelectMany(part => part.AndBases());
        var parts = new HashSet<ISymbol>(types.Select(type => type.OriginalDefinition), SymbolEqualityComparer.Default);
        return _uses.Where(one => (one.User.IsActorClass() || parts.Contains(one.User))
            && (one.Holder is null || parts.Contains(one.Holder))).Select(one => one.Use);
    }

    /// <summary>A getter with a body may create a new object each time.</summary>
    private static bool IsKept(ISymbol member) => member is IFieldSymbol
        || member.ContainingType.GetMembers().OfType<IFieldSymbol>().Any(field => field.AssociatedSymbol.Is(member));

    private static bool IsOfService(IOperation? operation) => operation is IInstanceReferenceOperation
        { ReferenceKind: InstanceReferenceKind.ContainingTypeInstance } or IParameterReferenceOperation
        || (operation is IMemberReferenceOperation member && IsOfService(member.Instance));

    private static bool IsState(IOperation target) =>
        target is IPropertyReferenceOperation use && use.Property.IsOfActor("State");

    /// <summary>Returns the outermost expression that still holds the object, or its parts.</summary>
    private static (IOperation Value, bool IsShallowCopy) Follow(IOperation value)
    {
        for (var isCopy = false; ;)
        {
            var copy = value.Parent switch
            {
                IWithOperation with => with,
                IArgumentOperation { Parent: IObjectCreationOperation created } when created.Type!.IsCollection() => created,
                IArgumentOperation { Parent: IInvocationOperation call }
                    when call.TargetMethod.Name is "ToList" or "ToArray" or "ToDictionary" => call,
                ISpreadOperation spread => spread.Parent,
                _ => null,
            };
            if (copy is null && value.Parent is not (IConversionOperation or IConditionalOperation or ICoalesceOperation))
                return (value, isCopy);
            (value, isCopy) = (copy ?? value.Parent!, isCopy || copy is not null);
        }
    }

    /// <summary>Returns the types of what a shallow copy has in common with its original.</summary>
    private static IEnumerable<ITypeSymbol> SharedParts(IOperation copy) =>
        copy.DescendantsAndSelf().OfType<IWithOperation>().FirstOrDefault() is { Type: INamedTypeSymbol type } with
            ? type.Fields().Where(field => !with.Initializer.Initializers.Any(one =>
                    one is IAssignmentOperation { Target: IMemberReferenceOperation set } && set.Member.Is(field.Member())))
                .Select(field => field.Type)
            : PartsOf(copy.Type!);

    private static INamedTypeSymbol? HolderOf(IOperation value) => value.Parent switch
    {
        IAssignmentOperation { Target: IMemberReferenceOperation target } set when set.Value == value => OwnerOf(target.Member),
        IFieldInitializerOperation initializer => OwnerOf(initializer.InitializedFields[0]),
        IPropertyInitializerOperation initializer => OwnerOf(initializer.InitializedProperties[0]),
        IArgumentOperation { Parent: IObjectCreationOperation created } => created.Type as INamedTypeSymbol,
        _ => null,
    };

    private static INamedTypeSymbol? OwnerOf(ISymbol member) =>
        member.IsStatic || member.IsGivenUp() ? null : member.ContainingType;

    private static bool IsMutable(ITypeSymbol type) => AndParts(type).Any(part => part is IArrayTypeSymbol
        || (part is INamedTypeSymbol { IsValueType: false } named && (named.IsInSource()
            ? named.Fields().Any(field => !field.IsReadOnly && !field.Member().IsGivenUp())
            : named.ContainingNamespace.Name is not ("Immutable" or "Frozen") && !named.Name.Contains("ReadOnly")
                && (named.Name == "JsonNode" || (named.IsCollection() && named.Name != "IEnumerable")))));

    private static IEnumerable<ITypeSymbol> AndParts(ITypeSymbol root)
    {
        var (seen, open) = (new HashSet<ITypeSymbol>(SymbolEqualityComparer.Default), new Queue<ITypeSymbol>([root]));
        while (open.Count > 0 && seen.Count < MaxTypes)
        {
            if (open.Dequeue() is var type && !seen.Add(type)) continue;
            yield return type;
            foreach (var part in PartsOf(type)) open.Enqueue(part);
        }
    }

    private static IEnumerable<ITypeSymbol> PartsOf(ITypeSymbol type) => type switch
    {
        IArrayTypeSymbol array => [array.ElementType],
        INamedTypeSymbol named =>
            named.Fields().Where(field => !field.Member().IsGivenUp()).Select(field => field.Type).Concat(named.TypeArguments),
        _ => [],
    };
}
