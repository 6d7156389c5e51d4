using Raft.Actors.StateMachines;

namespace Raft.ReplicatedActors.Protocol;

/// <summary>
/// Tells a replica with a read lease which actor a query reads, and which actors an entry changes. It lists what is known to be
/// confined to some actors, so any other query waits for all entries, and any other entry holds up all queries.
/// </summary>
internal static class ActorScopes
{
    public static readonly ReadScopes All = new(OfQuery, OfCommand);

    /// <summary>
    /// A search needs the leader's view of its indexes, and a poll its prompt news. A call says by itself where it may go.
    /// </summary>
    public static bool IsForAnyReplica(ReadOnlyMemory<byte> query) => Entries.ParseQuery(query)?.List is not null;

    private static string? OfQuery(ReadOnlyMemory<byte> query) =>
        Entries.ParseQuery(query)?.Call is { } call ? ActorKey.Of(call.Kind, call.Name) : null;

    /// <summary>A transaction has a change for each of its actors.</summary>
    private static IEnumerable<string>? OfCommand(ReadOnlyMemory<byte> command) =>
        Entries.ParseCommand(command)?.Decision is { } decision && IsOfHandlers(decision)
            ? decision.Changes.Select(change => ActorKey.Of(change.Kind, change.Name))
            : null;

    /// <summary>Only a handler that has ended has an outcome. A decision in parts has its changes elsewhere.</summary>
    private static bool IsOfHandlers(Decision decision) =>
        decision is { Changes.Count: > 0, OutcomeCase: not 0, BytesInParts: 0, Resync: null, Detach: null };
}
