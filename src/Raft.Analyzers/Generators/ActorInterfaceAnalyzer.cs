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
        InterfaceRules.Bypassed, InterfaceRules.Uncreated, InterfaceRules.Unstored,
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
            start.RegisterOperationAction(ExamineCall, OperationKind.Invocation);
            start.RegisterOperationAction(IndexCheck.Examine, OperationKind.Invocation);
            LostWorkCheck.Register(start);
            CallGraph.Examine(start, FollowCalls);
        });
    }

    private static void FollowCalls(CallGraph graph, Reporter report)
    {
        IndexInputCheck.Examine(graph, report);
        var actors = graph.Types.Where(ActorSymbols.IsActorClass).ToArray();
        foreach (var actor in actors)
        {
            QueryChangeCheck.Examine(graph, actor, report);
            QueryFieldCheck.Examine(graph, actor, report);
            TransactionCheck.Examine(graph, actor, report);
            foreach (var handler in actor.Handlers()) CreationCheck.Examine(graph, actor, handler, report);
            foreach (var handler in actor.Handlers().Where(handler => !handler.IsTransaction()))
            {
                RerunCheck.Examine(graph, handler, report);
                CompensationCheck.Examine(graph, handler, report);
            }
        }

        if (actors.Length == 0) return;
        new UnawaitedWorkCheck(graph).Examine(report);
        WorkerCheck.Examine(graph, report);
    }

    private static void ExamineType(SymbolAnalysisContext context)
    {
        var type = (INamedTypeSymbol)context.Symbol;
        var found = type.IsActorInterface() ? InterfaceCheck.Of(type) : Misplaced(type);
        foreach (var one in type.IsActorClass() ? found.Concat(InterfaceCheck.Clashes(type)) : found)
            context.ReportDiagnostic(one);
        foreach (var one in StatelessCheck.Of(type)) context.ReportDiagnostic(one);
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
