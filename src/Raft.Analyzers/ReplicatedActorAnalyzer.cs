using System.Collections.Concurrent;
using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Raft.Analyzers.Generators;

namespace Raft.Analyzers;

/// <summary>
/// Warns about data that a replicated actor would lose. Its handlers run once, on the leader, so they may use clocks, random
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
            var actors = new ConcurrentBag<(INamedTypeSymbol Class, ITypeSymbol State)>();
            var (facts, shared) = (new ProgramFacts(), new SharedObjects());
            compilation.RegisterSymbolAction(
                found =>
                {
                    var type = (INamedTypeSymbol)found.Symbol;
                    if (type.BaseType.AndBases().FirstOrDefault(one => one.OriginalDefinition.Is(actor)) is { } withState)
                        actors.Add((type, withState.TypeArguments[0]));
                },
                SymbolKind.NamedType);
            compilation.RegisterOperationAction(found => facts.Add(found.Operation, found.ContainingSymbol), ProgramFacts.Kinds);
            compilation.RegisterOperationAction(use => shared.Add(use.Operation, use.ContainingSymbol), SharedObjects.Kinds);
            compilation.RegisterCompilationEndAction(end => Examine(end, [.. actors], facts, shared));
        });
    }

    private static void Examine(
        CompilationAnalysisContext context,
        (INamedTypeSymbol Class, ITypeSymbol State)[] actors,
        ProgramFacts facts,
        SharedObjects shared)
    {
        // Several classes may inherit one member.
        var reported = new HashSet<(string, Location, string)>();
        void Report(DiagnosticDescriptor rule, Location where, string[] arguments)
        {
            if (reported.Add((rule.Id, where, string.Join(" ", arguments))))
                context.ReportDiagnostic(Diagnostic.Create(rule, where, [.. arguments]));
        }

        foreach (var (actor, _) in actors)
        {
            foreach (var member in actor.Fields().Where(field => IsLost(actor, field, facts)).Select(field => field.Member()))
                Report(ActorRules.Field, member.Locations[0], [member.FullName()]);
        }

        foreach (var use in shared.In(actors.Select(actor => actor.State)))
            Report(ActorRules.Shared, use.Syntax.GetLocation(), [use.Member.FullName()]);
        if (facts.HasOwnCodec) return;
        var stored = new StoredTypes(facts, Report);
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
