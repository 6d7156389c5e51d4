using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers;

/// <summary>
/// Warns about nondeterministic code in a state machine. It looks at all members of the class, because its node calls them; not
/// at other classes that they call.
/// </summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class StateMachineAnalyzer : DiagnosticAnalyzer
{
    private const string StateMachine = "Raft.Actors.StateMachines.IStateMachine";

    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } =
        [Rules.Clock, Rules.Randomness, Rules.Outside, Rules.Asynchrony, Rules.Culture, Rules.Hashes];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterCompilationStartAction(compilation =>
        {
            if (compilation.Compilation.GetTypeByMetadataName(StateMachine) is not { } machine) return;
            compilation.RegisterSymbolStartAction(
                type =>
                {
                    var interfaces = ((INamedTypeSymbol)type.Symbol).AllInterfaces;
                    if (interfaces.Contains(machine, SymbolEqualityComparer.Default))
                        type.RegisterOperationAction(Examine, Kinds);
                },
                SymbolKind.NamedType);
        });
    }

    private static readonly OperationKind[] Kinds =
    [
        OperationKind.Invocation,
        OperationKind.PropertyReference,
        OperationKind.ObjectCreation,
        OperationKind.Loop,
        OperationKind.Interpolation,
        OperationKind.Await,
    ];

    private static void Examine(OperationAnalysisContext context)
    {
        var found = context.Operation switch
        {
            IAwaitOperation => (Rules.Asynchrony, "await"),
            IForEachLoopOperation loop => Members.Unordered(Unconverted(loop.Collection)),
            IInterpolationOperation part => Members.Formatted(part.Expression.Type, "An interpolated"),
            IInvocationOperation call => Members.Find(call.TargetMethod),
            IPropertyReferenceOperation property => Members.Find(property.Property),
            IObjectCreationOperation { Constructor: { } constructor } => Members.Find(constructor),
            _ => null,
        };
        if (found is var (rule, what))
            context.ReportDiagnostic(Diagnostic.Create(rule, context.Operation.Syntax.GetLocation(), what));
    }

    private static ITypeSymbol? Unconverted(IOperation collection) =>
        (collection is IConversionOperation conversion ? conversion.Operand : collection).Type;
}
