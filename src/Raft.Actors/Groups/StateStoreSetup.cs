using System.Collections.Concurrent;
using System.IO.Hashing;
using System.Text;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Event;
using Raft.Actors.Configuration;
using Raft.Actors.Inspection;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;
using Raft.Actors.Stores;
using Raft.Actors.Tables;

namespace Raft.Actors.Groups;

/// <summary>Passes the engine of state stores into an ActorSystem. Without one, every state is in memory.</summary>
/// <param name="engine">Returns the stores of one replica.</param>
/// <param name="hasLocalJournal">Whether the journal is in its folder, so that a store there lasts as long.</param>
internal sealed class StateStoreSetup(Func<StorePlace, IStoreFolder> engine, bool hasLocalJournal) : Setup
{
    /// <summary>The folder of the stores within that of the journal.</summary>
    public const string FolderName = "state-stores";

    private readonly DiskBudget _budget = new();

    /// <summary>The stores of the replicas that have started, by their folders.</summary>
    private readonly ConcurrentDictionary<string, IStoreFolder> _started = new(StringComparer.Ordinal);

    /// <summary>Says why the engine can't be loaded, or null; null itself until a replica has asked for stores.</summary>
    private Task<string?>? _probe;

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
        if (setup is null) return null;
        var path = PathOf(system, settings.PersistenceId);
        var folder = setup.Engine(new StorePlace(path, settings.StateCacheBytes)
        {
            IsDurable = mode == StateStoreMode.Durable,
            IsOff = mode == StateStoreMode.Off,
            Budget = setup._budget.ShareOf(settings.PersistenceId),
        });
        if (path is not null) setup._started[path] = folder;
        if (mode != StateStoreMode.Off) setup.Probe(folder, Logging.GetLogger(system, typeof(StateStoreSetup)));
        return folder;
    }

    /// <summary>A replica no longer runs here, so its stores count as unused until it starts again.</summary>
    public static void OnStopped(ActorSystem system, string persistenceId)
    {
        if (PathOf(system, persistenceId) is { } path) Of(system)?._started.TryRemove(path, out _);
    }

    /// <summary>Deletes the stores of a journal that is being deleted. Those of another journal stay.</summary>
    /// <param name="system">The ActorSystem, whose node has stopped.</param>
    /// <param name="settings">The settings of any of its nodes.</param>
    /// <param name="persistenceId">The name of the journal.</param>
    /// <param name="journal">Its cluster, and the store that it names; null for none.</param>
    public static void Delete(
        ActorSystem system, RaftSettings settings, string persistenceId, (ClusterId? Cluster, long? Store) journal)
    {
        const string Why = "its replica is deleted";
        if (Of(system) is not { } setup) return;
        setup._budget.Remove(persistenceId);
        if (PathOf(system, persistenceId) is not { } path) return;
        var folder = setup.Engine(new StorePlace(path, settings.StateCacheBytes));
        var cleanup = new StoreCleanup(settings.NodeId, folder, Logging.GetLogger(system, typeof(StateStoreSetup)));
        if (journal.Store is { } named) cleanup.Delete(named, Why);
        cleanup.Review(folder.ClosedIds, (id, record) =>
            record.Cluster == journal.Cluster?.Value && !folder.IsPinned(id) ? Why : null);
    }

    /// <summary>Looks at the engine, and counts the stores that no replica uses; null without an engine.</summary>
    public static StoreDiagnostics? Diagnose(ActorSystem system)
    {
        if (Of(system) is not { } setup) return null;
        var root = JournalSetup.FolderOf(system) is { } data ? Path.Combine(data, FolderName) : null;
        StoreFiles[] unused =
            [.. ReplicasIn(root).SelectMany(setup.UnusedIn).Where(one => one.Bytes > 0).OrderByDescending(one => one.Bytes)];
        var whyUnusable = setup._probe is { IsCompletedSuccessfully: true, Result: var why } ? why : null;
        return new StoreDiagnostics(
            whyUnusable, unused.Length, unused.Sum(one => one.Bytes), unused is [var first, ..] ? first.Path : "");
    }

    private static string[] ReplicasIn(string? root)
    {
        // The measurement of the disk reports a folder that can't be read.
        return BestEffort.OnDisk(() => Directory.Exists(root) ? Directory.GetDirectories(root) : [], otherwise: []);
    }

    private IEnumerable<StoreFiles> UnusedIn(string path)
    {
        if (_started.TryGetValue(path, out var started)) return started.Unused.Select(started.FilesOf);
        var folder = engine(new StorePlace(path, CacheBytes: 0));
        return folder.ClosedIds.Select(folder.FilesOf);
    }

    /// <summary>
    /// Loads the engine beside the first start, so that an operator learns of its absence before a state is large.
    /// </summary>
    private void Probe(IStoreFolder folder, ILoggingAdapter log)
    {
        var probe = new TaskCompletionSource<string?>();
        if (Interlocked.CompareExchange(ref _probe, probe.Task, null) is not null) return;
        folder.Run(
            () =>
            {
                if (folder.WhyUnusable is { } why)
                    log.Warning("{Reason}, so no state store can be used. A state that is not in one stays in memory.", why);
                probe.SetResult(folder.WhyUnusable);
            },
            _ => { });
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
