using System.Collections.Concurrent;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers;

/// <summary>What the code of a compilation does with its types. A declaration alone rarely shows that data is lost.</summary>
internal sealed class ProgramFacts
{
    public static readonly OperationKind[] Kinds =
    [
        OperationKind.FieldReference,
        OperationKind.PropertyReference,
        OperationKind.Conversion,
        OperationKind.Argument,
    ];

    private static readonly string[] Changes =
    [
        "Add", "TryAdd", "GetOrAdd", "Insert", "Remove", "TryRemove", "Clear", "Push", "Pop", "Enqueue", "Dequeue", "TryDequeue",
        "UnionWith",
    ];

    private readonly ConcurrentDictionary<ISymbol, bool> _changed = new(SymbolEqualityComparer.Default);
    private readonly ConcurrentDictionary<ISymbol, bool> _initializedWithComparer = new(SymbolEqualityComparer.Default);
    private readonly ConcurrentDictionary<ISymbol, ConcurrentDictionary<INamedTypeSymbol, bool>> _derived =
        new(SymbolEqualityComparer.Default);

    private readonly ConcurrentBag<(ISymbol Property, Location Where)> _comparers = [];

    /// <summary>Whether the program sets a codec, or options of JSON, that may keep what the default one loses.</summary>
    public bool HasOwnCodec { get; private set; }

    /// <summary>Whether code other than a constructor changes the collection in a field or property.</summary>
    public bool IsChanged(ISymbol member) => _changed.ContainsKey(member.OriginalDefinition);

    /// <summary>The classes that are used as this base class.</summary>
    public IEnumerable<INamedTypeSymbol> UsedAs(INamedTypeSymbol type) =>
        _derived.TryGetValue(type, out var derived) ? derived.Keys.OrderBy(one => one.Name, StringComparer.Ordinal) : [];

    /// <summary>Where a property gets a comparer of the program, unless its initializer restores that.</summary>
    public IEnumerable<Location> ComparersOf(IPropertySymbol property) =>
        _initializedWithComparer.ContainsKey(property.OriginalDefinition)
            ? []
            : _comparers.Where(one => one.Property.Is(property.OriginalDefinition)).Select(one => one.Where);

    public void Add(IOperation operation, ISymbol within)
    {
        switch (operation)
        {
            case IMemberReferenceOperation { Member: { Name: "Codec", ContainingType.Name: "ReplicatedActorsOptions" } } codec:
                if (codec.Parent is IAssignmentOperation set && !IsPlainContext(Unconverted(set.Value))) HasOwnCodec = true;
                break;
            case IMemberReferenceOperation reference when IsChange(reference):
                if (within is not IMethodSymbol { MethodKind: MethodKind.Constructor })
                    _changed[reference.Member.OriginalDefinition] = true;
                break;
            case IConversionOperation { Type: INamedTypeSymbol to, Operand.Type: INamedTypeSymbol from }
                when to.IsInSource() && from is { IsAbstract: false } && from.BaseType.AndBases().Any(one => one.Is(to)):
                _derived.GetOrAdd(to, _ => new(SymbolEqualityComparer.Default))[from] = true;
                break;
            case IArgumentOperation { Parameter.Type.Name: "IComparer" or "IEqualityComparer", Parent: { } creation } argument
                when IsOwnComparer(Unconverted(argument.Value)):
                AddComparer(creation, argument.Syntax.GetLocation());
                break;
        }
    }

    private void AddComparer(IOperation creation, Location where)
    {
        var keepsIt = creation.Type?.GetMembers().Any(member => member.Name is "Comparer" or "KeyComparer") ?? false;
        if (!keepsIt) return;
        var user = creation.Parent;
        while (user is IConversionOperation) user = user.Parent;
        switch (user)
        {
            case IPropertyInitializerOperation initializer:
                foreach (var property in initializer.InitializedProperties) _initializedWithComparer[property] = true;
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

    public static bool IsChange(IMemberReferenceOperation reference) => reference.Parent switch
    {
        IInvocationOperation call => Changes.Any(change => call.TargetMethod.Name.StartsWith(change, StringComparison.Ordinal))
            && call.TargetMethod.ContainingNamespace.Name != "Immutable",
        IPropertyReferenceOperation { Property.IsIndexer: true } or IArrayElementReferenceOperation =>
            reference.Parent.Parent is IIncrementOrDecrementOperation
            || (reference.Parent.Parent is IAssignmentOperation assignment && assignment.Target == reference.Parent),
        _ => false,
    };

    /// <summary>Whether it is a JsonRaftCodec with a generated context that keeps no more than the default one.</summary>
    private static bool IsPlainContext(IOperation codec) =>
        codec is IObjectCreationOperation { Type.Name: "JsonRaftCodec", Arguments.Length: 1 } creation
        && Unconverted(creation.Arguments[0].Value) is IPropertyReferenceOperation { Type: { } context }
        && context.Has("JsonSerializable")
        && !context.Attributes("JsonSourceGenerationOptions").SelectMany(options => options.NamedArguments)
            .Any(option => option.Key is "IncludeFields" or "Converters");

    private static IOperation Unconverted(IOperation value) =>
        value is IConversionOperation conversion ? Unconverted(conversion.Operand) : value;
}
