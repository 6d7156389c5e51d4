using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers.Generators;

/// <summary>
/// Finds a value that a second run of a handler would not repeat, and that reaches or decides an awaited command. That run would
/// be parked.
/// </summary>
internal static class RerunCheck
{
    private const string Actors = "Raft.ReplicatedActors";

    /// <param name="graph">The compilation.</param>
    /// <param name="handler">A handler that is no transaction: the first run of one leaves nothing.</param>
    /// <param name="report">Gets the mistakes.</param>
    public static void Examine(CallGraph graph, IMethodSymbol handler, Reporter report)
    {
        var code = graph.Reach(graph.CodeOf(handler), call => !call.IsStored() && !Telemetry.Is(call) && !IsInOnce(call))
            .FindAll(operation => !IsInOnce(operation));
        var flow = code.Any(IsAwaitedCommand) ? new ValueFlow(graph, code) : null;
        foreach (var (method, own) in code.Where(IsJoin).Select(graph.OwnerOf).SelectMany(one => BranchesIn(graph, one)))
        {
            var branch = graph.Reach(own, Operations.IsOnThis).Intersect(code).ToArray();
            foreach (var drawn in branch.Where(Draws))
                report(
                    InterfaceRules.Unrepeatable,
                    drawn.Where(),
                    $"Another parallel branch may get this value if {handler.FullName()} runs again; draw it before they begin, "
                    + "or in a Context.Once with a name of its own");
            foreach (var command in flow is null ? [] : EqualCommands(flow, method, branch))
                report(
                    InterfaceRules.Unrepeatable,
                    command.Where(),
                    $"Parallel branches send this command alike, so another one may get its answer if {handler.FullName()} runs "
                    + "again; await it before they begin, or give it an argument of its branch");
        }

        if (flow is null) return;
        foreach (var operation in code)
        {
            if (Members.Find(operation) is var (rule, source) && RemedyFor(rule, source) is { } remedy
                && operation.Type?.Name != "TimeProvider"
                && WithFilled(flow, operation).SelectMany(flow.From).Any(step => Decides(graph, step.User)))
                report(
                    InterfaceRules.Unrepeatable,
                    operation.Where(),
                    $"{source} differs if {handler.FullName()} runs again, but each run must await the same commands; {remedy}");
        }
    }

    private static IEnumerable<(IMethodSymbol Method, IEnumerable<IOperation> Code)> BranchesIn(CallGraph graph, ISymbol joining)
    {
        var own = graph.CodeOf(joining).ToArray();
        return own.OfType<IAnonymousFunctionOperation>().Where(lambda => lambda.Symbol.IsAsync)
            .Select(lambda => (lambda.Symbol, lambda.Descendants()))
            .Concat(own.SelectMany(graph.TargetsOf).Where(IsLocalBranch).Select(one => ((IMethodSymbol)one, graph.CodeOf(one))));
    }

    /// <summary>Equal commands get their answers in the order of their sending, which a wait outside decides.</summary>
    private static IEnumerable<IOperation> EqualCommands(ValueFlow flow, IMethodSymbol method, IOperation[] branch)
    {
        if (method.Parameters.IsEmpty || !branch.OfType<IAwaitOperation>().Any(WaitsOutside)) return [];
        var different = method.Parameters.Where(one => !one.IsToken()).SelectMany(flow.UsesOf).SelectMany(flow.From);
        return branch.Where(call => IsAwaitedCommand(call) && call.Parent is IAwaitOperation
        {
            Type.SpecialType: not SpecialType.System_Void, Parent: not IExpressionStatementOperation,
        })
            .Except(different.Select(step => step.User));
    }

    private static bool WaitsOutside(IAwaitOperation wait) => wait.Operation is not IInvocationOperation call
        || !(call.IsOnThis() || call.TargetMethod.ContainingType.IsActorInterface()
            || call.TargetMethod.ContainingNamespace.ToDisplayString() is Actors or ActorSymbols.Workflows);

    /// <summary>Returns a value, and the uses of the variables that a call such as <c>Shuffle</c> changes by it.</summary>
    private static IEnumerable<IOperation> WithFilled(ValueFlow flow, IOperation source) =>
        (source as IInvocationOperation ?? source.Parent as IInvocationOperation) is { TargetMethod.ReturnsVoid: true } call
            ? call.Arguments.Where(one => one.Parameter?.Type is IArrayTypeSymbol or { Name: "Span" })
                .SelectMany(one => one.Descendants()).OfType<ILocalReferenceOperation>()
                .SelectMany(variable => flow.UsesOf(variable.Local)).Append(source)
            : [source];

    private static bool IsJoin(IOperation operation) =>
        operation is IInvocationOperation { TargetMethod.Name: "WhenAll" or "WhenAny" or "WhenEach" };

    private static bool IsLocalBranch(ISymbol method) =>
        method is IMethodSymbol { MethodKind: MethodKind.LocalFunction, IsAsync: true };

    private static bool IsAwaitedCommand(IOperation operation) => operation is IInvocationOperation call
        && (ActorSymbols.AwaitsCommand(call) || (call.TargetMethod.ContainingType.IsNamed(Actors, "ActorHandle")
            && call.TargetMethod.Parameters.Any(parameter => parameter.Type.IsNamed(Actors, "ICommand"))));

    /// <summary>A function that is stored elsewhere may be called without it, too.</summary>
    private static bool IsInOnce(IOperation operation) => operation.Ancestors().Any(one =>
        one is IDelegateCreationOperation { Parent.Parent: IInvocationOperation { TargetMethod: { Name: "Once" } once } }
        && once.ContainingType.IsNamed(Actors, "ActorContext"));

    /// <summary>Whether the user of a value is an awaited command, or chooses whether one is sent.</summary>
    private static bool Decides(CallGraph graph, IOperation user) => IsAwaitedCommand(user)
        || (user is IConditionalOperation or ISwitchOperation or ILoopOperation
            && (user.Descendants().Any(IsAwaitedCommand)
                || (user.Descendants().Any(Leaves) && graph.CodeOf(graph.OwnerOf(user))
                    .Any(later => later.Syntax.SpanStart > user.Syntax.Span.End && IsAwaitedCommand(later)))));

    private static bool Leaves(IOperation operation) => operation is IReturnOperation or IThrowOperation or IBranchOperation
        && !operation.IsImplicit && !operation.Syntax.Parent.IsKind(SyntaxKind.SwitchSection);

    private static bool Draws(IOperation operation) => CallGraph.UsedBy(operation) is { Name: "NewGuid" or "Random" } member
        && member.ContainingType.IsNamed(Actors, "ActorContext");

    private static string? RemedyFor(DiagnosticDescriptor rule, string source) =>
        rule.Equals(Rules.Clock) ? "use Context.UtcNow, or read it in Context.Once"
        : rule.Equals(Rules.Hashes) ? "use a hash that is the same in every process, such as XxHash3"
        : !rule.Equals(Rules.Randomness) ? null
        : source.StartsWith("Guid.", StringComparison.Ordinal) ? "use Context.NewGuid(), or for a secret, Context.Once"
        : source is "Random.Shared" or "new Random()" ? "use Context.Random, or for a secret, Context.Once"
        : "get it in Context.Once";
}
