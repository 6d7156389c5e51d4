using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers;

/// <summary>Follows a value through expressions, variables, members, arguments and results.</summary>
/// <param name="graph">The compilation.</param>
/// <param name="code">The code in which uses count.</param>
/// <param name="entry">A method whose result leaves the code, even if the code calls it too; null for none.</param>
internal sealed class ValueFlow(CallGraph graph, IEnumerable<IOperation> code, ISymbol? entry = null)
{
    private readonly ILookup<ISymbol, IOperation> _uses = code
        .SelectMany(use => graph.TargetsOf(use).Append(ReadBy(use)).OfType<ISymbol>().Select(used => (Used: used, Use: use)))
        .ToLookup(one => CallGraph.KeyOf(one.Used), one => one.Use, SymbolEqualityComparer.Default);

    private readonly ILookup<ISymbol?, IOperation> _assignments = code.ToLookup(AssignedBy, SymbolEqualityComparer.Default);

    /// <summary>Whether the code calls a method, other than the entry.</summary>
    public bool IsCalled(ISymbol method) => _uses.Contains(CallGraph.KeyOf(method)) && !CallGraph.KeyOf(method).Is(entry);

    /// <summary>Returns where the code reads a variable or a member, or calls a method.</summary>
    public IEnumerable<IOperation> UsesOf(ISymbol symbol) => _uses[CallGraph.KeyOf(symbol)];

    /// <summary>Returns the expressions whose value a variable or a parameter may have; null if some are unknown.</summary>
    public List<IOperation>? OriginsOf(IOperation variable)
    {
        if (variable is not (ILocalReferenceOperation or IParameterReferenceOperation)) return null;
        var (origins, open) = (new List<IOperation>(), new Stack<ISymbol>([Named(variable)!]));
        var seen = new HashSet<ISymbol>(open, SymbolEqualityComparer.Default);
        while (open.Count > 0)
        {
            foreach (var value in ValuesOf(open.Pop()).DefaultIfEmpty().Select(one => one?.Unconverted()))
            {
                if (value is null) return null;
                if (value is not (ILocalReferenceOperation or IParameterReferenceOperation)) origins.Add(value);
                else if (seen.Add(Named(value)!)) open.Push(Named(value)!);
            }
        }

        return origins;
    }

    /// <summary>Returns each step of a value: what is computed from it, and what takes that. Telemetry ends the way.</summary>
    public IEnumerable<(IOperation Value, IOperation User)> From(IOperation source) => From(source, ends: _ => false);

    /// <summary>The same, for a way that also ends at some values.</summary>
    public IEnumerable<(IOperation Value, IOperation User)> From(IOperation source, Func<IOperation, bool> ends)
    {
        // Within a method that got the value as an argument, results go to that one call, which counts in any case.
        var (seen, open) = (new HashSet<(IOperation, bool)>(), new Stack<(IOperation Value, bool IsPassed)>([(source, false)]));
        while (open.Count > 0)
        {
            var (value, isPassed) = open.Pop();
            var user = value.User();
            if (!seen.Add((value, isPassed)) || user is null || Telemetry.Is(user) || ends(value)) continue;
            yield return (value, user);
            if (IsExpression(user)) open.Push((user, isPassed));
            foreach (var holder in HoldersOf(graph, value, user, isPassed))
            {
                var isLocal = holder is ILocalSymbol or IParameterSymbol;
                foreach (var use in _uses[CallGraph.KeyOf(holder)])
                    open.Push((use, isLocal && (isPassed || value.Parent is IArgumentOperation)));
            }

            if (user is IReturnOperation && LambdaOf(user) is { } lambda) open.Push((lambda, isPassed));
        }
    }

    public static IOperation? LambdaOf(IOperation operation) =>
        operation.Ancestors().FirstOrDefault(one => one is IAnonymousFunctionOperation or ILocalFunctionOperation)
            as IAnonymousFunctionOperation;

    /// <summary>Returns the variable or member to which an operation gives a value; null for none, or for an element.</summary>
    public static ISymbol? AssignedBy(IOperation user) => user switch
    {
        IAssignmentOperation set => Named(set.Target),
        IIncrementOrDecrementOperation step => Named(step.Target),
        IVariableInitializerOperation { Parent: IVariableDeclaratorOperation variable } => variable.Symbol,
        IFieldInitializerOperation initializer => initializer.InitializedFields[0],
        IPropertyInitializerOperation initializer => initializer.InitializedProperties[0],
        IInvocationOperation { TargetMethod.ContainingType.Name: "Interlocked" or "Volatile", Arguments.Length: > 0 } call =>
            Named(call.Arguments[0].Value),
        _ => null,
    };

    public static bool IsExpression(IOperation operation) => operation.Type is not null
        || operation is IInterpolatedStringContentOperation or IArrayInitializerOperation or ISwitchExpressionArmOperation
            or ISpreadOperation or IPatternOperation or IPropertySubpatternOperation;

    public static ISymbol? Named(IOperation operation) => operation switch
    {
        ILocalReferenceOperation local => local.Local,
        IParameterReferenceOperation parameter => parameter.Parameter,
        IFieldReferenceOperation field => field.Field,
        IPropertyReferenceOperation { Property.IsIndexer: false } property => property.Property,
        _ => null,
    };

    private static ISymbol? ReadBy(IOperation use) =>
        use.Parent is ISimpleAssignmentOperation set && set.Target == use ? null : Named(use);

    /// <summary>Returns what is assigned or passed to a variable, with null for each unknown value.</summary>
    public IEnumerable<IOperation?> ValuesOf(ISymbol variable)
    {
        var assigned = _assignments[variable].Select(set =>
            (set as ISimpleAssignmentOperation)?.Value ?? (set as IVariableInitializerOperation)?.Value);
        var hidden = UsesOf(variable).Where(use => use.Parent is ITupleOperation or IDeclarationExpressionOperation
            or IArgumentOperation { Parameter.RefKind: RefKind.Ref or RefKind.Out }).Select(_ => (IOperation?)null);
        var passed = variable is not IParameterSymbol parameter ? [] : UsesOf(parameter.ContainingSymbol).Select(call =>
            call.ChildOperations.OfType<IArgumentOperation>().FirstOrDefault(one => one.Parameter?.Ordinal == parameter.Ordinal)
                ?.Value).DefaultIfEmpty();
        return assigned.Concat(hidden).Concat(passed);
    }

    /// <summary>Returns the variables, members and parameters that get a value, or the method that returns it.</summary>
    public static IEnumerable<ISymbol> HoldersOf(CallGraph graph, IOperation value, IOperation user, bool isPassed = false) =>
        AssignedBy(user) is { } assigned ? [assigned]
        : user is IReturnOperation && !isPassed && LambdaOf(user) is null ? [graph.OwnerOf(user)]
        : value.Parent is IArgumentOperation { Parameter.Ordinal: var place }
            ? graph.TargetsOf(user).OfType<IMethodSymbol>()
                .Where(target => target.IsInSource() && place < target.Parameters.Length).Select(one => one.Parameters[place])
            : [];
}
