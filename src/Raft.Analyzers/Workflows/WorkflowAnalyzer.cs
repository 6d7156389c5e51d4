using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;
using Raft.Analyzers.Generators;

namespace Raft.Analyzers.Workflows;

/// <summary>Reports what a replay of a workflow would not repeat, and what a handler can't do with a workflow.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class WorkflowAnalyzer : DiagnosticAnalyzer
{
    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } =
    [
        WorkflowRules.Differs, WorkflowRules.Outside, WorkflowRules.Dropped, WorkflowRules.InStep, WorkflowRules.Lost,
        WorkflowRules.Captured, WorkflowRules.Misplaced, WorkflowRules.Cleanup, WorkflowRules.Repeated, WorkflowRules.LateUndo,
    ];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterCompilationStartAction(start =>
        {
            if (start.Compilation.GetTypeByMetadataName($"{ActorSymbols.Workflows}.Workflow") is not null)
                CallGraph.Examine(start, Examine);
        });
    }

    private static void Examine(CallGraph graph, Reporter report)
    {
        foreach (var code in graph.Types.Where(ActorSymbols.IsWorkflowClass).Select(type => new WorkflowCode(graph, type)))
        {
            new ValueCheck(graph, code).Examine(report);
            WaitCheck.Examine(code, report);
            CleanupCheck.Examine(code, report);
            new RepetitionCheck(graph, code).Examine(report);
            new BranchCheck(graph, code).Examine(report);
            new StepCheck(graph, code).Examine(report);
            new CaptureCheck(graph, code).Examine(report);
        }

        foreach (var actor in graph.Types.Where(ActorSymbols.IsActorClass)) ExamineHandlers(graph, actor, report);
    }

    /// <summary>A service may have other callers, so only the actor's own code and static helpers count.</summary>
    private static void ExamineHandlers(CallGraph graph, INamedTypeSymbol actor, Reporter report)
    {
        IEnumerable<IInvocationOperation> CallsOf(IEnumerable<ISymbol> members) => graph
            .Reach(members.SelectMany(graph.CodeOf), use => use.Receiver() is null || use.IsOnThis())
            .OfType<IInvocationOperation>();
        var own = actor.GetMembers().Where(member => !member.IsStatic);
        foreach (var call in CallsOf(own).Where(one => one.TargetMethod.AwaitsWorkflow()))
            report(
                WorkflowRules.Misplaced,
                call.Where(),
                "A handler can't wait for a workflow, which may take days or call this actor; use StartAsync, and let the "
                + "workflow call the actor at its end");
        foreach (var query in actor.Handlers().Where(HandlesQuery).Concat(actor.Handlers(isReadOnly: true)))
        {
            foreach (var call in CallsOf([query]).Where(one => one.TargetMethod.TellsWorkflow() && !one.IsStored()))
                report(
                    WorkflowRules.Misplaced,
                    call.Where(),
                    $"{query.FullName()} is a query, and has no commit with which {call.TargetMethod.Name} could leave; use a "
                    + "command");
        }
    }

    private static bool HandlesQuery(IMethodSymbol handler) => handler is { Name: "Handle", Parameters.Length: > 0 }
        && handler.Parameters[0].Type.AllInterfaces.Any(one => one.IsNamed("Raft.ReplicatedActors", "IQuery"));
}
