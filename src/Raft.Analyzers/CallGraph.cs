using System.Collections.Concurrent;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;
using Raft.Analyzers.Generators;

namespace Raft.Analyzers;

/// <summary>The code of a compilation, and which other code each operation runs. A lambda is a part of its member.</summary>
internal sealed class CallGraph(Compilation compilation)
{
    private readonly ConcurrentDictionary<ISymbol, ConcurrentQueue<IOperation>> _code = new(SymbolEqualityComparer.Default);
    private readonly ConcurrentDictionary<IOperation, ISymbol> _owners = new();
    private readonly ConcurrentDictionary<ISymbol, ConcurrentBag<ISymbol>> _heirs = new(SymbolEqualityComparer.Default);
    private readonly ConcurrentBag<INamedTypeSymbol> _types = [];

    public Compilation Compilation => compilation;

    public IEnumerable<INamedTypeSymbol> Types => _types.OrderBy(type => type.Name, StringComparer.Ordinal);

    public IEnumerable<IOperation> AllCode => _owners.Keys;

    /// <summary>Runs a check once the whole compilation is known. What it finds by several ways is reported once.</summary>
    public static void Examine(CompilationStartAnalysisContext start, Action<CallGraph, Reporter> check)
    {
        var graph = new CallGraph(start.Compilation);
        start.RegisterSymbolAction(type => graph.Add((INamedTypeSymbol)type.Symbol), SymbolKind.NamedType);
        start.RegisterOperationBlockAction(member =>
        {
            foreach (var block in member.OperationBlocks) graph.Add(member.OwningSymbol, block);
        });
        start.RegisterCompilationEndAction(end =>
        {
            var reported = new HashSet<(string, Location, string)>();
            check(graph, (rule, where, arguments) =>
            {
                if (reported.Add((rule.Id, where, string.Join(" ", arguments))))
                    end.ReportDiagnostic(Diagnostic.Create(rule, where, [.. arguments]));
            });
        });
    }

    /// <summary>The method, constructor, property or field that an operation names; null if it names none.</summary>
    public static ISymbol? UsedBy(IOperation operation) => operation switch
    {
        IInvocationOperation call => call.TargetMethod,
        IObjectCreationOperation creation => creation.Constructor,
        IMemberReferenceOperation reference => reference.Member,
        _ => null,
    };

    /// <summary>The method or local function that contains an operation, or the member that it initializes.</summary>
    public ISymbol OwnerOf(IOperation operation) => _owners[operation];

    public IEnumerable<IOperation> CodeOf(ISymbol? member) =>
        member is not null && _code.TryGetValue(KeyOf(member), out var code) ? code : [];

    /// <summary>Returns the methods and initializers that an operation may run.</summary>
    public IEnumerable<ISymbol> TargetsOf(IOperation operation) => operation switch
    {
        IInvocationOperation call => WithHeirs(call.TargetMethod, call.IsVirtual ? call.Instance?.Type : null),
        IMethodReferenceOperation group => WithHeirs(group.Method, group.IsVirtual ? group.Instance?.Type : null),
        IPropertyReferenceOperation use => AccessorsOf(use).SelectMany(accessor => WithHeirs(accessor, use.Instance?.Type)),
        IObjectCreationOperation { Constructor: { } constructor } created => ToCreate(constructor, created.Initializer),
        IBinaryOperation { OperatorMethod: { } method } => [method],
        IUnaryOperation { OperatorMethod: { } method } => [method],
        ICompoundAssignmentOperation { OperatorMethod: { } method } => [method],
        IConversionOperation { OperatorMethod: { } method } => [method],
        _ => [],
    };

    /// <summary>Returns a constructor, and the members whose initializers give the new object a value that it keeps.</summary>
    public IEnumerable<ISymbol> ToCreate(IMethodSymbol constructor, IObjectOrCollectionInitializerOperation? initializer = null)
    {
        var types = constructor.ContainingType.AndBases().Where(Symbols.IsInSource).ToArray();
        var replaced = CodeOf(constructor).Concat(initializer?.Initializers ?? []).OfType<ISimpleAssignmentOperation>()
            .Select(set => UsedBy(set.Target)?.OriginalDefinition).ToArray();
        var initialized = types.SelectMany(type => type.GetMembers()).Where(member =>
            member is IFieldSymbol or IPropertySymbol && !member.IsStatic && !replaced.Any(member.OriginalDefinition.Is));

        // A constructor that is not written has no code that would call that of its base.
        var inherited = types.Skip(1).SelectMany(type => type.InstanceConstructors)
            .Where(one => constructor.IsImplicitlyDeclared && one.Parameters.IsEmpty);
        return [constructor, .. inherited, .. initialized];
    }

    /// <summary>Returns some code, and all that it runs.</summary>
    /// <param name="code">The code.</param>
    /// <param name="follows">Whether the targets of an operation count; null for all.</param>
    /// <param name="further">Other code to which an operation leads; null for none.</param>
    /// <param name="runs">Whether an operation can run one of its targets; null for all.</param>
    public List<IOperation> Reach(
        IEnumerable<IOperation> code,
        Func<IOperation, bool>? follows = null,
        Func<IOperation, IEnumerable<IOperation>>? further = null,
        Func<IOperation, ISymbol, bool>? runs = null)
    {
        var (seen, members) = (new HashSet<IOperation>(), new HashSet<ISymbol>(SymbolEqualityComparer.Default));
        var reached = code.Where(seen.Add).ToList();
        for (var i = 0; i < reached.Count; i++)
        {
            var operation = reached[i];
            if (follows?.Invoke(operation) != false)
                reached.AddRange(TargetsOf(operation).Where(target => runs?.Invoke(operation, target) != false)
                    .Select(KeyOf).Where(members.Add).SelectMany(CodeOf).Where(seen.Add));
            if (further is not null) reached.AddRange(further(operation).Where(_owners.ContainsKey).Where(seen.Add));
        }

        return reached;
    }

    /// <summary>The one symbol for all uses of a generic or partial member.</summary>
    public static ISymbol KeyOf(ISymbol member) =>
        (member.OriginalDefinition as IMethodSymbol)?.PartialDefinitionPart ?? member.OriginalDefinition;

    private static IEnumerable<IMethodSymbol> AccessorsOf(IPropertyReferenceOperation use)
    {
        var isReplaced = use.Parent is ISimpleAssignmentOperation set && set.Target == use;
        if (!isReplaced && use.Property.GetMethod is { } getter) yield return getter;
        if (use.IsAssigned() && use.Property.SetMethod is { } setter) yield return setter;
    }

    /// <summary>Returns a member, and what overrides or implements it for an object of a type.</summary>
    public IEnumerable<ISymbol> WithHeirs(ISymbol member, ITypeSymbol? type) =>
        type is not null && _heirs.TryGetValue(KeyOf(member), out var heirs)
            ? heirs.Where(heir => type is not INamedTypeSymbol { TypeKind: TypeKind.Class } named
                    || heir.ContainingType.AndBases().Any(one => one.OriginalDefinition.Is(named.OriginalDefinition)))
                .SelectMany(heir => WithHeirs(heir, type)).Prepend(member)
            : [member];

    private void Add(ISymbol owner, IOperation block)
    {
        var (code, open) = (_code.GetOrAdd(KeyOf(owner), _ => new()), new Stack<IOperation>([block]));
        while (open.Count > 0)
        {
            var operation = open.Pop();
            if (operation != block && operation is ILocalFunctionOperation function)
            {
                Add(function.Symbol, function);
                continue;
            }

            if (_owners.TryAdd(operation, owner)) code.Enqueue(operation);
            foreach (var child in operation.ChildOperations.Reverse()) open.Push(child);
        }
    }

    /// <summary>Links members to those that they implement or override, except an actor's, whose call is a message.</summary>
    private void Add(INamedTypeSymbol type)
    {
        _types.Add(type);
        foreach (var member in type.AllInterfaces.Where(one => !one.IsActorInterface()).SelectMany(one => one.GetMembers()))
            Link(member, type.FindImplementationForInterfaceMember(member));
        foreach (var method in type.GetMembers().OfType<IMethodSymbol>()) Link(method.OverriddenMethod, method);
    }

    /// <summary>The members of .NET, such as <c>Dispose</c>, would connect all classes.</summary>
    private void Link(ISymbol? member, ISymbol? heir)
    {
        if (member is not null && heir is not null && !KeyOf(member).Is(KeyOf(heir))
            && member.ContainingNamespace.ToDisplayString().Split('.')[0] is not ("System" or "Microsoft"))
            _heirs.GetOrAdd(KeyOf(member), _ => []).Add(KeyOf(heir));
    }
}

/// <summary>Reports a diagnostic with the arguments of its message.</summary>
internal delegate void Reporter(DiagnosticDescriptor rule, Location where, params string[] arguments);
