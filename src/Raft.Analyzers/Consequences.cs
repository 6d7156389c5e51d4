using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers;

/// <summary>Tells a value that is stored, returned or decides something from one that is only logged or measured.</summary>
/// <param name="graph">The compilation.</param>
/// <param name="isStored">Whether a variable or a member is read by other means than the code.</param>
/// <param name="isCounter">Whether a change of a member only measures something.</param>
internal sealed class Consequences(CallGraph graph, Func<ISymbol, bool> isStored, Func<ISymbol, bool> isCounter)
{
    public bool Has(ValueFlow flow, IOperation source) => flow.From(source).Any(step => Has(flow, step.Value, step.User));

    /// <summary>The same for one step of a value's way.</summary>
    public bool Has(ValueFlow flow, IOperation value, IOperation user) => user switch
    {
        _ when ValueFlow.AssignedBy(user) is { } holder => isStored(holder),
        IAssignmentOperation => true,
        IReturnOperation => ValueFlow.LambdaOf(user) is null && !flow.IsCalled(graph.OwnerOf(user)),
        IInvocationOperation call => MayKeep(call, value),
        IExpressionStatementOperation => value is IInvocationOperation { Arguments.Length: > 0 } call
            && !call.TargetMethod.IsInSource() && ValueFlow.AssignedBy(call) is null,
        IConditionalOperation { Type: null } choice => !OnlyTells(choice.WhenTrue) || !OnlyTells(choice.WhenFalse),
        IThrowOperation or IUsingOperation => false,
        _ => !ValueFlow.IsExpression(user),
    };

    /// <summary>Whether the value goes to an object whose code is unknown, such as a collection.</summary>
    private static bool MayKeep(IInvocationOperation call, IOperation value) => call.Instance != value
        && call.Instance?.Type is { IsReferenceType: true, SpecialType: not SpecialType.System_String, Name: not "TimeProvider" }
        && !call.TargetMethod.IsInSource();

    /// <summary>Whether a statement does nothing but log and measure, as that about a slow command does.</summary>
    private bool OnlyTells(IOperation? statement, int depth = 0) => statement switch
    {
        null or IVariableDeclarationGroupOperation => true,
        IBlockOperation block => block.Operations.All(one => OnlyTells(one, depth)),
        IExpressionStatementOperation inner => OnlyTells(inner.Operation, depth),
        IConditionalAccessOperation access => OnlyTells(access.WhenNotNull, depth),
        IConditionalOperation choice => OnlyTells(choice.WhenTrue, depth) && OnlyTells(choice.WhenFalse, depth),
        _ when Telemetry.Is(statement) => true,
        _ when ValueFlow.AssignedBy(statement) is IFieldSymbol or IPropertySymbol => isCounter(ValueFlow.AssignedBy(statement)!),
        IInvocationOperation call => depth < 4 && call.TargetMethod.IsInSource() && graph.TargetsOf(call).All(
            target => graph.CodeOf(target).OfType<IBlockOperation>().Take(1).All(body => OnlyTells(body, depth + 1))),
        _ => false,
    };
}
