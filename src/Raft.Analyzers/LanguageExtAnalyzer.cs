using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers;

/// <summary>
/// Warns about a call that goes to LanguageExt although the project never names that library. Akka.Persistence.Sql brings it, and
/// its extension methods are in the global namespace, where they win over those of LINQ and of the user. The journals' packages
/// can't hide it, because programs of earlier releases may use it.
/// </summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class LanguageExtAnalyzer : DiagnosticAnalyzer
{
    private static readonly DiagnosticDescriptor Rule = new(
        "RAFT101",
        "A call goes to LanguageExt",
        "{0} is a method of LanguageExt, which the journal's package brings; to use your own or LINQ's, reference "
        + "LanguageExt.Core with ExcludeAssets=\"compile\", or else add \"using LanguageExt;\"",
        "Usage",
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        helpLinkUri: "docs/install.md#what-the-packages-add-to-a-project");

    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } = [Rule];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterCompilationStartAction(start =>
        {
            if (!start.Compilation.ReferencedAssemblyNames.Any(assembly => assembly.Name == "Raft.Actors.Sql")) return;
            var isImported = new Lazy<bool>(() => start.Compilation.SyntaxTrees.Any(Imports));
            start.RegisterOperationAction(
                call =>
                {
                    var method = ((IInvocationOperation)call.Operation).TargetMethod;
                    if (IsGlobalExtension(method) && !isImported.Value)
                        call.ReportDiagnostic(Diagnostic.Create(Rule, call.Operation.Syntax.GetLocation(), method.FullName()));
                },
                OperationKind.Invocation);
        });
    }

    private static bool IsGlobalExtension(IMethodSymbol method) =>
        method is { IsExtensionMethod: true, ContainingAssembly.Name: "LanguageExt.Core" }
        && method.ContainingNamespace.IsGlobalNamespace;

    private static bool Imports(SyntaxTree file) => file.GetRoot()
        .DescendantNodes(node => node is CompilationUnitSyntax or BaseNamespaceDeclarationSyntax)
        .OfType<UsingDirectiveSyntax>()
        .Any(directive => directive.DescendantTokens().Any(token => token.ValueText == "LanguageExt"));
}
