using Raft.ReplicatedActors.Kinds;

namespace Raft.ReplicatedActors.Clients;

/// <summary>Lets an injected client find the asynchronous handler that uses it, and act as that handler's context does.</summary>
internal static class AmbientCalls
{
    private static readonly AsyncLocal<(ActorCatalog Catalog, Func<IActorCalls?> Calls)> Current = new();

    /// <summary>A handler starts. This lasts until the calling asynchronous method ends.</summary>
    /// <param name="catalog">The actors to which it belongs.</param>
    /// <param name="calls">Returns what sends its calls; null when it has returned, for work that it has left behind.</param>
    public static void Enter(ActorCatalog catalog, Func<IActorCalls?> calls) => Current.Value = (catalog, calls);

    /// <summary>Returns what sends the calls of the running handler; null if none of these actors is running.</summary>
    public static IActorCalls? Of(ActorCatalog catalog) =>
        Current.Value is var current && current.Catalog == catalog ? current.Calls() : null;
}
