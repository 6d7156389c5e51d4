using Raft.Actors.StateMachines;
using Raft.Actors.Tables;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;
using Raft.ReplicatedActors.Storage.Migrations;

namespace Raft.ReplicatedActors.Machine;

/// <summary>Tells the process what a snapshot has changed in place of the entries that this replica never gets.</summary>
/// <param name="store">The group's state.</param>
/// <param name="host">The process.</param>
/// <param name="catalog">The program's actors.</param>
internal sealed class Restoration(ActorStore store, ActorHost host, ActorCatalog catalog)
{
    private AffinityWalk? _walk;
    private bool _isOverOldState;
    private int _formerFormat;

    /// <summary>This replica's own copies that the snapshot replaces.</summary>
    private List<(string Key, ActorRecord Record)>? _ownCopies;

    /// <summary>The group continues from a state store, in place of restoring its actors.</summary>
    public void Resume(Totals totals, IStateMachineTurns turns)
    {
        store.Resume(totals);
        (_walk = new AffinityWalk(store, catalog, turns)).Begin();
    }

    public void Stop() => _walk?.End();

    public void Begin()
    {
        Stop();
        _isOverOldState = store.Version > 0 && !store.LogsDecisions;
        _formerFormat = store.Version > 0 ? store.Format : Formats.Latest;
        _ownCopies ??= ReplicaResync.Pending(store);
    }

    public void End()
    {
        // Nothing tells a copy that differed from one that is only outdated, so both are kept.
        var replaced = _ownCopies?.FindAll(own => store.Actors.Find(own.Key)?.Hash() != own.Record.Hash());
        _ownCopies = null;
        if (replaced is { Count: > 0 }) host.OnReplaced(replaced);

        // The node that is upgraded last often gets the version upgrade within the leader's snapshot.
        if (_isOverOldState && store.LogsDecisions) ActorLog.Upgraded(host.Log, host.Name);
        ReportFormat(_formerFormat);
    }

    /// <summary>Logs what the group has gained since it had a format.</summary>
    public void ReportFormat(int former)
    {
        if (former < Formats.Inboxes && store.Format >= Formats.Inboxes) ActorLog.FormatRaised(host.Log, host.Name);
        if (former < Formats.Rows && store.Format >= Formats.Rows) ActorLog.RowsEnabled(host.Log, host.Name);
    }
}
