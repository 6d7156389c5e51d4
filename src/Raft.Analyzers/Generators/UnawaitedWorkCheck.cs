using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers.Generators;

/// <summary>Finds work that uses an actor, and that its handler does not await.</summary>
internal sealed class UnawaitedWorkCheck(CallGraph graph)
{
    public void Examine(Reporter report)
    {
        void Report(Location where, string subject) => report(
            InterfaceRules.Unawaited,
            where,
            $"{subject} is not awaited, and can't use the state or call actors after the handler has returned; await it, or "
            + "start the work with Context.Tell or a timer");

        foreach (var operation in graph.AllCode.Where(one => one is IExpressionStatementOperation or IAnonymousFunctionOperation))
        {
            if (graph.OwnerOf(operation).ContainingType?.IsActorClass() != true) continue;
            if ((DroppedBy(operation) ?? KeptBy(operation)) is { } task
                && task.Type.IsTask() && !task.IsStored() && UsesActor(task))
                Report(task.Where(), "This task");
            if (operation is IAnonymousFunctionOperation { Symbol: { IsAsync: true, ReturnsVoid: true } }
                && LostWorkCheck.SenderOf(operation) is null && (UsesActor(operation) || ChangesElement(operation)))
                Report(operation.Where(), "This async lambda returns void, so it");
        }

        foreach (var method in graph.Types.Where(ActorSymbols.IsActorClass).SelectMany(actor => actor.GetMembers()))
        {
            if (method is IMethodSymbol { IsAsync: true, ReturnsVoid: true } && graph.Reach(graph.CodeOf(method)).Any(IsOfActor))
                Report(method.Locations[0], $"{method.FullName()} is async void, so it");
        }
    }

    private static IInvocationOperation? DroppedBy(IOperation statement) =>
        (statement as IExpressionStatementOperation)?.Operation switch
        {
            ISimpleAssignmentOperation { Target: IDiscardOperation } discard => discard.Value as IInvocationOperation,
            var other => other as IInvocationOperation,
        };

    /// <summary>A task that goes into a field, and that its method does not look at again.</summary>
    private IInvocationOperation? KeptBy(IOperation statement) => statement is IExpressionStatementOperation
    {
        Operation: ISimpleAssignmentOperation { Target: IMemberReferenceOperation field, Value: IInvocationOperation task },
    }
        && field.IsOnThis() && !graph.CodeOf(graph.OwnerOf(statement)).Any(
            use => use.Syntax.SpanStart > statement.Syntax.Span.End && field.Member.Is(ValueFlow.Named(use)))
        ? task
        : null;

    /// <summary>Whether a lambda gets the elements of a collection in the state, and changes one.</summary>
    private static bool ChangesElement(IOperation lambda) =>
        lambda.Parent?.User() is IInvocationOperation call
        && ComesFromState(call.Instance ?? call.Arguments[0].Value)
        && lambda.Descendants().Any(use => use.IsWritten() && use.Receiver() is IParameterReferenceOperation);

    /// <summary>The arguments of a call are computed at once, and a one-way call is stored at once.</summary>
    private bool UsesActor(IOperation work) => work is IInvocationOperation call
        ? RunsInActor(call) || call.Descendants().OfType<IDelegateCreationOperation>().Any(UsesActor)
            || call.Arguments.Any(argument => IsPartOfState(argument.Value, call))
            || (call.Instance is { } receiver && IsPartOfState(receiver, call))
            || (call.Instance is IInvocationOperation first && first.Type.IsTask() && UsesActor(first))
        : work.Descendants().Any(use => RunsInActor(use) || (use is ILocalReferenceOperation && IsPartOfState(use, work)));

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
        ILocalReferenceOperation local => local.Ancestors().Last().Descendants().OfType<IVariableDeclaratorOperation>()
            .Any(one => one.Symbol.Is(local.Local) && one.Syntax.Span.End <= local.Syntax.SpanStart
                && ComesFromState(one.Initializer?.Value)),
        _ => false,
    };

    private bool RunsInActor(IOperation use) => graph.Reach([use], Operations.IsOnThis).Any(IsOfActor);

    private static bool IsOfActor(IOperation use) => use switch
    {
        IInvocationOperation { TargetMethod: var method } => method.ContainingType.IsActorInterface() && !method.IsOneWay(),
        IMemberReferenceOperation { Member: var member } => member.IsOfActor("State") || member.IsOfActor("Context"),
        _ => false,
    };
}
