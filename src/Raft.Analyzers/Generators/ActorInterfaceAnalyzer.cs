using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers.Generators;

/// <summary>Reports mistakes in the interfaces of actors, in the classes that implement them, and in calls of actors.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class ActorInterfaceAnalyzer : DiagnosticAnalyzer
{
    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } =
    [
        InterfaceRules.Interface, InterfaceRules.Method, InterfaceRules.Name, InterfaceRules.Attribute, InterfaceRules.Change,
        InterfaceRules.Unhandled, InterfaceRules.Unrepeatable, InterfaceRules.Stale, InterfaceRules.Unawaited,
        InterfaceRules.SeveralCalls, InterfaceRules.Copy, InterfaceRules.Undone, InterfaceRules.Unindexed, InterfaceRules.Worker,
        InterfaceRules.Bypassed,
    ];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterCompilationStartAction(start =>
        {
            if (start.Compilation.GetTypeByMetadataName(ReplicatedActorAnalyzer.Actor) is null) return;
            start.RegisterSymbolAction(ExamineType, SymbolKind.NamedType);
            start.RegisterOperationAction(ExamineState, OperationKind.PropertyReference);
            start.RegisterOperationAction(ExamineCall, OperationKind.Invocation);
            start.RegisterOperationAction(IndexCheck.Examine, OperationKind.Invocation);
            start.RegisterOperationAction(TransactionCheck.Examine, OperationKind.Invocation);
            start.RegisterOperationBlockAction(ExamineRandomness);
            start.RegisterSymbolStartAction(QueryFieldCheck.Begin, SymbolKind.NamedType);
            start.RegisterSymbolStartAction(CompensationCheck.Begin, SymbolKind.NamedType);
            LostWorkCheck.Register(start);
            WorkerCheck.Register(start);
        });
    }

    private static void ExamineType(SymbolAnalysisContext context)
    {
        var type = (INamedTypeSymbol)context.Symbol;
        var found = type.IsActorInterface() ? InterfaceCheck.Of(type) : Misplaced(type);
        foreach (var one in type.IsActorClass() ? found.Concat(InterfaceCheck.Clashes(type)) : found)
            context.ReportDiagnostic(one);
    }

    /// <summary>Callers know only the interface. Repeating its attribute on the class does no harm.</summary>
    private static IEnumerable<Diagnostic> Misplaced(INamedTypeSymbol type) =>
        from method in type.GetMembers().OfType<IMethodSymbol>()
        where method.IsReadOnly() || method.IsOneWay() || IsRenamed(method)
        let call = CallOf(method)
        let attribute = method.IsReadOnly() && call?.IsReadOnly() != true ? "ReadOnly"
            : method.IsOneWay() && call?.IsOneWay() != true ? "OneWay"
            : IsRenamed(method) && (call is null || NamesOf(call) != NamesOf(method)) ? "StoredName"
            : null
        where attribute is not null
        select InterfaceCheck.At(
            InterfaceRules.Attribute,
            method,
            $"[{attribute}] has no effect on {method.FullName()}; move it to the method of the actor's interface");

    private static bool IsRenamed(IMethodSymbol method) =>
        method.Parameters.Prepend<ISymbol>(method).Any(one => one.GivenName() is not null);

    private static string NamesOf(IMethodSymbol method) =>
        string.Join(" ", method.Parameters.Prepend<ISymbol>(method).Select(one => one.GivenName()));

    private static IMethodSymbol? CallOf(IMethodSymbol method) =>
        method.ContainingType.AllCalls().FirstOrDefault(call => method.Is(method.ContainingType.ImplementationOf(call)));

    private static void ExamineState(OperationAnalysisContext context)
    {
        var reference = (IMemberReferenceOperation)context.Operation;
        if (!reference.Member.IsOfActor("State")) return;
        while (reference.Parent is IMemberReferenceOperation outer && outer.Instance == reference && !reference.IsWritten())
            reference = outer;
        if (reference.IsWritten() && context.ContainingSymbol is IMethodSymbol method && CallOf(method)?.IsReadOnly() == true)
            context.ReportDiagnostic(Diagnostic.Create(
                InterfaceRules.Change,
                reference.Syntax.GetLocation(),
                $"{method.FullName()} is [ReadOnly], so this change is not stored; remove the attribute, or change a copy"));
    }

    /// <summary>The receiver keeps the first run's command, so the caller and the receiver would know different values.</summary>
    private static void ExamineRandomness(OperationBlockAnalysisContext context)
    {
        if (context.OwningSymbol is not IMethodSymbol method || !method.ContainingType.IsActorClass()) return;
        var operations = context.OperationBlocks.SelectMany(block => block.Descendants()).ToArray();
        if (operations.Any(one => one is IInvocationOperation { TargetMethod.Name: "WhenAll" or "WhenAny" or "WhenEach" }))
        {
            foreach (var drawn in operations.Where(IsBranch).SelectMany(one => one.Descendants()).Where(Draws).Distinct())
                context.ReportDiagnostic(Diagnostic.Create(
                    InterfaceRules.Unrepeatable,
                    drawn.Syntax.GetLocation(),
                    $"Another parallel branch may get this value if {method.FullName()} runs again; draw it before they begin"));
        }

        if (!operations.OfType<IInvocationOperation>().Any(ActorSymbols.AwaitsCommand)) return;
        foreach (var operation in operations)
        {
            if (RandomSourceOf(operation) is not var (source, instead)) continue;
            context.ReportDiagnostic(Diagnostic.Create(
                InterfaceRules.Unrepeatable,
                operation.Syntax.GetLocation(),
                $"{source} differs if {method.FullName()} runs again on a new leader, but the actors that it awaits keep what "
                + $"they got first; use {instead}"));
        }
    }

    private static bool IsBranch(IOperation operation) =>
        operation is IAnonymousFunctionOperation { Symbol.IsAsync: true } or ILocalFunctionOperation { Symbol.IsAsync: true };

    private static bool Draws(IOperation operation) =>
        ((operation as IInvocationOperation)?.TargetMethod ?? (operation as IPropertyReferenceOperation)?.Member) is
        { Name: "NewGuid" or "Random" } member && member.ContainingType.IsNamed("Raft.ReplicatedActors", "ActorContext");

    private static (string Source, string Instead)? RandomSourceOf(IOperation operation) => operation switch
    {
        IInvocationOperation { TargetMethod: { Name: "NewGuid" or "CreateVersion7" } method }
            when method.ContainingType.IsNamed("System", "Guid") => ($"Guid.{method.Name}", "Context.NewGuid()"),
        IPropertyReferenceOperation { Property: { Name: "Shared" } shared }
            when shared.ContainingType.IsNamed("System", "Random") => ("Random.Shared", "Context.Random"),
        IObjectCreationOperation { Arguments.Length: 0 } created
            when created.Type.IsNamed("System", "Random") => ("new Random()", "Context.Random"),
        _ => null,
    };

    /// <summary>Only a class that nothing can derive from says which handler a message needs.</summary>
    private static void ExamineCall(OperationAnalysisContext context)
    {
        var call = (IInvocationOperation)context.Operation;
        var owner = call.TargetMethod.ContainingType;
        var actor = owner.IsNamed("Raft.ReplicatedActors", "ActorHandle") ? owner.TypeArguments[0]
            : owner.IsNamed("Raft.ReplicatedActors", "ActorContext") ? call.TargetMethod.TypeArguments.FirstOrDefault()
            : null;
        var sent = call.Arguments.FirstOrDefault(one => one.Parameter?.Name is "command" or "query" or "message")?.Value;
        while (sent is IConversionOperation conversion) sent = conversion.Operand;
        if (actor is not INamedTypeSymbol type || sent?.Type is not INamedTypeSymbol message) return;
        if (!(message.IsSealed || sent is IObjectCreationOperation) || message.ContainingType?.BaseType?.Name == "ActorProxy")
            return;
        var handlers = type.AndBases().SelectMany(one => one.GetMembers("Handle")).OfType<IMethodSymbol>();
        if (!handlers.Any(handler => message.Is(handler.Parameters.FirstOrDefault()?.Type)))
            context.ReportDiagnostic(Diagnostic.Create(
                InterfaceRules.Unhandled,
                sent.Syntax.GetLocation(),
                $"{type.Name} does not handle {message.Name}; send it to another actor, or add a method Handle({message.Name})"));
    }
}
