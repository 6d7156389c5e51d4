using Akka.Hosting;
using Raft.Actors.Groups;

namespace Raft.Actors.RocksDb;

/// <summary>Gives an ActorSystem of Akka.Hosting its state stores.</summary>
internal static class RocksHosting
{
    /// <param name="builder">The ActorSystem's builder.</param>
    /// <param name="hasLocalJournal">Whether the journal is in its folder; null to leave that to the call that adds one.</param>
    public static AkkaConfigurationBuilder WithStateStores(this AkkaConfigurationBuilder builder, bool? hasLocalJournal)
    {
        if (hasLocalJournal is null && builder.Setups.Any(setup => setup is StateStoreSetup)) return builder;
        builder.Setups.RemoveWhere(setup => setup is StateStoreSetup);
        return builder.AddSetup(new StateStoreSetup(
            place => new RocksFolder(place, () => ProcessStores.Shared(place.CacheBytes)), hasLocalJournal == true));
    }
}
