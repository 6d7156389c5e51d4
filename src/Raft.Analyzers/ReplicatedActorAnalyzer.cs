using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;
using Raft.Analyzers.Generators;

namespace Raft.Analyzers;

/// <summary>
/// Reports data that a replicated actor would lose. Its handlers run once, on the leader, so they may use clocks, random
/// numbers and services.
/// </summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class ReplicatedActorAnalyzer : DiagnosticAnalyzer
{
    internal const string Actor = "Raft.ReplicatedActors.ReplicatedActor`1";

    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } =
        [ActorRules.Field, ActorRules.Member, ActorRules.Untyped, ActorRules.Derived, ActorRules.Comparer, ActorRules.Shared];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterCompilationStartAction(compilation =>
        {
            if (compilation.Compilation.GetTypeByMetadataName(Actor) is not { } actor) return;
            CallGraph.Examine(compilation, (graph, report) => Examine(graph, actor, report));
        });
    }

    private static void Examine(CallGraph graph, INamedTypeSymbol baseClass, Reporter report)
    {
        (INamedTypeSymbol Class, ITypeSymbol State)[] actors =
        [
            .. from type in graph.Types
               from withState in type.BaseType.AndBases().Where(one => one.OriginalDefinition.Is(baseClass))
               select (type, withState.TypeArguments[0]),
        ];
        if (actors.Length == 0) return;
        var (facts, shared) = (new ProgramFacts(), new SharedObjects(graph));
        foreach (var operation in graph.AllCode)
        {
            facts.Add(operation, graph.OwnerOf(operation));
            if (operation is IFieldReferenceOperation or IPropertyReferenceOperation)
                shared.Add((IMemberReferenceOperation)operation);
        }

        foreach (var (actor, _) in actors)
        {
            foreach (var member in actor.Fields().Where(field => IsLost(actor, field, facts)).Select(field => field.Member()))
                ActorRules.ReportLost(member, member.Locations[0], report, !facts.IsAssigned(member) && !facts.IsChanged(member));
            foreach (var member in OwnObjects.ChangedIn(graph, actor)) ActorRules.ReportLost(member, member.Locations[0], report);
            foreach (var parameter in actor.AndBases().SelectMany(Symbols.ConstructorParameters))
            {
                if (facts.IsAssigned(parameter) && parameter.IsPrimaryParameter())
                    ActorRules.ReportLost(parameter, parameter.Locations[0], report);
            }
        }

        var counters = actors.SelectMany(actor => StaticCounters.In(graph, actor.Class, actor.State));
        foreach (var counter in counters.Distinct(SymbolEqualityComparer.Default))
            ActorRules.ReportLost(counter, counter.Locations[0], report);
        foreach (var use in shared.In(actors.Select(actor => actor.State), facts))
            report(ActorRules.Shared, use.Syntax.GetLocation(), [use.Member.FullName()]);
        if (facts.HasOwnCodec) return;
        var stored = new StoredTypes(facts, report);
        foreach (var (_, state) in actors) stored.Examine(state);
        foreach (var handler in actors.SelectMany(actor => actor.Class.GetMembers("Handle")).OfType<IMethodSymbol>())
        {
            if (handler is not { DeclaredAccessibility: Accessibility.Public, Parameters.Length: > 0 }) continue;
            stored.Examine(handler.Parameters[0].Type);
            stored.Examine(handler.ReturnType);
        }

        foreach (var call in actors.SelectMany(actor => actor.Class.AllCalls()))
        {
            foreach (var type in call.Parameters.Select(one => one.Type).Append(call.ReturnType)) stored.Examine(type);
        }
    }

    private static bool IsLost(INamedTypeSymbol actor, IFieldSymbol field, ProgramFacts facts)
    {
        if (field.Has("NotStored") || field.Member().Has("NotStored")) return false;
        var isInjected = actor.ConstructorParameters().Concat(field.ContainingType.ConstructorParameters())
            .Any(parameter => parameter.Type.Is(field.Type));
        return !field.IsReadOnly || (!isInjected && field.Type.IsCollection() && facts.IsChanged(field.Member()));
    }
}
