using Microsoft.CodeAnalysis;

namespace Raft.Analyzers.Generators;

/// <summary>
/// Finds an indexed member that depends on its process. The start sees the values of static tables, but not what an object such
/// as a regular expression was made from.
/// </summary>
internal static class IndexInputCheck
{
    public static void Examine(CallGraph graph, Reporter report)
    {
        var properties = graph.Types.SelectMany(type => type.GetMembers()).OfType<IPropertySymbol>();
        foreach (var index in properties.Where(IndexCheck.IsMarked))
        {
            var code = graph.Reach(
                graph.CodeOf(index.GetMethod), follows: call => !Telemetry.Is(call), further: use => InitialValuesOf(graph, use));
            foreach (var operation in code)
            {
                if (InputOf(graph, operation) is not { } input) continue;
                report(
                    InterfaceRules.Unstored,
                    operation.Where(),
                    $"The index {index.FullName()} depends on {input}, which can change while the stored state does not; store "
                    + "the value in a handler, or compare in the search");
            }
        }
    }

    private static string? InputOf(CallGraph graph, IOperation operation) => Members.Find(operation) is var (rule, what)
        ? rule.Equals(Rules.Clock) || rule.Equals(Rules.Randomness) || rule.Equals(Rules.Outside) ? what : null
        : IsInitializer(graph.OwnerOf(operation)) && ValueFlow.Named(operation) is { IsStatic: true } member
            && !operation.IsAssigned() && !member.ContainingType.IsOfDotNet()
            && member is IFieldSymbol { IsReadOnly: false, IsConst: false } or IPropertySymbol { SetMethod: not null }
            ? member.FullName()
            : null;

    private static bool IsInitializer(ISymbol owner) =>
        owner is IFieldSymbol or IPropertySymbol or IMethodSymbol { MethodKind: MethodKind.StaticConstructor } && owner.IsStatic;

    /// <summary>Any code of a static constructor may fill a table. An ignored member begins anew at each read.</summary>
    private static IEnumerable<IOperation> InitialValuesOf(CallGraph graph, IOperation use) =>
        ValueFlow.Named(use) switch
        {
            { IsStatic: true } member => member.ContainingType.StaticConstructors.Append(member).SelectMany(graph.CodeOf),
            (IFieldSymbol or IPropertySymbol) and var member when member.IsGivenUp() => graph.CodeOf(member),
            _ => [],
        };
}
