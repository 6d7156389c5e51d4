using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers.Generators;

/// <summary>Finds code of an actor whose effect no command would commit.</summary>
internal static class LostWorkCheck
{
    public static void Register(CompilationStartAnalysisContext start)
    {
        start.RegisterOperationAction(ExamineStatement, OperationKind.ExpressionStatement);
        start.RegisterOperationAction(ExamineLambda, OperationKind.AnonymousFunction);
        start.RegisterOperationAction(ExamineCall, OperationKind.Invocation);
        start.RegisterSymbolAction(ExamineMethod, SymbolKind.Method);
    }

    private static void ExamineStatement(OperationAnalysisContext context)
    {
        var statement = ((IExpressionStatementOperation)context.Operation).Operation;
        var dropped = statement is ISimpleAssignmentOperation { Target: IDiscardOperation } discard ? discard.Value : statement;
        if (dropped is IInvocationOperation && dropped.Type.IsTask() && IsInActor(context) && !dropped.IsStored()
            && UsesActor(dropped))
            Report(context, InterfaceRules.Unawaited, dropped, NotAwaited("This task"));
    }

    private static void ExamineLambda(OperationAnalysisContext context)
    {
        var lambda = (IAnonymousFunctionOperation)context.Operation;
        if (lambda.Parent?.Parent is IArgumentOperation { Parameter: { Name: "call" } call }
            && call.ContainingType.IsNamed(ActorSymbols.Namespace, "ActorCalls"))
        {
            if (lambda.Body.Operations.Where(IsFurtherWork).Any() || CallsIn(lambda) > 1)
                Report(
                    context,
                    InterfaceRules.SeveralCalls,
                    lambda,
                    $"{call.ContainingSymbol.Name} takes a lambda that makes one call and ends; use it once for each call, or "
                    + "give the actor a method that does all of it");
        }
        else if (lambda.Symbol is { IsAsync: true, ReturnsVoid: true } && IsInActor(context) && UsesActor(lambda))
        {
            Report(context, InterfaceRules.Unawaited, lambda, NotAwaited("This async lambda returns void, so it"));
        }

        bool IsFurtherWork(IOperation statement, int position) => statement is not IReturnOperation { ReturnedValue: null }
            && lambda.Body.Operations.Take(position).SelectMany(one => one.Descendants()).OfType<IAwaitOperation>().Any();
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

    private static void ExamineMethod(SymbolAnalysisContext context)
    {
        if (context.Symbol is IMethodSymbol { IsAsync: true, ReturnsVoid: true, IsStatic: false } method
            && method.ContainingType.IsActorClass())
            context.ReportDiagnostic(
                InterfaceCheck.At(InterfaceRules.Unawaited, method, NotAwaited($"{method.FullName()} is async void, so it")));
    }

    private static string NotAwaited(string subject) => $"{subject} is not awaited, and can't use the state or call actors after "
        + "the handler has returned; await it, or start the work with Context.Tell or a timer";

    private static bool IsInActor(OperationAnalysisContext context) =>
        context.ContainingSymbol.ContainingType?.IsActorClass() == true;

    /// <summary>The arguments of a call are computed at once, and a one-way call is stored at once.</summary>
    private static bool UsesActor(IOperation work) => work is IInvocationOperation call
        ? IsOfActor(call) || call.Descendants().OfType<IDelegateCreationOperation>().Any(UsesActor)
            || call.Arguments.Any(argument => IsPartOfState(argument.Value, call))
            || (call.Instance is IInvocationOperation first && first.Type.IsTask() && UsesActor(first))
        : work.Descendants().Any(use => IsOfActor(use) || (use is ILocalReferenceOperation && IsPartOfState(use, work)));

    /// <summary>
    /// Whether a value is an object within the state, also by way of a variable. Only the program can change it.
    /// </summary>
    private static bool IsPartOfState(IOperation value, IOperation work) =>
        value.Type is { IsReferenceType: true, SpecialType: not SpecialType.System_String, IsRecord: false }
        && (work is not IInvocationOperation call || call.TargetMethod.IsInSource()) && ComesFromState(value);

    private static bool ComesFromState(IOperation? value) => value switch
    {
        IConversionOperation conversion => ComesFromState(conversion.Operand),
        IMemberReferenceOperation part => part.Member.IsOfActor("State") || ComesFromState(part.Instance),
        ILocalReferenceOperation local => RootOf(local).Descendants().OfType<IVariableDeclaratorOperation>()
            .Any(one => one.Symbol.Is(local.Local) && one.Syntax.Span.End <= local.Syntax.SpanStart
                && ComesFromState(one.Initializer?.Value)),
        _ => false,
    };

    private static IOperation RootOf(IOperation operation) => operation.Parent is { } parent ? RootOf(parent) : operation;

    private static bool IsOfActor(IOperation use) => use switch
    {
        IInvocationOperation { TargetMethod: var method } when method.ContainingType.IsActorInterface() => !method.IsOneWay(),
        IInvocationOperation { Instance: IInstanceReferenceOperation } => true,
        IInvocationOperation { TargetMethod.MethodKind: MethodKind.LocalFunction, TargetMethod.IsStatic: false } => true,
        IMethodReferenceOperation { Instance: IInstanceReferenceOperation } => true,
        IMemberReferenceOperation { Member: var member } => member.IsOfActor("State") || member.IsOfActor("Context"),
        _ => false,
    };

    private static void Report(OperationAnalysisContext context, DiagnosticDescriptor rule, IOperation where, string message) =>
        context.ReportDiagnostic(Diagnostic.Create(rule, where.Syntax.GetLocation(), message));
}
