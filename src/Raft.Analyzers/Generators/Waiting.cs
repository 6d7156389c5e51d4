using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Raft.Analyzers.Generators;

/// <summary>Proves from its source that the task of a method has ended when it returns. In doubt, a method may wait.</summary>
internal static class Waiting
{
    public static bool NeverWaits(IMethodSymbol? method, Compilation compilation, CancellationToken cancellationToken)
    {
        var declaration = (method?.PartialImplementationPart ?? method)?.DeclaringSyntaxReferences.FirstOrDefault();
        if (declaration?.GetSyntax(cancellationToken) is not MethodDeclarationSyntax syntax) return false;
        if (((SyntaxNode?)syntax.Body ?? syntax.ExpressionBody) is not { } body) return false;
        if (method!.IsAsync)
            return !body.DescendantTokens(IsOwn).Any(token => token.IsKind(SyntaxKind.AwaitKeyword));
        if (!compilation.ContainsSyntaxTree(body.SyntaxTree)) return false;
        var model = compilation.GetSemanticModel(body.SyntaxTree);
        return body is ArrowExpressionClauseSyntax arrow
            ? HasEnded(arrow.Expression, model)
            : body.DescendantNodes(IsOwn).OfType<ReturnStatementSyntax>().All(one => HasEnded(one.Expression, model));
    }

    private static bool IsOwn(SyntaxNode node) => node is not (AnonymousFunctionExpressionSyntax or LocalFunctionStatementSyntax);

    private static bool HasEnded(ExpressionSyntax? task, SemanticModel model) => task switch
    {
        null => false,
        ThrowExpressionSyntax => true,
        ParenthesizedExpressionSyntax inner => HasEnded(inner.Expression, model),
        ConditionalExpressionSyntax choice => HasEnded(choice.WhenTrue, model) && HasEnded(choice.WhenFalse, model),
        _ => model.GetSymbolInfo(task).Symbol is { IsStatic: true, Name: "FromResult" or "CompletedTask" } member
            && member.ContainingType.IsTask(),
    };
}
