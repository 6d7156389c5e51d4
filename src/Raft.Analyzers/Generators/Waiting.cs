using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Raft.Analyzers.Generators;

/// <summary>Proves from its source what a method waits for. In doubt, it may wait for anything.</summary>
internal static class Waiting
{
    /// <summary>Whether its task has ended when it returns.</summary>
    public static bool NeverWaits(IMethodSymbol? method, Compilation compilation, CancellationToken cancellationToken) =>
        WaitsOnlyFor((_, _) => false, method, compilation, cancellationToken);

    /// <summary>Whether it awaits nothing but single calls of actors.</summary>
    public static bool WaitsOnlyForActors(IMethodSymbol? method, Compilation compilation, CancellationToken cancellationToken) =>
        WaitsOnlyFor(IsActorCall, method, compilation, cancellationToken);

    /// <summary>Returns the names of the actors' interfaces whose methods it calls.</summary>
    public static IEnumerable<string> InterfacesCalledBy(
        IMethodSymbol method, Compilation compilation, CancellationToken cancellationToken) =>
        from declaration in (method.PartialImplementationPart ?? method).DeclaringSyntaxReferences
        from call in declaration.GetSyntax(cancellationToken).DescendantNodes(IsOwn).OfType<InvocationExpressionSyntax>()
        let called = ActorMethodOf(call, compilation)
        where called is not null
        select called.ContainingType.Name;

    private static bool WaitsOnlyFor(
        Func<ExpressionSyntax, Compilation, bool> isAllowed, IMethodSymbol? method, Compilation compilation,
        CancellationToken cancellationToken)
    {
        var declaration = (method?.PartialImplementationPart ?? method)?.DeclaringSyntaxReferences.FirstOrDefault();
        if (declaration?.GetSyntax(cancellationToken) is not MethodDeclarationSyntax syntax) return false;
        if (((SyntaxNode?)syntax.Body ?? syntax.ExpressionBody) is not { } body) return false;
        if (method!.IsAsync)
            return body.DescendantTokens(IsOwn).Where(token => token.IsKind(SyntaxKind.AwaitKeyword))
                .All(token => token.Parent is AwaitExpressionSyntax awaited && isAllowed(awaited.Expression, compilation));
        if (!compilation.ContainsSyntaxTree(body.SyntaxTree)) return false;
        var model = compilation.GetSemanticModel(body.SyntaxTree);
        var tasks = body is ArrowExpressionClauseSyntax arrow
            ? [arrow.Expression]
            : body.DescendantNodes(IsOwn).OfType<ReturnStatementSyntax>().Select(one => one.Expression);
        return tasks.All(task => task is not null && (HasEnded(task, model) || isAllowed(task, compilation)));
    }

    private static bool IsActorCall(ExpressionSyntax task, Compilation compilation) =>
        ActorMethodOf(task, compilation) is not null;

    private static IMethodSymbol? ActorMethodOf(ExpressionSyntax task, Compilation compilation) =>
        task is InvocationExpressionSyntax && compilation.ContainsSyntaxTree(task.SyntaxTree)
        && compilation.GetSemanticModel(task.SyntaxTree).GetSymbolInfo(task).Symbol is IMethodSymbol { IsAbstract: true } called
        && called.ContainingType.IsActorInterface()
            ? called
            : null;

    private static bool IsOwn(SyntaxNode node) => node is not (AnonymousFunctionExpressionSyntax or LocalFunctionStatementSyntax);

    private static bool HasEnded(ExpressionSyntax task, SemanticModel model) => task switch
    {
        ThrowExpressionSyntax => true,
        ParenthesizedExpressionSyntax inner => HasEnded(inner.Expression, model),
        ConditionalExpressionSyntax choice => HasEnded(choice.WhenTrue, model) && HasEnded(choice.WhenFalse, model),
        _ => model.GetSymbolInfo(task).Symbol is { IsStatic: true, Name: "FromResult" or "CompletedTask" } member
            && member.ContainingType.IsTask(),
    };
}
