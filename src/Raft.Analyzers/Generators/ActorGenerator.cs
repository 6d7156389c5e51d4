using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Raft.Analyzers.Generators;

/// <summary>
/// Writes a proxy for each interface of actors, and lists the classes of actors, so that a host finds them. An interface with a
/// mistake gets no proxy: <see cref="ActorInterfaceAnalyzer"/> reports it.
/// </summary>
[Generator(LanguageNames.CSharp)]
public sealed class ActorGenerator : IIncrementalGenerator
{
    private const string Attributes = $"global::{ActorSymbols.Namespace}";

    /// <summary>Marks the simulation's assembly, whose actors no service that references it should host.</summary>
    private const string KeepsActors = "Raft.KeepsActors";

    /// <inheritdoc/>
    public void Initialize(IncrementalGeneratorInitializationContext context)
    {
        var types = context.SyntaxProvider
            .CreateSyntaxProvider(
                static (node, _) => node is InterfaceDeclarationSyntax or ClassDeclarationSyntax
                    && ((TypeDeclarationSyntax)node).BaseList is not null,
                SourceOf)
            .Where(static found => found.Text is not null)
            .Collect();
        var references = context.CompilationProvider.Select(static (compilation, _) => ReferencesOf(compilation));
        context.RegisterSourceOutput(types.Combine(references), static (output, found) =>
        {
            // A partial type is found once for each part. Names of files must differ by more than their case.
            var all = found.Left.Distinct().OrderBy(one => one.Text, StringComparer.Ordinal).ToArray();
            var proxies = all.Where(one => one.Interface is not null).ToArray();
            for (var i = 0; i < proxies.Length; i++) output.AddSource($"{proxies[i].Interface}.{i}.g.cs", proxies[i].Text!);
            var listed = string.Concat(all.Except(proxies).Select(one => one.Text)) + found.Right;
            if (listed.Length > 0) output.AddSource("Actors.g.cs", ProxySource.Header + listed);
        });
    }

    private static (string? Interface, string? Text) SourceOf(GeneratorSyntaxContext found, CancellationToken cancellationToken)
    {
        if (found.SemanticModel.GetDeclaredSymbol(found.Node, cancellationToken) is not INamedTypeSymbol type) return default;
        if (type.IsActorInterface())
            return type.AllInterfaces.Prepend(type).Where(ActorSymbols.IsActorInterface).SelectMany(InterfaceCheck.Of).Any()
                ? default
                : (type.Name, ProxySource.Of(type));
        return type.IsAbstract || !type.IsVisible() ? default
            : type.IsActorClass() ? (null, ClassOf(type, found.SemanticModel.Compilation, cancellationToken))
            : type.IsWorkflowClass() || type.IsWorkerClass()
                ? (null, $"[assembly: {Attributes}.ActorClass(typeof({ProxySource.OpenNameOf(type)}))]\n")
            : default;
    }

    private static string ClassOf(INamedTypeSymbol actor, Compilation compilation, CancellationToken cancellationToken)
    {
        var activation = actor.AndBases().SelectMany(one => one.GetMembers("OnActivateAsync")).OfType<IMethodSymbol>()
            .Where(method => method.IsOverride).Take(1);
        var synchronous = actor.AllCalls().Select(call => (call.Name, Method: actor.ImplementationOf(call)))
            .Concat(activation.Select(method => (method.Name, Method: (IMethodSymbol?)method)))
            .GroupBy(one => one.Name, one => one.Method)
            .Where(overloads => overloads.All(method => Waiting.NeverWaits(method, compilation, cancellationToken)))
            .Select(overloads => $", \"{overloads.Key}\"");
        return $"[assembly: {Attributes}.ActorClass(typeof({ProxySource.OpenNameOf(actor)}){string.Concat(synchronous)})]\n"
            + Marks("ActorSetter", actor, method => Setters.IsSetter(method, compilation))
            + Marks(
                "ActorRelay",
                actor,
                method => Waiting.WaitsOnlyForActors(method, compilation, cancellationToken)
                    && !Waiting.NeverWaits(method, compilation, cancellationToken),
                method => Waiting.InterfacesCalledBy(method!, compilation, cancellationToken))
            + MistakesOf(actor, compilation)
            + ActorOutline.AttributeOf(actor);
    }

    /// <summary>Returns the handlers by the names under which a host looks them up. Overloads share a name.</summary>
    private static IEnumerable<IGrouping<string, IMethodSymbol?>> HandlersOf(INamedTypeSymbol actor)
    {
        var calls = actor.AllCalls().Select(call => (call.Name, Method: actor.ImplementationOf(call)));
        var handlers = actor.AndBases().SelectMany(one => one.GetMembers("Handle")).OfType<IMethodSymbol>()
            .Where(method => method.Parameters.Length > 0)
            .Select(method => (Name: $"Handle({method.Parameters[0].Type.Name})", Method: (IMethodSymbol?)method));
        return calls.Concat(handlers).GroupBy(one => one.Name, one => one.Method);
    }

    private static string Marks(
        string attribute, INamedTypeSymbol actor, Func<IMethodSymbol?, bool> holds,
        Func<IMethodSymbol?, IEnumerable<string>>? details = null) => string.Concat(
        from handler in HandlersOf(actor)
        where handler.All(holds)
        let texts = string.Join("\", \"", handler.SelectMany(one => details?.Invoke(one) ?? []).Distinct().Prepend(handler.Key))
        select $"[assembly: {Attributes}.{attribute}(typeof({ProxySource.OpenNameOf(actor)}), \"{texts}\")]\n");

    private static string MistakesOf(INamedTypeSymbol actor, Compilation compilation) => string.Concat(
        from handler in HandlersOf(actor)
        let mistakes = handler.Select(method => StructCopies.MistakeIn(method, compilation, [])).ToArray()
        where mistakes.All(mistake => mistake is not null)
        select $"[assembly: {Attributes}.ActorMistake(typeof({ProxySource.OpenNameOf(actor)}), \"{handler.Key}\", "
            + $"{SymbolDisplay.FormatLiteral($"{mistakes[0]}.", quote: true)})]\n");

    private static string ReferencesOf(Compilation compilation) => string.Concat(
        from assembly in compilation.SourceModule.ReferencedAssemblySymbols
        where assembly.GetAttributes().Any(one => one.AttributeClass.IsNamed(ActorSymbols.Namespace, "ActorClassAttribute")
            || one.AttributeClass.IsNamed(ActorSymbols.Namespace, "ActorAssemblyAttribute"))
        where !assembly.Attributes("AssemblyMetadata").Any(one => one.ConstructorArguments[0].Value is KeepsActors)
        select $"[assembly: {Attributes}.ActorAssembly({SymbolDisplay.FormatLiteral(assembly.Name, quote: true)})]\n");
}
