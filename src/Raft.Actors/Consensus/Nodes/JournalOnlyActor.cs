using Akka.Persistence;
using Raft.Actors.Configuration;

namespace Raft.Actors.Nodes;

/// <summary>
/// A persistent actor that needs no snapshot store, because snapshots are in the journal (docs/design/snapshots.md).
/// Akka.Persistence would ask the application's store before each recovery, and the recovery would fail with that store.
/// </summary>
internal abstract class JournalOnlyActor : UntypedPersistentActor
{
    protected JournalOnlyActor()
    {
        SnapshotPluginId = "akka.persistence.no-snapshot-store";
        if (DefaultJournal.OfNodes(Context.System.Settings.Config) is { } plugin) JournalPluginId = plugin;
    }
}
