using Microsoft.Extensions.DependencyInjection;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Indexes;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Search;
using Raft.Simulation.Clusters;
using Raft.Simulation.Handlers;

namespace Raft.Simulation.Shelving;

/// <summary>A build of the shelves.</summary>
internal abstract class ShelfBuild
{
    public const string Kind = "Shelf";

    public static ShelfBuild Plain { get; } = new With<PlainShelfState>();

    public static ShelfBuild Rows { get; } = new With<RowShelfState>();

    /// <summary>All runs share them.</summary>
    public abstract ActorCatalogs Catalogs { get; }

    public ActorCatalog Catalog => Catalogs.For(groups: 1);

    public KindIndexes Indexes => Catalog.Shapes.IndexesOf(Catalog.Find(Kind)!);

    public abstract ReplicatedActorsOptions NewOptions();

    /// <summary>Searches by the index that both builds have.</summary>
    public abstract IAsyncEnumerable<(string Name, ShelfState State)> FindAsync(IActorClient actors, int lowestLevel);

    private sealed class With<TState> : ShelfBuild
        where TState : ShelfState
    {
        public With() => Catalogs = new ActorCatalogs(NewOptions());

        public override ActorCatalogs Catalogs { get; }

        public override ReplicatedActorsOptions NewOptions() =>
            new ReplicatedActorsOptions { HandlerTimeout = TimeSpan.FromSeconds(3) }
                .Add<Shelf<TState>>(Kind).PlaceBy<Shelf<TState>>(name => name[..^1])
                .Project<Shelf<TState>, TState>("copy", services =>
                    services.GetRequiredService<ShelfCopy>().For<TState>(services.GetRequiredService<HostProcess>()));

        public override async IAsyncEnumerable<(string, ShelfState)> FindAsync(IActorClient actors, int lowestLevel)
        {
            var search = actors.States<Shelf<TState>, TState>().By(shelf => shelf.Level).AtLeast(lowestLevel);
            await foreach (var found in search.ConfigureAwait(false)) yield return (found.Name, found.State);
        }
    }
}
