using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers.Generators;

/// <summary>Finds code of an actor whose effect no command would commit.</summary>
internal static class LostWorkCheck
{
    public static void Register(CompilationStartAnalysisContext start)
    {
        start.RegisterOperationAction(ExamineLambda, OperationKind.AnonymousFunction);
        start.RegisterOperationAction(ExamineCall, OperationKind.Invocation);
    }

    /// <summary>The method for which a lambda stands for a message; null for any other lambda.</summary>
    public static ISymbol? SenderOf(IOperation lambda) =>
        lambda.Parent?.Parent is IArgumentOperation { Parameter: { Name: "call" } call }
        && call.ContainingType.IsNamed(ActorSymbols.Namespace, "ActorCalls")
            ? call.ContainingSymbol
            : null;

    private static void ExamineLambda(OperationAnalysisContext context)
    {
        var lambda = (IAnonymousFunctionOperation)context.Operation;
        if (SenderOf(lambda) is { } sender && (lambda.Symbol.IsAsync || CallsIn(lambda) > 1))
            Report(
                context,
                InterfaceRules.SeveralCalls,
                lambda,
                $"{sender.Name} takes a lambda that makes one call, without async and await; use it once for each call, or give "
                + "the actor a method that does all of it");
    }

    /// <summary>Calls in different branches exclude each other.</summary>
    private static int CallsIn(IAnonymousFunctionOperation lambda) => lambda.Body.Operations
        .OfType<IExpressionStatementOperation>()
        .Count(statement => statement.Descendants().OfType<IInvocationOperation>().Any(call =>
            call.Instance is IParameterReferenceOperation used && used.Parameter.ContainingSymbol.Is(lambda.Symbol)));

    private static void ExamineCall(OperationAnalysisContext context)
    {
        if (StructCopies.MistakeIn((IInvocationOperation)context.Operation) is { } mistake)
            Report(context, InterfaceRules.Copy, context.Operation, mistake);
    }

    private static void Report(OperationAnalysisContext context, DiagnosticDescriptor rule, IOperation where, string message) =>
        context.ReportDiagnostic(Diagnostic.Create(rule, where.Syntax.GetLocation(), message));
}
