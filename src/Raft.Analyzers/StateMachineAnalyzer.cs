using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Raft.Analyzers.Generators;

namespace Raft.Analyzers;

/// <summary>Reports nondeterministic code that a state machine runs, wherever it is in the compilation.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class StateMachineAnalyzer : DiagnosticAnalyzer
{
    private const string StateMachine = "Raft.Actors.StateMachines.IStateMachine";

    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } =
    [
        Rules.Clock, Rules.Randomness, Rules.Outside, Rules.Asynchrony, Rules.Culture, Rules.Hashes, ActorRules.Field,
        InterfaceRules.Change,
    ];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterCompilationStartAction(start =>
        {
            if (start.Compilation.GetTypeByMetadataName(StateMachine) is not { } machine) return;
            start.Options.AnalyzerConfigOptionsProvider.GlobalOptions
                .TryGetValue("build_property.InvariantGlobalization", out var isInvariant);
            var hasCultures = !"true".Equals(isInvariant, StringComparison.OrdinalIgnoreCase);
            CallGraph.Examine(start, (graph, report) =>
            {
                foreach (var type in graph.Types.Where(type => type.AllInterfaces.Any(machine.Is)))
                    new DeterminismCheck(graph, type).Examine(report, hasCultures);
            });
        });
    }
}
