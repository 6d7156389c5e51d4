using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers.Generators;

/// <summary>
/// Finds a call that changes a struct which a property of the state has returned. It changes a copy, and nothing at run time can
/// see that, so the generator has the handler refused.
/// </summary>
internal static class StructCopies
{
    /// <summary>Returns what is wrong with a call, as a sentence; null for nothing.</summary>
    public static string? MistakeIn(IInvocationOperation call)
    {
        var method = call.TargetMethod.OriginalDefinition;
        var returnsCopy = (call.Parent is not IExpressionStatementOperation && method.ReturnType.Is(method.ContainingType))
            || method.Parameters.Any(one => one.RefKind is RefKind.Out or RefKind.Ref);
        return IsCopy(call.Instance) && IsInState(call.Instance) && !returnsCopy && ChangesItself(method, [])
            ? $"{call.Instance!.Syntax}.{method.Name}() changes a copy, because {method.ContainingType.Name} is a struct; make "
                + "it a class, or change a variable and assign that"
            : null;
    }

    /// <summary>Returns the first mistake in a method, or in the methods of its class that it calls.</summary>
    public static string? MistakeIn(IMethodSymbol? method, Compilation compilation, HashSet<SyntaxNode> seen)
    {
        if (DeclarationOf(method) is not { } syntax || !compilation.ContainsSyntaxTree(syntax.SyntaxTree) || !seen.Add(syntax))
            return null;
        var model = compilation.GetSemanticModel(syntax.SyntaxTree);
        return syntax.DescendantNodes().OfType<InvocationExpressionSyntax>().Select(call => model.GetOperation(call))
            .OfType<IInvocationOperation>()
            .Select(call => call.Instance is IInstanceReferenceOperation
                ? MistakeIn(call.TargetMethod, compilation, seen)
                : MistakeIn(call))
            .FirstOrDefault(mistake => mistake is not null);
    }

    private static bool IsCopy(IOperation? value) => value is { Type.IsValueType: true }
        && (value is IPropertyReferenceOperation { Property.ReturnsByRef: false }
            || (value is IFieldReferenceOperation field && (field.Field.IsReadOnly || IsCopy(field.Instance))));

    private static bool IsInState(IOperation? value) => value switch
    {
        IMemberReferenceOperation reference => reference.Member.IsOfActor("State") || IsInState(reference.Instance),
        IArrayElementReferenceOperation element => IsInState(element.ArrayReference),
        _ => false,
    };

    /// <summary>An analyzer may not bind another file, so the names decide. In doubt, a method changes nothing.</summary>
    private static bool ChangesItself(IMethodSymbol method, HashSet<SyntaxNode> seen)
    {
        if (method.IsReadOnly || DeclarationOf(method) is not { } syntax || !seen.Add(syntax)) return false;
        var nodes = syntax.DescendantNodes().ToArray();
        var locals = nodes.Select(node => (node as VariableDeclaratorSyntax)?.Identifier ?? (node as ParameterSyntax)?.Identifier
            ?? (node as SingleVariableDesignationSyntax)?.Identifier).Select(name => name?.ValueText).ToArray();
        IEnumerable<ISymbol> Own(ExpressionSyntax? used) => used switch
        {
            IdentifierNameSyntax { Identifier.ValueText: var name } when !locals.Contains(name) =>
                method.ContainingType.GetMembers(name),
            MemberAccessExpressionSyntax { Expression: ThisExpressionSyntax } member =>
                method.ContainingType.GetMembers(member.Name.Identifier.ValueText),
            _ => [],
        };

        return nodes.Select(TargetOf).Any(target => target is ThisExpressionSyntax || Own(target).Any(IsStored))
            || nodes.OfType<InvocationExpressionSyntax>().Any(call =>
                Own(call.Expression).ToArray() is { Length: 1 } called && called[0] is IMethodSymbol other
                && ChangesItself(other, seen));
    }

    private static bool IsStored(ISymbol member) => !member.IsStatic && !member.IsGivenUp();

    private static ExpressionSyntax? TargetOf(SyntaxNode node) => node switch
    {
        AssignmentExpressionSyntax { Parent: not InitializerExpressionSyntax } assignment => assignment.Left,
        PostfixUnaryExpressionSyntax { OperatorToken.Text: "++" or "--" } step => step.Operand,
        PrefixUnaryExpressionSyntax { OperatorToken.Text: "++" or "--" } step => step.Operand,
        _ => null,
    };

    private static SyntaxNode? DeclarationOf(IMethodSymbol? method) =>
        (method?.PartialImplementationPart ?? method)?.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax()
        as MethodDeclarationSyntax;
}
