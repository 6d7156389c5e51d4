using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers.Generators;

/// <summary>Finds a command or a tick that calls a transaction on its own object, where the attribute has no effect.</summary>
/// <param name="graph">The compilation.</param>
/// <param name="actor">The class.</param>
/// <param name="lambda">The lambda of a timer that is examined; null for a method.</param>
internal sealed class TransactionCheck(CallGraph graph, INamedTypeSymbol actor, IOperation? lambda = null)
{
    /// <summary>The variables, parameters and members that get the actor's object, and the methods that return it.</summary>
    private readonly HashSet<ISymbol> _holders = new(SymbolEqualityComparer.Default);

    public static void Examine(CallGraph graph, INamedTypeSymbol actor, Reporter report)
    {
        if (!actor.AndBases().SelectMany(type => type.GetMembers()).Any(ActorSymbols.IsTransaction)) return;
        var ticks = actor.AndBases().SelectMany(type => type.GetMembers()).SelectMany(graph.CodeOf)
            .OfType<IDelegateCreationOperation>().Where(IsTick).Select(tick => tick.Target).ToArray();
        var methods = actor.Handlers().Concat(ticks.OfType<IMethodReferenceOperation>().Select(tick => tick.Method));
        foreach (var method in methods.Where(method => !method.IsTransaction()))
            Report(new TransactionCheck(graph, actor).In([.. graph.CodeOf(method)]), $"mark {method.FullName()}");
        foreach (var tick in ticks.OfType<IAnonymousFunctionOperation>().Where(tick => !tick.Symbol.Has("Transaction")))
            Report(new TransactionCheck(graph, actor, tick).In([.. tick.Descendants()]), "mark the timer's lambda");

        void Report(IEnumerable<IOperation> calls, string mark)
        {
            foreach (var call in calls)
                report(
                    InterfaceRules.Bypassed,
                    call.Where(),
                    $"{CallGraph.UsedBy(call)!.Name} does not run as a transaction here, so a failure undoes none of its "
                    + $"calls; {mark} with [Transaction] too");
        }
    }

    private static bool IsTick(IOperation value) =>
        value.Parent is IArgumentOperation { Parameter: { Name: "tick" } tick } && Setters.IsOfContext(tick.ContainingSymbol);

    private IEnumerable<IOperation> In(IOperation[] body)
    {
        // A constructor may give the object to a service.
        var creation = actor.InstanceConstructors.SelectMany(one => graph.ToCreate(one)).SelectMany(graph.CodeOf);
        var created = graph.Reach(creation);
        while (true)
        {
            var code = graph.Reach(body, Runs, further: Further);
            var holders = code.Concat(created).Where(one => IsSelf(one) && !one.IsStored(lambda)).SelectMany(HoldersOf).ToArray();
            if (holders.All(_holders.Contains))
                return code.Where(
                    use => Begins(use) && !use.IsStored(lambda) && !use.Ancestors().OfType<INameOfOperation>().Any()
                        && !BecomesTick(use));
            _holders.UnionWith(holders);
        }
    }

    /// <summary>Whether a method goes to a helper that only gives it to a timer.</summary>
    private bool BecomesTick(IOperation use) => use.Parent?.Parent is IArgumentOperation { Parameter: { } parameter }
        && use is IMethodReferenceOperation
        && graph.CodeOf(parameter.ContainingSymbol).Where(one => parameter.Is(ValueFlow.Named(one))).ToArray() is var uses
        && uses.Length > 0 && uses.All(IsTick);

    /// <summary>The call of another actor is a message.</summary>
    private bool Runs(IOperation use) => !use.IsStored(lambda) && !Begins(use)
        && (CallGraph.UsedBy(use)?.ContainingType?.IsActorInterface() != true || IsSelf(use.Receiver()));

    /// <summary>A field may have a table of lambdas.</summary>
    private IEnumerable<IOperation> Further(IOperation use) =>
        Runs(use) ? graph.CodeOf((ISymbol?)OwnTarget(use) ?? (use as IFieldReferenceOperation)?.Field) : [];

    private bool Begins(IOperation use) => OwnTarget(use)?.IsTransaction() == true;

    /// <summary>The actor's method that an operation calls on the actor's object; null for none.</summary>
    private IMethodSymbol? OwnTarget(IOperation use) => CallGraph.UsedBy(use) is IMethodSymbol method && IsSelf(use.Receiver())
        ? actor.ImplementationOf(method) ?? (use is IInvocationOperation { IsVirtual: false } ? method : OverrideOf(method))
        : null;

    private IMethodSymbol OverrideOf(IMethodSymbol method) =>
        actor.AndBases().SelectMany(type => type.GetMembers(method.Name)).OfType<IMethodSymbol>()
            .FirstOrDefault(one => one.Overrides(method)) ?? method;

    private bool IsSelf(IOperation? value) => value switch
    {
        null => false,
        IConversionOperation conversion => IsSelf(conversion.Operand),
        IConditionalAccessInstanceOperation => IsSelf(value.Ancestors().OfType<IConditionalAccessOperation>()
            .First(access => !access.Operation.DescendantsAndSelf().Contains(value)).Operation),
        IConditionalOperation choice => IsSelf(choice.WhenTrue) || IsSelf(choice.WhenFalse),
        IInstanceReferenceOperation { ReferenceKind: InstanceReferenceKind.ContainingTypeInstance, Type: { } type } =>
            actor.AndBases().Concat(actor.AllInterfaces.Where(ActorSymbols.IsActorInterface))
                .Any(one => one.OriginalDefinition.Is(type.OriginalDefinition)),

        // Other actors are known only by their interfaces.
        _ when actor.Is(value.Type) => true,
        _ => (ValueFlow.Named(value) ?? CallGraph.UsedBy(value)) is { } holder && _holders.Contains(CallGraph.KeyOf(holder)),
    };

    private IEnumerable<ISymbol> HoldersOf(IOperation self) => self.User() is { } user
        ? ValueFlow.HoldersOf(graph, self, user)
            .Select(holder => CallGraph.KeyOf((holder as IMethodSymbol)?.AssociatedSymbol ?? holder))
        : [];
}
