using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Raft.Analyzers.Generators;

namespace Raft.Analyzers;

/// <summary>
/// Withdraws the advice to make a handler of an actor static, because the start would refuse it; and the warning that a member of
/// an actor hides one which its base class lacked in earlier releases. In a workflow, it withdraws the advice to use
/// <c>ConfigureAwait</c>, since that would leave the method's thread.
/// </summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class HandlerSuppressor : DiagnosticSuppressor
{
    private static readonly SuppressionDescriptor Static = new("RAFTS001", "CA1822", "A handler of an actor can't be static.");

    private static readonly SuppressionDescriptor Hides =
        new("RAFTS002", "CS0108", "The member is older than the inherited one.");

    private static readonly SuppressionDescriptor Awaits = new("RAFTS003", "CA2007", "A workflow must keep its context.");

    /// <inheritdoc/>
    public override ImmutableArray<SuppressionDescriptor> SupportedSuppressions { get; } = [Static, Hides, Awaits];

    /// <inheritdoc/>
    public override void ReportSuppressions(SuppressionAnalysisContext context)
    {
        foreach (var advice in context.ReportedDiagnostics)
        {
            if (advice.Location.SourceTree is not { } tree) continue;
            if (advice.Id == Awaits.SuppressedDiagnosticId)
            {
                var within = context.GetSemanticModel(tree)
                    .GetEnclosingSymbol(advice.Location.SourceSpan.Start, context.CancellationToken)?.ContainingType;
                if (within.AndOuter().Any(ActorSymbols.IsWorkflowClass))
                    context.ReportSuppression(Suppression.Create(Awaits, advice));
                continue;
            }

            var declaration = tree.GetRoot(context.CancellationToken).FindNode(advice.Location.SourceSpan);
            var member = context.GetSemanticModel(tree).GetDeclaredSymbol(declaration, context.CancellationToken);
            if (member?.ContainingType?.IsActorClass() != true) continue;
            if (advice.Id == Static.SuppressedDiagnosticId
                && member is { Name: "Handle", DeclaredAccessibility: Accessibility.Public })
                context.ReportSuppression(Suppression.Create(Static, advice));
            else if (advice.Id == Hides.SuppressedDiagnosticId && member.Name == "Context")
                context.ReportSuppression(Suppression.Create(Hides, advice));
        }
    }
}
