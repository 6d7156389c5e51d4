using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using Raft.Analyzers.Generators;

namespace Raft.Analyzers;

/// <summary>
/// Finds what makes the replicas of one state machine differ. A value that differs is a mistake only if it reaches the state, a
/// result or a decision, and not if it is only logged or measured.
/// </summary>
internal sealed class DeterminismCheck
{
    private static readonly string[] Commands = ["Apply", "Restore", "RestoreNext"];

    private readonly CallGraph _graph;
    private readonly INamedTypeSymbol _machine;

    /// <summary>The base class that stores a <c>State</c>; null if the state machine writes its own snapshots.</summary>
    private readonly INamedTypeSymbol? _withState;

    /// <summary>What commands might run, whatever the arguments. It tells which arguments there are.</summary>
    private readonly ValueFlow _possible;
    private readonly List<IOperation> _changing;
    private readonly List<IOperation> _saving;
    private readonly HashSet<ISymbol> _stored;
    private readonly Consequences _consequences;

    public DeterminismCheck(CallGraph graph, INamedTypeSymbol machine)
    {
        (_graph, _machine) = (graph, machine);
        _withState = machine.AndBases().FirstOrDefault(one => one.IsNamed("Raft.Hosting", "RaftStateMachine"));
        var first = CodeOf(Commands).Concat(FirstState()).ToArray();
        _possible = new ValueFlow(graph, Reach(first));
        _changing = Reach(first, mayRun: Runs).FindAll(operation => !IsSkipped(operation));
        _saving = Reach(CodeOf("TakeSnapshot", "Capture"));
        _stored = StoredClasses();
        _consequences = new Consequences(graph, IsStored, IsCounter);
    }

    /// <param name="report">Gets the mistakes.</param>
    /// <param name="hasCultures">Whether the program takes its culture from the machine.</param>
    public void Examine(Reporter report, bool hasCultures)
    {
        var mistakes = MistakesIn(_changing, _saving, hasCultures).ToArray();
        foreach (var (rule, where, what) in mistakes) report(rule, where, what, _machine.Name);

        // What a command runs itself is not mended by hiding a property from JSON.
        foreach (var (property, getter) in ResultGetters())
        {
            var code = Reach(_graph.CodeOf(getter));
            foreach (var (rule, where, what) in MistakesIn(code, [], hasCultures, getter).Except(mistakes))
                report(Rules.InResult(rule), where, what, _machine.Name, property.FullName());
        }

        ExamineFields(report);
        ExamineQueries(report);
    }

    private IEnumerable<(DiagnosticDescriptor Rule, Location Where, string What)> MistakesIn(
        List<IOperation> code, List<IOperation> saving, bool hasCultures, ISymbol? getter = null)
    {
        var entry = getter is null ? null : CallGraph.KeyOf(getter);
        var flow = new ValueFlow(_graph, code.Union(saving), entry);
        foreach (var (operation, isSaving) in code.Select(one => (one, false)).Concat(saving.Select(one => (one, true))))
        {
            // Snapshots need not be equal, but each node must read those of the others.
            if (Members.Find(operation) is not var (rule, what) || (rule.Equals(Rules.Culture) ? !hasCultures : isSaving))
                continue;
            if (isSaving && CallGraph.UsedBy(operation) is IMethodSymbol method && Members.SortsText(method)) continue;
            if (Members.HasEffect(operation, rule) || Matters(flow, operation)) yield return (rule, operation.Where(), what);
        }

        var order = new HashOrder(_graph, new ValueFlow(_graph, code, entry), matters: value => Matters(flow, value));
        foreach (var table in code)
        {
            foreach (var effect in order.EffectsOf(table))
                yield return (Rules.Hashes, effect.Where(), $"The order of a {table.Type!.Name}");
        }
    }

    /// <summary>Replicas compare the JSON of their results. What another codec writes is unknown.</summary>
    private IEnumerable<(IPropertySymbol Property, ISymbol Getter)> ResultGetters()
    {
        var typed = _machine.AndBases().FirstOrDefault(one => one.IsNamed("Raft.Actors.StateMachines", "RaftStateMachine"));
        var hasOtherCodec = _machine.AndBases().SelectMany(type => type.InstanceConstructors).SelectMany(_graph.CodeOf).Any(
            one => one is IArgumentOperation { Parameter.Type.Name: "IRaftCodec", Parent: IInvocationOperation call } codec
                && IsConstructor(call.TargetMethod)
                && codec.Value.Unconverted().Type is { Name: not ("IRaftCodec" or "JsonRaftCodec") });
        return typed is null || hasOtherCodec ? [] : WrittenGetters.Of(typed.TypeArguments[1], _graph);
    }

    /// <summary>A check at run time would cost each query as much as a snapshot.</summary>
    private void ExamineQueries(Reporter report)
    {
        // Whatever a snapshot is written from is the state, but not the collection into which it is written.
        var saved = _saving.OfType<IMemberReferenceOperation>().Where(use => !use.IsWritten()).Select(use => use.Member)
            .Where(member => !member.IsGivenUp() && IsOwn(member)).Select(member => member.OriginalDefinition).ToArray();
        bool IsState(ISymbol member) =>
            (member.Name == "State" && member.ContainingType.Is(_withState)) || saved.Any(member.OriginalDefinition.Is);
        var why = $"{_machine.Name}.Query runs on one replica, so it must not change the state; use a command, or change a copy";
        foreach (var query in MethodsOf("Query"))
            new QueryChangeCheck(_graph, IsState, change => report(InterfaceRules.Change, change.Where(), why)).Visit(query);
    }

    private bool IsOwn(ISymbol member) =>
        _machine.AndBases().Any(type => type.OriginalDefinition.Is(member.ContainingType?.OriginalDefinition));

    /// <summary>A snapshot has only the state, and all replicas of a process share what is static.</summary>
    private void ExamineFields(Reporter report)
    {
        var code = _changing.Union(Reach(CodeOf("Query"))).ToArray();
        var (flow, inCommands) = (new ValueFlow(_graph, code), new ValueFlow(_graph, _changing));
        var (commands, queries) = (Running(CodeOf(Commands)), Running(CodeOf("Query")));
        foreach (var uses in code.GroupBy(use => ValueFlow.Named(use)?.OriginalDefinition, SymbolEqualityComparer.Default))
        {
            if (uses.Key is not { } member || !IsOutsideState(member)) continue;
            bool IsRead(ValueFlow within, ISymbol part) =>
                within.UsesOf(part).Any(use => !(member.IsStatic && OnlyWrites(use)) && Matters(within, use));
            if (ChangedParts(uses, commands).Any(part => IsRead(flow, part))
                || ChangedParts(uses, queries).Any(part => IsRead(inCommands, part)))
                ActorRules.ReportLost(member, member.IsInSource() ? member.Locations[0] : uses.First().Where(), report);
        }
    }

    private bool IsOutsideState(ISymbol member) => !member.IsGivenUp() && (member.IsStatic
        ? !member.ContainingType.IsOfDotNet() && !_graph.CodeOf((member as IPropertySymbol)?.GetMethod).Any()
        : _withState is not null && (member is IParameterSymbol ? IsOwn(member) && member.IsPrimaryParameter()
            : _machine.Fields().Any(field => field.Member().OriginalDefinition.Is(member))));

    /// <summary>Returns what runs each time, without the initializers that a process runs once.</summary>
    private HashSet<IOperation> Running(IEnumerable<IOperation> code) =>
    [
        .. _graph.Reach(
            code,
            follows: call => !Telemetry.Is(call),
            further: use => InitialValuesOf(use).Where(one => ValueFlow.LambdaOf(one) is not null)),
    ];

    /// <summary>Returns a member if some code changes it, and the members that this code changes within its object.</summary>
    private List<ISymbol> ChangedParts(IGrouping<ISymbol?, IOperation> uses, HashSet<IOperation> code)
    {
        var changes = new List<IOperation>();
        var check = new QueryChangeCheck(_graph, member => member.OriginalDefinition.Is(uses.Key), changes.Add);
        foreach (var use in uses.Where(code.Contains)) check.Visit(_graph.OwnerOf(use));
        return
        [
            .. changes.Where(change => code.Contains(change) && !FillsCache(change))
                .Select(change => change is IMemberReferenceOperation ? ValueFlow.Named(change) ?? uses.Key! : uses.Key!),
        ];
    }

    /// <summary>Whether a member is filled on its first use, with a value that depends on nothing but its key.</summary>
    private static bool FillsCache(IOperation member) => (member.Parent switch
    {
        ICoalesceAssignmentOperation lazy => lazy.Value,
        IInvocationOperation { TargetMethod.Name: "GetOrAdd", Arguments.Length: 2 } call => call.Arguments[1].Value,
        _ => null,
    }) is { } value && value.DescendantsAndSelf().All(one => one switch
    {
        IInstanceReferenceOperation self => self.ReferenceKind == InstanceReferenceKind.ImplicitReceiver,
        ILocalReferenceOperation or IParameterReferenceOperation =>
            ValueFlow.Named(one)!.Locations.All(place => value.Syntax.Span.Contains(place.SourceSpan)),
        _ => !ValueFlow.Named(member).Is(ValueFlow.Named(one)),
    });

    private static bool OnlyWrites(IOperation use) =>
        use.IsChanged() && use.User() is { } change && (change.Parent is IExpressionStatementOperation || change.IsAssigned());

    /// <summary>Whether a call can get an object of the class that has this implementation.</summary>
    private bool Runs(IOperation call, ISymbol target) => !IsSkipped(call)
        && (call.Receiver() is not { } receiver || _possible.OriginsOf(receiver.Unconverted()) is not { } origins
            || origins.Any(one => one is not IObjectCreationOperation { Type: INamedTypeSymbol type } || type.AndBases()
                .Concat(type.AllInterfaces).Any(own => own.OriginalDefinition.Is(target.ContainingType.OriginalDefinition))));

    /// <summary>Whether it is in the default of a parameter that always gets a value, as in <c>id ?? NewId()</c>.</summary>
    private bool IsSkipped(IOperation operation) => operation.Ancestors().Prepend(operation).Any(one =>
        one.Parent is ICoalesceOperation choice && choice.WhenNull == one && _possible.OriginsOf(choice.Value) is { } origins
        && origins.All(value => value is IObjectCreationOperation || value.Type?.MayBeNull() == false));

    private static bool IsConstructor(ISymbol member) =>
        member is IMethodSymbol { MethodKind: MethodKind.Constructor or MethodKind.StaticConstructor };

    private List<IOperation> Reach(IEnumerable<IOperation> code, Func<IOperation, ISymbol, bool>? mayRun = null) =>
        _graph.Reach(code, follows: call => !Telemetry.Is(call), further: InitialValuesOf, mayRun);

    private IEnumerable<IOperation> CodeOf(params string[] methods) => MethodsOf(methods).SelectMany(_graph.CodeOf);

    private IEnumerable<IMethodSymbol> MethodsOf(params string[] methods) =>
        _machine.AndBases().SelectMany(type => type.GetMembers()).OfType<IMethodSymbol>()
            .Where(method => methods.Contains(method.Name.Split('.').Last()) && !method.IsStatic
                && (method.IsOverride || method.DeclaredAccessibility == Accessibility.Public
                    || !method.ExplicitInterfaceImplementations.IsEmpty));

    private IEnumerable<IOperation> FirstState()
    {
        if (_withState is null) return [];
        var given = _machine.AndBases().SelectMany(type => type.InstanceConstructors).SelectMany(_graph.CodeOf)
            .Where(one => one is IInvocationOperation { Arguments.Length: > 0 } call && IsConstructor(call.TargetMethod)
                ? call.TargetMethod.ContainingType.Is(_withState)
                : ValueFlow.AssignedBy(one) is { Name: "State" } state && state.ContainingType.Is(_withState))
            .SelectMany(one => one.DescendantsAndSelf()).ToArray();
        return given.Length > 0 || _withState.TypeArguments[0] is not INamedTypeSymbol created
            ? given
            : created.InstanceConstructors.Where(one => one.Parameters.IsEmpty).SelectMany(one => _graph.ToCreate(one))
                .SelectMany(_graph.CodeOf);
    }

    /// <summary>
    /// Returns the code that gave a member its first value, if each process runs that. The members of a command or a stored
    /// object come from the log instead.
    /// </summary>
    private IEnumerable<IOperation> InitialValuesOf(IOperation use)
    {
        if (use is not (IFieldReferenceOperation or IPropertyReferenceOperation)) return [];
        var member = CallGraph.UsedBy(use)!.OriginalDefinition;
        var isOfProcess = member.IsStatic || IsOwn(member) || member is IFieldSymbol { IsReadOnly: true } && use.IsOnThis();
        return !isOfProcess ? [] : member.ContainingType.Constructors.SelectMany(_graph.CodeOf)
            .Where(one => member.Is(ValueFlow.AssignedBy(one)?.OriginalDefinition))
            .SelectMany(one => one.DescendantsAndSelf()).Concat(_graph.CodeOf(member));
    }

    /// <summary>A serializer reads the members of these, although no code does.</summary>
    private HashSet<ISymbol> StoredClasses()
    {
        var written = _changing.Concat(_saving).OfType<IInvocationOperation>().Select(call => call.TargetMethod)
            .Where(method => method.Name.StartsWith("Serialize", StringComparison.Ordinal) || method.Name == "Write")
            .SelectMany(method => method.TypeArguments);
        var roots = _machine.AndBases().SelectMany(type => type.TypeArguments).Concat(written).ToList();
        while (true)
        {
            var stored = TypeParts.ClassesOf(roots);
            var derived = _graph.Types.Where(type => !stored.Contains(type) && type.AndBases().Concat(type.AllInterfaces)
                .Any(one => one.IsInSource() && stored.Contains(one.OriginalDefinition))).Except(roots).ToArray();
            if (derived.Length == 0) return stored;
            roots.AddRange(derived);
        }
    }

    private bool Matters(ValueFlow flow, IOperation source) => _consequences.Has(flow, source);

    private bool IsStored(ISymbol holder) => holder switch
    {
        ILocalSymbol local => local.IsRef,
        IParameterSymbol parameter => parameter.RefKind != RefKind.None,
        _ => !holder.ContainingType.IsAnonymousType && (!holder.IsInSource() || holder.ContainingType.IsTupleType
            || (!holder.IsStatic && !holder.IsGivenUp() && _stored.Contains(holder.ContainingType.OriginalDefinition))),
    };

    /// <summary>Whether a member is in no snapshot, and so no part of the state.</summary>
    private bool IsCounter(ISymbol member) =>
        !IsStored(member) && !_saving.Any(use => member.OriginalDefinition.Is(CallGraph.UsedBy(use)?.OriginalDefinition));
}
