using System.IO.Hashing;
using System.Text;
using Akka.Actor;
using Akka.Actor.Setup;
using Raft.Actors.Configuration;
using Raft.Actors.Inspection;
using Raft.Actors.Stores;

namespace Raft.Actors.Groups;

/// <summary>Passes the engine of state stores into an ActorSystem. Without one, every state is in memory.</summary>
/// <param name="engine">Returns the stores of one replica.</param>
/// <param name="hasLocalJournal">Whether the journal is in its folder, so that a store there lasts as long.</param>
internal sealed class StateStoreSetup(Func<StorePlace, IStoreFolder> engine, bool hasLocalJournal) : Setup
{
    /// <summary>The folder of the stores within that of the journal.</summary>
    public const string FolderName = "state-stores";

    private readonly DiskBudget _budget = new();

    /// <summary>Returns the stores of a node; null if it can have none.</summary>
    /// <exception cref="RaftConfigurationException">The store is to be durable, and can't be.</exception>
    public static IStoreFolder? FolderOf(ActorSystem system, RaftSettings settings)
    {
        var (setup, mode) = (Of(system), settings.StateStore);
        var obstacle = setup is null || JournalSetup.FolderOf(system) is null ? "the journal has no folder: give it one"
            : settings.Keys is not null ? "a signature can't cover a state store: turn the signed log off"
            : null;
        if (mode == StateStoreMode.Durable && obstacle is not null)
            throw new RaftConfigurationException($"raft.state-store is durable, but {obstacle}, or use cache.");
        if (mode == StateStoreMode.Auto)
            mode = obstacle is null && setup!.HasLocalJournal ? StateStoreMode.Durable : StateStoreMode.Cache;
        return setup?.Engine(new StorePlace(PathOf(system, settings.PersistenceId), settings.StateCacheBytes)
        {
            IsDurable = mode == StateStoreMode.Durable,
            IsOff = mode == StateStoreMode.Off,
            Budget = setup._budget.ShareOf(settings.PersistenceId),
        });
    }

    /// <summary>Deletes the stores of a node that has stopped, and whose journal is being deleted.</summary>
    public static void Delete(ActorSystem system, string persistenceId)
    {
        Of(system)?._budget.Remove(persistenceId);
        if (PathOf(system, persistenceId) is { } path) Of(system)?.Engine(new StorePlace(path, CacheBytes: 0)).DeleteAllBut();
    }

    private Func<StorePlace, IStoreFolder> Engine => engine;

    private bool HasLocalJournal => hasLocalJournal;

    private static StateStoreSetup? Of(ActorSystem system) =>
        system.Settings.Setup.Get<StateStoreSetup>() is { HasValue: true } setup ? setup.Value : null;

    /// <summary>The hash tells names apart that a file system takes for the same, because they differ only in case.</summary>
    private static string? PathOf(ActorSystem system, string persistenceId) => JournalSetup.FolderOf(system) is { } folder
        ? Path.Combine(folder, FolderName, $"{persistenceId.Replace('/', '-')}.{HashOf(persistenceId):x8}")
        : null;

    private static uint HashOf(string name) => XxHash32.HashToUInt32(Encoding.UTF8.GetBytes(name));
}
