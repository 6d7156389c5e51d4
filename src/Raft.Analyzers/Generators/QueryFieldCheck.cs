using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Raft.Analyzers.Generators;

/// <summary>
/// Finds a cache that the commands of an actor keep and its queries read. Queries run on objects of their own, so they would
/// answer from a stale copy.
/// </summary>
internal static class QueryFieldCheck
{
    public static void Examine(CallGraph graph, INamedTypeSymbol actor, Reporter report)
    {
        IMemberReferenceOperation[] UsesIn(bool isReadOnly) =>
        [
            .. graph.Reach(actor.Handlers(isReadOnly).SelectMany(graph.CodeOf), Operations.IsOnThis)
                .OfType<IMemberReferenceOperation>().Where(use => use.IsOnThis() && use.Member.Has("NotStored")),
        ];

        // A field that the queries fill too is a cache of each object's own.
        var (inQueries, inCommands) = (UsesIn(isReadOnly: true), UsesIn(isReadOnly: false));
        foreach (var read in inQueries.Where(read => IsWrittenIn(inCommands, read) && !IsWrittenIn(inQueries, read)))
            report(
                InterfaceRules.Stale,
                read.Where(),
                $"A [ReadOnly] method runs on another object, and does not see what commands put into {read.Member.Name}; move "
                + "that into the state, or remove the attribute");
    }

    private static bool IsWrittenIn(IMemberReferenceOperation[] uses, IMemberReferenceOperation read) =>
        uses.Any(use => use.Member.OriginalDefinition.Is(read.Member.OriginalDefinition) && use.IsWritten());
}
