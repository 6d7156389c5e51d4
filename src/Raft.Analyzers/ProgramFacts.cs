using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using Raft.Analyzers.Generators;

namespace Raft.Analyzers;

/// <summary>What the code of a compilation does with its types. A declaration alone rarely shows that data is lost.</summary>
internal sealed class ProgramFacts
{
    private readonly HashSet<ISymbol> _changed = new(SymbolEqualityComparer.Default);
    private readonly HashSet<ISymbol> _assigned = new(SymbolEqualityComparer.Default);
    private readonly HashSet<ISymbol> _initializedWithComparer = new(SymbolEqualityComparer.Default);
    private readonly List<(ISymbol Base, INamedTypeSymbol Derived)> _derived = [];
    private readonly List<(ISymbol Property, Location Where)> _comparers = [];

    /// <summary>Whether the program sets a codec, or options of JSON, that may keep what the default one loses.</summary>
    public bool HasOwnCodec { get; private set; }

    /// <summary>Whether code other than a constructor changes the collection in a field or property.</summary>
    public bool IsChanged(ISymbol member) => _changed.Contains(member.OriginalDefinition);

    /// <summary>Whether a member, or a parameter of a primary constructor, is assigned after its object was created.</summary>
    public bool IsAssigned(ISymbol member) => _assigned.Contains(member.OriginalDefinition);

    /// <summary>Whether only the code of its class could change a member, and none does.</summary>
    public bool IsConstant(ISymbol member) => member.IsInSource() && !IsAssigned(member)
        && ((member as IPropertySymbol)?.SetMethod ?? member).DeclaredAccessibility == Accessibility.Private;

    /// <summary>The classes that are used as this base class.</summary>
    public IEnumerable<INamedTypeSymbol> UsedAs(INamedTypeSymbol type) =>
        _derived.Where(one => one.Base.Is(type)).Select(one => one.Derived).OrderBy(one => one.Name, StringComparer.Ordinal);

    /// <summary>Where a property gets a comparer of the program, unless its initializer restores that.</summary>
    public IEnumerable<Location> ComparersOf(IPropertySymbol property) =>
        _initializedWithComparer.Contains(property.OriginalDefinition)
            ? []
            : _comparers.Where(one => one.Property.Is(property.OriginalDefinition)).Select(one => one.Where);

    public void Add(IOperation operation, ISymbol within)
    {
        if (ValueFlow.Named(operation) is { } named and not ILocalSymbol && MayAssign(operation) && !Creates(operation, within))
            _assigned.Add(named.OriginalDefinition);
        switch (operation)
        {
            case IMemberReferenceOperation { Member: { Name: "Codec", ContainingType.Name: "ReplicatedActorsOptions" } } codec:
                if (codec.Parent is IAssignmentOperation set && !IsPlainContext(set.Value.Unconverted())) HasOwnCodec = true;
                break;
            case IMemberReferenceOperation reference when reference.IsChanged():
                if (within is not IMethodSymbol { MethodKind: MethodKind.Constructor })
                    _changed.Add(reference.Member.OriginalDefinition);
                break;
            case IConversionOperation { Type: INamedTypeSymbol to, Operand.Type: INamedTypeSymbol from }
                when to.IsInSource() && from is { IsAbstract: false } && from.BaseType.AndBases().Any(one => one.Is(to))
                    && MayBeStored(operation):
                _derived.Add((to, from));
                break;
            case IArgumentOperation { Parameter.Type.Name: "IComparer" or "IEqualityComparer", Parent: { } creation } argument
                when IsOwnComparer(argument.Value.Unconverted()):
                AddComparer(creation, argument.Syntax.GetLocation());
                break;
        }
    }

    /// <summary>A method of a struct may change the member that holds it.</summary>
    private static bool MayAssign(IOperation use) => use.IsAssigned()
        || use.Parent is IArgumentOperation { Parameter.RefKind: RefKind.Ref or RefKind.Out }
        || (use.Type is { IsValueType: true, IsReadOnly: false } type && use.Parent?.Receiver() == use && (MayAssign(use.Parent)
            || (type.IsInSource() && use.Parent is IInvocationOperation { TargetMethod.IsReadOnly: false } call
                && call.TargetMethod.ReturnsVoid)));

    private static bool Creates(IOperation use, ISymbol within) =>
        use.Receiver() is IInstanceReferenceOperation { ReferenceKind: InstanceReferenceKind.ImplicitReceiver }
        || (within is not IMethodSymbol { MethodKind: not MethodKind.Constructor } && ValueFlow.LambdaOf(use) is null
            && use.Receiver() is null or IInstanceReferenceOperation);

    private void AddComparer(IOperation creation, Location where)
    {
        var keepsIt = creation.Type?.GetMembers().Any(member => member.Name is "Comparer" or "KeyComparer") ?? false;
        if (!keepsIt) return;
        var user = creation.Parent;
        while (user is IConversionOperation) user = user.Parent;
        switch (user)
        {
            case IPropertyInitializerOperation initializer:
                foreach (var property in initializer.InitializedProperties) _initializedWithComparer.Add(property);
                break;
            case IAssignmentOperation { Target: IPropertyReferenceOperation target }:
                _comparers.Add((target.Property.OriginalDefinition, where));
                break;
            case IArgumentOperation { Parent: IObjectCreationOperation { Type: { } owner }, Parameter: { } parameter }:
                foreach (var property in owner.GetMembers(parameter.Name)) _comparers.Add((property.OriginalDefinition, where));
                break;
        }
    }

    private static bool IsOwnComparer(IOperation comparer) =>
        comparer is not (IDefaultValueOperation or ILiteralOperation
            or IPropertyReferenceOperation { Property.Name: "Default" or "Comparer" or "KeyComparer" })
        && comparer.Type?.Name != "StringComparer";

    /// <summary>The base type of a variable, or of an ordinary method's parameter, says nothing about storage.</summary>
    private static bool MayBeStored(IOperation value) => value.Parent switch
    {
        IVariableInitializerOperation or IBinaryOperation => false,
        IArgumentOperation { Parent: IInvocationOperation call } =>
            call.Instance?.Type is { } receiver && (receiver.IsCollection() || receiver.IsActorInterface()),
        _ => true,
    };

    /// <summary>Whether it is a JsonRaftCodec with a generated context that keeps no more than the default one.</summary>
    private static bool IsPlainContext(IOperation codec) =>
        codec is IObjectCreationOperation { Type.Name: "JsonRaftCodec", Arguments.Length: 1 } creation
        && creation.Arguments[0].Value.Unconverted() is IPropertyReferenceOperation { Type: { } context }
        && context.Has("JsonSerializable")
        && !context.Attributes("JsonSourceGenerationOptions").SelectMany(options => options.NamedArguments)
            .Any(option => option.Key is "IncludeFields" or "Converters");
}
