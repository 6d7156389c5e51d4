using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using Microsoft.CodeAnalysis.Text;

namespace Raft.Analyzers.Workflows;

/// <summary>
/// Finds a variable that is assigned again between its capture and the run of a step's function or an undo action. At run time,
/// nothing tells the later value from the one that was meant.
/// </summary>
internal sealed class CaptureCheck(CallGraph graph, WorkflowCode code)
{
    private const InstanceReferenceKind Own = InstanceReferenceKind.ContainingTypeInstance;

    private readonly ILookup<ISymbol?, IOperation> _assignments = code.Method
        .Where(use => use.IsAssigned() || use.Parent is IArgumentOperation { Parameter.RefKind: RefKind.Ref or RefKind.Out })
        .Where(use => use is not ILocalReferenceOperation { IsDeclaration: true })
        .ToLookup(VariableOf, SymbolEqualityComparer.Default);

    public void Examine(Reporter report)
    {
        var reported = new HashSet<IOperation>();
        foreach (var function in code.UndoActions.Concat(code.StepFunctions))
        {
            var isStep = code.StepFunctions.Contains(function);
            var subject = isStep ? "This step" : "This undo action";
            var body = graph.Reach(function.Descendants(), use => CallGraph.UsedBy(use) is IMethodSymbol
            {
                MethodKind: MethodKind.LocalFunction,
            });
            foreach (var uses in body.GroupBy(VariableOf, SymbolEqualityComparer.Default))
            {
                if (uses.Key is not { } variable || Declares(function, variable)) continue;
                var later = _assignments[variable].Concat(ChangesOf(uses, isStep)).Except(body).ToArray();
                if (PlacesOf(function, variable).Any(place => later.Any(set => Overtakes(set, place, variable, isStep)))
                    && reported.Add(uses.First()))
                    report(WorkflowRules.Captured, uses.First().Where(), variable.Name, subject);
            }
        }
    }

    /// <summary>An undo action may mean to see all that a collection gets later, but not another value of a member.</summary>
    private IEnumerable<IOperation> ChangesOf(IGrouping<ISymbol?, IOperation> uses, bool isStep) =>
        from use in code.Method
        where uses.Key.Is(VariableOf(use))
        let member = use.Parent is IMemberReferenceOperation part && part.IsAssigned() ? part : null
        let assigned = MembersBehind(use).Where(one => one.IsAssigned()).ToArray()
        where (member is null && isStep && use.IsChanged())
            || (assigned.Length > 0
                && uses.SelectMany(MembersBehind).Any(read => assigned.Any(one => one.Member.Is(read.Member))))
        select member ?? use;

    /// <summary>Returns the members of an object that a use of it touches, also within its own methods and accessors.</summary>
    private IEnumerable<IMemberReferenceOperation> MembersBehind(IOperation use)
    {
        var outer = use.Parent;
        if ((outer is IMemberReferenceOperation part ? part.Instance : (outer as IInvocationOperation)?.Instance) != use)
            return [];
        return graph.Reach([outer!], one => one == outer || IsOwn(one))
            .OfType<IMemberReferenceOperation>().Where(one => one == outer || IsOwn(one));

        static bool IsOwn(IOperation one) => one
            is IMemberReferenceOperation { Instance: IInstanceReferenceOperation { ReferenceKind: Own } }
            or IInvocationOperation { Instance: IInstanceReferenceOperation { ReferenceKind: Own } };
    }

    private static ISymbol? VariableOf(IOperation use) =>
        use is ILocalReferenceOperation or IParameterReferenceOperation || use.IsOnThis() ? ValueFlow.Named(use) : null;

    private static bool Declares(IOperation scope, ISymbol variable) => variable.Locations
        .Any(place => place.SourceTree == scope.Syntax.SyntaxTree && scope.Syntax.Span.Contains(place.SourceSpan));

    private static bool IsIn(IOperation operation, IOperation? outer) =>
        operation == outer || operation.Ancestors().Contains(outer);

    /// <summary>A local function captures a variable from outside of it where it is called.</summary>
    private IEnumerable<IOperation> PlacesOf(IOperation function, ISymbol variable) =>
        function.Ancestors().OfType<ILocalFunctionOperation>().FirstOrDefault() is { } local && !Declares(local, variable)
            ? code.Flow.UsesOf(local.Symbol)
            : [function];

    /// <summary>Whether an assignment may run after a capture, and before the function has run.</summary>
    private static bool Overtakes(IOperation set, IOperation capture, ISymbol variable, bool isStep)
    {
        var shared = capture.Ancestors().Where(one => IsIn(set, one)).ToArray();
        var open = isStep ? UntilAwaited(capture) : null;
        if (shared.Length == 0 || open?.Contains(set.Parent!.Syntax.Span) == false) return false;
        var loops = shared.Where(one => Repeats(one, variable) && open?.Contains(one.Syntax.Span) != false).ToArray();
        if (loops.Any(one => one is IAnonymousFunctionOperation)) return true;

        // Code that returns or throws after the capture does not come to the assignment.
        var way = capture.Ancestors().TakeWhile(one => one != shared[0]).Reverse()
            .TakeWhile(one => one is not (IAnonymousFunctionOperation or ITryOperation));
        if (way.Any(one => (one is IBlockOperation block ? block.Operations.LastOrDefault() : one)
            is IReturnOperation { Kind: OperationKind.Return } or IThrowOperation))
            return false;
        if (loops.Length > 0) return true;
        return set.Parent!.Syntax.Span.End > capture.Syntax.Span.End && shared[0] switch
        {
            IConditionalOperation choice => IsIn(capture, choice.Condition),
            ISwitchOperation or ISwitchExpressionOperation => false,
            _ => true,
        };
    }

    /// <summary>Whether it is a loop, or a lambda for each element, whose rounds share a variable.</summary>
    private static bool Repeats(IOperation scope, ISymbol variable) => scope switch
    {
        IForLoopOperation loop => !Declares(loop.Body, variable),
        ILoopOperation or IAnonymousFunctionOperation { Symbol.Parameters.Length: > 0 } => !Declares(scope, variable),
        _ => false,
    };

    /// <summary>Returns the text from the beginning of a step to where it is awaited; null if that is not certain.</summary>
    private static TextSpan? UntilAwaited(IOperation capture)
    {
        var outer = capture.Ancestors().Prepend(capture).TakeWhile(one => one is not ILocalFunctionOperation).ToArray();
        if (outer.OfType<IAwaitOperation>().FirstOrDefault() is { } atOnce) return atOnce.Syntax.Span;
        var holder = outer.Select(one => ValueFlow.AssignedBy(one)
            ?? (one.Receiver() is { } list && list.IsChanged() ? ValueFlow.Named(list) : null)
            ?? (one is IAssignmentOperation set && Sources.SubjectOf(set.Target) is { } array ? ValueFlow.Named(array) : null))
            .FirstOrDefault(one => one is not null);
        bool Mentions(IOperation? value) => value.DescendantsAndSelf().Any(use => holder.Is(ValueFlow.Named(use)));
        bool Awaits(IOperation statement) => statement is not (IConditionalOperation or ISwitchOperation)
            && statement.DescendantsAndSelf().OfType<IAwaitOperation>()
                .Any(one => Mentions(one) || Mentions((statement as IForEachLoopOperation)?.Collection));
        foreach (var statement in outer.Where(one => holder is not null && one.Parent is IBlockOperation))
        {
            var later = statement.Parent!.ChildOperations.SkipWhile(one => one != statement).Skip(1).FirstOrDefault(Awaits);
            if (later?.Descendants().OfType<IAwaitOperation>().Last() is { } end)
                return TextSpan.FromBounds(statement.Syntax.SpanStart, end.Syntax.Span.End);
        }

        return null;
    }
}
