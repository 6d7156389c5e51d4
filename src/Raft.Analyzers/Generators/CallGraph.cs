using System.Collections.Concurrent;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers.Generators;

/// <summary>Which members of a compilation use which. A lambda counts as a part of its member. Thread-safe.</summary>
internal sealed class CallGraph
{
    private readonly ConcurrentDictionary<ISymbol, ConcurrentBag<ISymbol>> _uses = new(SymbolEqualityComparer.Default);

    /// <summary>The method, constructor, property or field that an operation uses; null if it uses none.</summary>
    public static ISymbol? UsedBy(IOperation operation) => operation switch
    {
        // A function's result is known only from its type arguments.
        IInvocationOperation { TargetMethod: { MethodKind: MethodKind.DelegateInvoke } function } => function,
        IInvocationOperation call => call.TargetMethod.OriginalDefinition,
        IObjectCreationOperation creation => creation.Constructor?.OriginalDefinition,
        IMemberReferenceOperation reference => reference.Member.OriginalDefinition,
        _ => null,
    };

    /// <summary>The local function that contains an operation, or else its member.</summary>
    public static ISymbol OwnerOf(IOperation? operation, ISymbol member) => operation switch
    {
        null => (member as IMethodSymbol)?.AssociatedSymbol ?? member,
        ILocalFunctionOperation function => function.Symbol,
        _ => OwnerOf(operation.Parent, member),
    };

    public void Add(ISymbol user, ISymbol used) => _uses.GetOrAdd(user.OriginalDefinition, _ => []).Add(used);

    /// <summary>Links the members of a class to those that they implement, except an actor's, whose call is a message.</summary>
    public void AddImplementations(INamedTypeSymbol type)
    {
        foreach (var member in type.AllInterfaces.Where(one => !one.IsActorInterface()).SelectMany(one => one.GetMembers()))
        {
            if (type.FindImplementationForInterfaceMember(member) is { } own && IsOwn(member))
                Add(member, own.OriginalDefinition);
        }

        foreach (var method in type.GetMembers().OfType<IMethodSymbol>())
        {
            if (method.OverriddenMethod is { } overridden && IsOwn(overridden)) Add(overridden, method);
        }
    }

    /// <summary>Returns these members, and all that they use.</summary>
    public HashSet<ISymbol> ReachedFrom(IEnumerable<ISymbol> members)
    {
        var reached = new HashSet<ISymbol>(members, SymbolEqualityComparer.Default);
        var open = new Stack<ISymbol>(reached);
        while (open.Count > 0)
        {
            if (!_uses.TryGetValue(open.Pop(), out var used)) continue;
            foreach (var next in used.Where(reached.Add)) open.Push(next);
        }

        return reached;
    }

    /// <summary>The members of .NET, such as <c>Dispose</c>, would connect all classes.</summary>
    private static bool IsOwn(ISymbol member) =>
        member.ContainingNamespace.ToDisplayString().Split('.')[0] is not ("System" or "Microsoft");
}
