using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Raft.Analyzers;

/// <summary>Withdraws the advice to make a handler of an actor static, because the start would refuse it.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class HandlerSuppressor : DiagnosticSuppressor
{
    private static readonly SuppressionDescriptor Static = new("RAFTS001", "CA1822", "A handler of an actor can't be static.");

    /// <inheritdoc/>
    public override ImmutableArray<SuppressionDescriptor> SupportedSuppressions { get; } = [Static];

    /// <inheritdoc/>
    public override void ReportSuppressions(SuppressionAnalysisContext context)
    {
        if (context.Compilation.GetTypeByMetadataName(ReplicatedActorAnalyzer.Actor) is not { } actor) return;
        foreach (var advice in context.ReportedDiagnostics)
        {
            if (advice.Location.SourceTree is not { } tree) continue;
            var declaration = tree.GetRoot(context.CancellationToken).FindNode(advice.Location.SourceSpan);
            if (context.GetSemanticModel(tree).GetDeclaredSymbol(declaration, context.CancellationToken)
                    is IMethodSymbol { Name: "Handle", DeclaredAccessibility: Accessibility.Public } handler
                && handler.ContainingType.AndBases().Any(type => type.OriginalDefinition.Is(actor)))
                context.ReportSuppression(Suppression.Create(Static, advice));
        }
    }
}
