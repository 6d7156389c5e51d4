using Akka.Actor;
using Akka.Persistence;
using Raft.Actors.Configuration;

namespace Raft.Actors.Nodes;

/// <summary>
/// A persistent actor that needs no snapshot store, because snapshots are in the journal (docs/design/snapshots.md).
/// Akka.Persistence would ask the application's store before each recovery, and the recovery would fail with that store.
/// </summary>
internal abstract class JournalOnlyActor : UntypedPersistentActor
{
    private WriterCheck? _writers;

    protected JournalOnlyActor()
    {
        SnapshotPluginId = "akka.persistence.no-snapshot-store";
        if (DefaultJournal.OfNodes(Context.System.Settings.Config) is { } plugin) JournalPluginId = plugin;
    }

    /// <summary>An application's journal keeps its replay filter, so a whole recovery checks what that may discard.</summary>
    public override void AroundPreStart()
    {
        if (Recovery.ReplayMax == long.MaxValue && DefaultJournal.DiscardsEvents(Context.System.Settings.Config))
            _writers = new WriterCheck((at, max) => Journal.Tell(new ReplayMessages(at, at, max, PersistenceId, Self)));
        base.AroundPreStart();
    }

    /// <inheritdoc/>
    protected override bool AroundReceive(Receive receive, object message)
    {
        var passed = _writers is not null && IsRecovering ? _writers.Pass(message) : message;
        return passed is null || base.AroundReceive(receive, passed);
    }
}
