using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers.Generators;

/// <summary>
/// Finds a value that a handler would not repeat on a new leader. The receiver keeps the first run's command, so the caller and
/// the receiver would know different values.
/// </summary>
internal static class RerunCheck
{
    /// <param name="graph">The compilation.</param>
    /// <param name="handler">A handler that is no transaction: the first run of one leaves nothing.</param>
    /// <param name="report">Gets the mistakes.</param>
    public static void Examine(CallGraph graph, IMethodSymbol handler, Reporter report)
    {
        var code = graph.Reach(graph.CodeOf(handler), call => !call.IsStored() && !Telemetry.Is(call));
        foreach (var joining in code.Where(IsJoin).Select(graph.OwnerOf))
        {
            var own = graph.CodeOf(joining).ToArray();
            var branches = own.OfType<IAnonymousFunctionOperation>().Where(lambda => lambda.Symbol.IsAsync)
                .SelectMany(lambda => lambda.Descendants())
                .Concat(own.SelectMany(graph.TargetsOf).Where(IsLocalBranch).SelectMany(graph.CodeOf));
            foreach (var drawn in graph.Reach(branches, Operations.IsOnThis).Where(Draws))
                report(
                    InterfaceRules.Unrepeatable,
                    drawn.Where(),
                    $"Another parallel branch may get this value if {handler.FullName()} runs again; draw it before they begin");
        }

        if (!code.Any(IsAwaitedCommand)) return;
        var flow = new ValueFlow(graph, code);
        foreach (var operation in code)
        {
            if (RandomSourceOf(operation) is var (source, instead) && flow.From(operation).Any(step => Decides(step.User)))
                report(
                    InterfaceRules.Unrepeatable,
                    operation.Where(),
                    $"{source} differs if {handler.FullName()} runs again on a new leader, but the actors that it awaits keep "
                    + $"what they got first; use {instead}, or, since that is not secret, pass a secret as an argument");
        }
    }

    private static bool IsJoin(IOperation operation) =>
        operation is IInvocationOperation { TargetMethod.Name: "WhenAll" or "WhenAny" or "WhenEach" };

    private static bool IsLocalBranch(ISymbol method) =>
        method is IMethodSymbol { MethodKind: MethodKind.LocalFunction, IsAsync: true };

    private static bool IsAwaitedCommand(IOperation operation) =>
        operation is IInvocationOperation call && ActorSymbols.AwaitsCommand(call);

    /// <summary>Whether the user of a value is an awaited command, or chooses whether one is sent.</summary>
    private static bool Decides(IOperation user) => IsAwaitedCommand(user)
        || (user is IConditionalOperation or ISwitchOperation or ILoopOperation && user.Descendants().Any(IsAwaitedCommand));

    private static bool Draws(IOperation operation) => CallGraph.UsedBy(operation) is { Name: "NewGuid" or "Random" } member
        && member.ContainingType.IsNamed("Raft.ReplicatedActors", "ActorContext");

    private static (string Source, string Instead)? RandomSourceOf(IOperation operation) => operation switch
    {
        IInvocationOperation { TargetMethod: { Name: "NewGuid" or "CreateVersion7" } method }
            when method.ContainingType.IsNamed("System", "Guid") => ($"Guid.{method.Name}", "Context.NewGuid()"),
        IPropertyReferenceOperation { Property: { Name: "Shared" } shared }
            when shared.ContainingType.IsNamed("System", "Random") => ("Random.Shared", "Context.Random"),
        IObjectCreationOperation { Arguments.Length: 0 } created
            when created.Type.IsNamed("System", "Random") => ("new Random()", "Context.Random"),
        _ => null,
    };
}
