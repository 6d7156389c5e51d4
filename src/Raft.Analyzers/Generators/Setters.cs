using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.FlowAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers.Generators;

/// <summary>
/// Proves from its source that a handler can't return to a new actor's caller without assigning a member of the state. At run
/// time, assigning the initial value leaves no trace. In doubt, a handler is no setter.
/// </summary>
internal static class Setters
{
    /// <summary>Methods may call each other.</summary>
    private const int MaxDepth = 4;

    public static bool IsSetter(IMethodSymbol? handler, Compilation compilation) =>
        AlwaysAssigns(handler, compilation, isOfState: false, depth: 0);

    public static bool IsOfContext(ISymbol member) =>
        member.ContainingType is { Name: "ActorContext" or "IActorContext", ContainingAssembly.Name: "Raft.ReplicatedActors" };

    private static bool AlwaysAssigns(IMethodSymbol? method, Compilation compilation, bool isOfState, int depth)
    {
        var syntax = (method?.PartialImplementationPart ?? method)?.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax();
        if (depth > MaxDepth || syntax is null || !compilation.ContainsSyntaxTree(syntax.SyntaxTree)
            || compilation.GetSemanticModel(syntax.SyntaxTree).GetOperation(syntax) is not IMethodBodyOperation body)
            return false;
        var sets = new HashSet<SyntaxNode>(body.Descendants().Where(Assigns).Select(set => set.Syntax));
        return sets.Count > 0 && !CanAvoid(ControlFlowGraph.Create(body), sets);

        bool Assigns(IOperation step) => step switch
        {
            ICoalesceAssignmentOperation => false,
            IAssignmentOperation set => set.Target is ITupleOperation all ? all.Elements.Any(IsMember) : IsMember(set.Target),
            IInvocationOperation { Instance: { } receiver } call when !call.IsVirtual || receiver.Type?.IsSealed == true =>
                (IsState(receiver) || IsMember(receiver) || (!isOfState && call.IsOnThis()))
                && AlwaysAssigns(call.TargetMethod, compilation, isOfState || !call.IsOnThis(), depth + 1),
            _ => false,
        };

        bool IsMember(IOperation value) => value is IMemberReferenceOperation { Instance: { } owner } part
            && !part.Member.IsGivenUp() && (IsState(owner) || IsMember(owner));

        bool IsState(IOperation value) => isOfState
            ? value is IInstanceReferenceOperation { ReferenceKind: InstanceReferenceKind.ContainingTypeInstance }
            : value is IPropertyReferenceOperation state && state.Property.IsOfActor("State");
    }

    /// <summary>The graph has no edges for exceptions, so each <c>catch</c> counts as a beginning.</summary>
    private static bool CanAvoid(ControlFlowGraph graph, HashSet<SyntaxNode> sets)
    {
        var open = new Stack<BasicBlock>(graph.Blocks.Where(block => block.Kind == BasicBlockKind.Entry || BeginsCatch(block)));
        var seen = new HashSet<BasicBlock>(open);
        while (open.Count > 0)
        {
            var block = open.Pop();
            if (block.Kind == BasicBlockKind.Exit) return true;
            var steps = block.Operations.Append(block.BranchValue).SelectMany(step => step.DescendantsAndSelf());
            if (steps.Any(step => step is IAssignmentOperation or IInvocationOperation && sets.Contains(step.Syntax))) continue;
            foreach (var next in WaysOfNewActor(block).Select(way => way?.Destination).OfType<BasicBlock>().Where(seen.Add))
                open.Push(next);
        }

        return false;
    }

    private static bool BeginsCatch(BasicBlock block)
    {
        for (var region = block.EnclosingRegion; region?.FirstBlockOrdinal == block.Ordinal; region = region.EnclosingRegion)
        {
            if (region.Kind == ControlFlowRegionKind.Catch) return true;
        }

        return false;
    }

    private static ControlFlowBranch?[] WaysOfNewActor(BasicBlock block) =>
        block.BranchValue is IPropertyReferenceOperation { Property: { Name: "Exists" } exists } && IsOfContext(exists)
            ? [block.ConditionKind == ControlFlowConditionKind.WhenTrue ? block.FallThroughSuccessor : block.ConditionalSuccessor]
            : [block.ConditionalSuccessor, block.FallThroughSuccessor];
}
