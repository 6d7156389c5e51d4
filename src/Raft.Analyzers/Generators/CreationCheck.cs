using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers.Generators;

/// <summary>
/// Finds a command that is there to create its actor, but changes nothing if its arguments equal the initial values. It would
/// be acknowledged, and create nothing.
/// </summary>
internal sealed class CreationCheck(CallGraph graph, INamedTypeSymbol actor, List<IOperation> code)
{
    /// <summary>Methods that call each other could pass a value on without end.</summary>
    private const int MaxDepth = 8;

    public static void Examine(CallGraph graph, INamedTypeSymbol actor, IMethodSymbol handler, Reporter report)
    {
        var code = graph.Reach(graph.CodeOf(handler), use => !use.IsStored() && !Telemetry.Is(use));
        if (new CreationCheck(graph, actor, code).Find(handler) is { } test && !Setters.IsSetter(handler, graph.Compilation))
            report(
                InterfaceRules.Uncreated,
                test.Where(),
                $"{handler.FullName()} creates no actor if the values that it assigns equal the initial ones; assign State "
                + "itself after this test, as a new object or with State = State");
    }

    private IOperation? Find(IMethodSymbol handler)
    {
        foreach (var choice in code.OfType<IConditionalOperation>().Where(one => one.Parent?.Parent is IMethodBodyOperation))
        {
            if (Implies(choice.Condition, outcome: false) && Ends(choice.WhenTrue, graph.OwnerOf(choice).Is(handler)))
            {
                if (MayChangeNothing(unless: choice.WhenTrue)) return choice.Condition;
            }
            else if (Implies(choice.Condition, outcome: true) && MayChangeNothing(unless: choice.WhenFalse)
                && choice.WhenTrue.Descendants().Any(one => IsSet(one) || graph.TargetsOf(one).Any(Symbols.IsInSource))
                && graph.CodeOf(handler).Where(IsSet).All(set => set.Ancestors().Contains(choice)))
            {
                return choice.Condition;
            }
        }

        return null;
    }

    /// <summary>Whether an outcome of a condition shows that the actor does not exist.</summary>
    private static bool Implies(IOperation condition, bool outcome) => condition switch
    {
        IUnaryOperation { OperatorKind: UnaryOperatorKind.Not } not => Implies(not.Operand, !outcome),
        IBinaryOperation both when both.OperatorKind
            == (outcome ? BinaryOperatorKind.ConditionalAnd : BinaryOperatorKind.ConditionalOr) =>
            Implies(both.LeftOperand, outcome) || Implies(both.RightOperand, outcome),
        _ => !outcome && CallGraph.UsedBy(condition) is { Name: "Exists" } member && Setters.IsOfContext(member),
    };

    private static bool Ends(IOperation? branch, bool isInHandler) => branch is IBlockOperation block
        ? Ends(block.Operations.LastOrDefault(), isInHandler)
        : branch is IThrowOperation || (isInHandler && branch is IReturnOperation);

    private bool MayChangeNothing(IOperation? unless)
    {
        var steps = code.Except(unless?.DescendantsAndSelf() ?? []).ToArray();
        var sets = steps.Where(IsSet).Select(target => (Target: target, Set: target.Parent as IAssignmentOperation)).ToArray();
        return sets.Length > 0 && !steps.Any(Creates)
            && sets.All(one => one.Set is not null && MayBeInitial(one.Set.Value, CallGraph.UsedBy(one.Target)!, 0));
    }

    /// <summary>Whether it is a member of the state that is assigned here.</summary>
    private bool IsSet(IOperation target) => target is IMemberReferenceOperation { Member: var member } part
        && part.IsAssigned() && !member.IsStatic && !member.IsGivenUp() && !Telemetry.Is(part)
        && part.Instance is not IInstanceReferenceOperation { ReferenceKind: InstanceReferenceKind.ImplicitReceiver }
        && graph.OwnerOf(part) is not IMethodSymbol { MethodKind: MethodKind.Constructor }
        && TypeParts.ClassesOf(actor.AndBases().SelectMany(type => type.TypeArguments))
            .Contains(member.ContainingType.OriginalDefinition);

    /// <summary>Unknown code that gets the state, such as a mapper, may do anything.</summary>
    private static bool Creates(IOperation step) => step.IsChanged() || CallGraph.UsedBy(step) switch
    {
        IMethodSymbol method => Setters.IsOfContext(method) && method.Name != "Get" || method.TellsWorkflow()
            || (method.ContainingType.IsActorInterface() && !method.IsReadOnly() && !StatelessCheck.CallsWorker(step)),
        { } member when member.IsOfActor("State") => step.IsAssigned() || step.Parent is IConversionOperation
            || (step.User() is IInvocationOperation call && !call.TargetMethod.IsInSource()),
        _ => false,
    };

    /// <summary>What is created or looked up, such as the time or an id, differs from the initial value.</summary>
    private bool MayBeInitial(IOperation value, ISymbol member, int depth) => depth < MaxDepth && value switch
    {
        { ConstantValue: { HasValue: true } constant } => InitializerOf(member) is { } initial
            ? initial.ConstantValue.HasValue && Equals(initial.ConstantValue.Value, constant.Value)
            : constant.Value is null or false or 0 or 0L or 0d or 0m,
        _ when InitializerOf(member) is null or { ConstantValue: { HasValue: true, Value: null } } && IsNeverNull(value, member)
            => false,
        IConversionOperation conversion => MayBeInitial(conversion.Operand, member, depth),
        IBinaryOperation or IUnaryOperation or ICoalesceOperation or IConditionalOperation =>
            value.Type?.SpecialType != SpecialType.System_String
            && value.ChildOperations.Any(one => !one.ConstantValue.HasValue && MayBeInitial(one, member, depth)),
        IInvocationOperation { Instance: { Type.SpecialType: SpecialType.System_String } text } => IsArgument(text),
        IMemberReferenceOperation part => IsArgument(part),
        ILocalReferenceOperation or IParameterReferenceOperation => IsArgument(value)
            || new ValueFlow(graph, code).ValuesOf(ValueFlow.Named(value)!)
                .Any(one => one is not null && MayBeInitial(one, member, depth + 1)),
        _ => false,
    };

    /// <summary>Whether a value is an argument of the command, or a part of one.</summary>
    private bool IsArgument(IOperation? value) => value is IMemberReferenceOperation part
        ? IsArgument(part.Instance)
        : value is IParameterReferenceOperation { Parameter.ContainingSymbol: var method } && actor.Handlers().Any(method.Is);

    private static bool IsNeverNull(IOperation value, ISymbol member) =>
        value.Unconverted() is var inner && (inner.Type?.IsValueType == true
            ? !inner.Type.MayBeNull() && TypeParts.TypeOf(member).MayBeNull()
            : (ValueFlow.Named(inner) is IParameterSymbol parameter ? parameter.Type
                : CallGraph.UsedBy(inner) is IPropertySymbol property ? property.Type
                : (inner as IInvocationOperation)?.TargetMethod.ReturnType)
                ?.NullableAnnotation == NullableAnnotation.NotAnnotated);

    private IOperation? InitializerOf(ISymbol member) =>
        graph.CodeOf(member).OfType<ISymbolInitializerOperation>().FirstOrDefault()?.Value;
}
