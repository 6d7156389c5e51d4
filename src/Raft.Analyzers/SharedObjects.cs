using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using Raft.Analyzers.Generators;

namespace Raft.Analyzers;

/// <summary>
/// Finds the mutable objects that the states of several actors would share, such as a static <c>Cart.Empty</c>. At run time, a
/// handler's change to one looks like the application's, and a copy would no longer equal it.
/// </summary>
internal sealed class SharedObjects(CallGraph graph)
{
    private readonly List<Use> _uses = [];

    /// <summary>The types onto which the program maps a part of a state. A mapper sets even init-only members.</summary>
    private readonly List<ITypeSymbol> _mapped = [];

    private readonly ILookup<ISymbol, IOperation> _calls = graph.AllCode
        .SelectMany(call => graph.TargetsOf(call).Select(target => (Target: CallGraph.KeyOf(target), Call: call)))
        .ToLookup(one => one.Target, one => one.Call, SymbolEqualityComparer.Default);

    public void Add(IMemberReferenceOperation source)
    {
        if (IsInState(source) && IsMappedOnto(source)) _mapped.Add(source.Type!);
        if (source.Type is { SpecialType: SpecialType.None } && (source.Member.IsStatic || IsOfService(source))
            && IsKept(source.Member))
            Follow(source, ObjectFlow.From(source), []);
    }

    private void Follow(IMemberReferenceOperation source, ObjectFlow flow, HashSet<IOperation> seen)
    {
        var owner = graph.OwnerOf(flow.Value);
        if (owner is (IFieldSymbol or IPropertySymbol) and { IsStatic: true } || IsCopied(owner, [])) return;
        if (flow.Value.Parent is IReturnOperation && ValueFlow.LambdaOf(flow.Value) is null)
        {
            foreach (var call in _calls[CallGraph.KeyOf(owner)].Where(seen.Add)) Follow(source, flow.ReturnedTo(call), seen);
        }

        var isState = flow.Value.Parent switch
        {
            IAssignmentOperation set => set.Value == flow.Value && IsInState(set.Target),
            IArgumentOperation { Parent: IInvocationOperation call } =>
                call.TargetMethod.Name is "Add" or "TryAdd" or "AddRange" or "Insert" or "Enqueue" or "Push"
                && IsInState(call.Instance),
            _ => false,
        };
        var holder = isState ? null : HolderOf(flow.Value)?.OriginalDefinition;
        var shared =
            flow.Value.Parent?.Parent is IInvocationOperation { TargetMethod.Name: "AddRange" } ? flow.Elements : flow.Shared;
        if (isState || holder is not null) _uses.Add(new Use(source, shared, holder, owner.ContainingType));
    }

    /// <summary>Whether a method serves only the library's call of <c>NewState</c>, which copies the result.</summary>
    private bool IsCopied(ISymbol method, HashSet<IOperation> seen) =>
        method is IMethodSymbol { MethodKind: not MethodKind.Constructor }
        && (method is { Name: "NewState", IsOverride: true } || _calls.Contains(CallGraph.KeyOf(method)))
        && _calls[CallGraph.KeyOf(method)].All(call => seen.Add(call) && IsCopied(graph.OwnerOf(call), seen));

    /// <summary>Returns the uses that put such an object into a state of one of these types.</summary>
    public IEnumerable<IMemberReferenceOperation> In(IEnumerable<ITypeSymbol> states, ProgramFacts facts)
    {
        if (_uses.Count == 0) return [];
        var (parts, mapped) = (TypeParts.ClassesOf(states), TypeParts.ClassesOf(_mapped));
        return from use in _uses
               where (use.User.IsActorClass() || parts.Contains(use.User)) && (use.Holder is null || parts.Contains(use.Holder))
               where use.Shared.SelectMany(TypeParts.Within).Any(part => TypeParts.IsMutable(part, facts)
                   || (mapped.Contains(part.OriginalDefinition) && TypeParts.HasInitOnlyMembers(part)))
               select use.Source;
    }

    /// <summary>A getter with a body may create a new object each time, and the empty values of .NET hold nothing.</summary>
    private static bool IsKept(ISymbol member) => !member.ContainingType.IsOfDotNet() && (member is IFieldSymbol
        || (member is IPropertySymbol { GetMethod: { } getter } && getter.Has("CompilerGenerated"))
        || member.ContainingType.GetMembers().OfType<IFieldSymbol>().Any(field => field.AssociatedSymbol.Is(member)));

    /// <summary>Whether it is a member of what the constructor of an actor takes.</summary>
    private static bool IsOfService(IMemberReferenceOperation member)
    {
        var (actor, type) = member.Instance switch
        {
            IParameterReferenceOperation { Parameter: { ContainingSymbol.Name: ".ctor" } one } => (one.ContainingType, one.Type),
            IMemberReferenceOperation { Instance: IInstanceReferenceOperation } own => (own.Member.ContainingType, own.Type),
            _ => (null, null),
        };
        return actor?.IsActorClass() == true
            ? actor.ConstructorParameters().Any(parameter => parameter.Type.Is(type))
            : member.Instance is IMemberReferenceOperation outer && IsOfService(outer);
    }

    private static bool IsInState(IOperation? part) => part switch
    {
        IMemberReferenceOperation member =>
            member.Member.IsOfActor("State") || (!member.Member.IsGivenUp() && IsInState(member.Instance)),
        IArrayElementReferenceOperation element => IsInState(element.ArrayReference),
        _ => false,
    };

    /// <summary>Mappers take their destination after the source.</summary>
    private static bool IsMappedOnto(IOperation value) =>
        (value.Parent is IConversionOperation converted ? converted : value).Parent is IArgumentOperation
        {
            Parameter.Ordinal: 1,
            Parent: IInvocationOperation { TargetMethod.Name: "Map" or "Adapt" or "Populate" or "PopulateObject" },
        };

    private static INamedTypeSymbol? HolderOf(IOperation value) => value.Parent switch
    {
        IAssignmentOperation { Target: IMemberReferenceOperation target } set when set.Value == value => OwnerOf(target.Member),
        IFieldInitializerOperation initializer => OwnerOf(initializer.InitializedFields[0]),
        IPropertyInitializerOperation initializer => OwnerOf(initializer.InitializedProperties[0]),
        IArgumentOperation { Parent: IObjectCreationOperation created } => created.Type as INamedTypeSymbol,
        IArgumentOperation { Parent: IInvocationOperation { TargetMethod: { MethodKind: MethodKind.Constructor } chained } } =>
            chained.ContainingType,
        _ => null,
    };

    private static INamedTypeSymbol? OwnerOf(ISymbol member) =>
        member.IsStatic || member.IsGivenUp() ? null : member.ContainingType;

    /// <param name="source">The member that has the object.</param>
    /// <param name="shared">The types of what is passed on.</param>
    /// <param name="holder">The type that gets it; null if that is a state.</param>
    /// <param name="user">The class whose code does that.</param>
    private sealed class Use(IMemberReferenceOperation source, ITypeSymbol[] shared, ITypeSymbol? holder, INamedTypeSymbol user)
    {
        public IMemberReferenceOperation Source => source;

        public ITypeSymbol[] Shared => shared;

        public ITypeSymbol? Holder => holder;

        public INamedTypeSymbol User => user;
    }
}
