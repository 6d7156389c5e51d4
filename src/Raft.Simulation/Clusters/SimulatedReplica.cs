using Raft.Actors.Configuration;
using Raft.Actors.Events;
using Raft.Actors.Nodes;

namespace Raft.Simulation.Clusters;

/// <summary>
/// A host's node of a group of the catalogue. Its supervisor is vacant until the reconciler starts the node. The reconciler may
/// also delete the journal; the checks then take its successor for a node that has lost its disk.
/// </summary>
internal sealed class SimulatedReplica(SimulatedGroup group, RaftSettings settings, int number)
    : SimulatedNode(group, settings, number)
{
    private const int VotersThatSurviveALoss = 3;

    /// <summary>The first events of successors. A write that was given up can put an earlier one on the disk.</summary>
    private readonly HashSet<JournalBegun> _successors = [];

    /// <summary>The number of events before the current journal, whose sequence numbers it continues.</summary>
    private long _formerEvents;
    private bool _isDeleting;

    /// <summary>Whether the supervisor has a node to run.</summary>
    public bool IsOccupied => Changes is not null;

    /// <summary>Whether the group can go on if this journal is lost now.</summary>
    public bool IsDispensable => !IsDamaged
        && (Group.IsDropped || Disk is { Rows: 0, IsIdle: true }
            || (Group.Committed.Members is
            {
                VoterIds.Length: >= VotersThatSurviveALoss, OutgoingIds.Length: 0 or >= VotersThatSurviveALoss,
            } members
                && members.All.Select(member => Group.NodeOf(member.Node)).All(other => other == this
                    || other is { IsDamaged: false, MarkedLoss: null, View: { IsImpaired: false, Disk.Cluster: not null } })));

    /// <summary>Whether there is no earlier state of this journal to which the disk could return.</summary>
    private bool LosesAllOrNothing => _successors.Count > 0 || Group.IsDropped || View.Disk.Cluster is null;

    public override void StartIn(HostProcess process, string why)
    {
        Process = process;
        Supervisor = process.StartSupervisor(this, RaftNodeSupervisor.Vacant(
            Settings, (message, requester, self) => process.Catalog!.Redirect(Group, message, requester, self)));
    }

    public void Occupy(RaftSettings settings)
    {
        _isDeleting = false;
        Reconfigure(settings);
        base.StartIn(Host.Process!, "started by the reconciler");
    }

    public override async Task VacateAsync()
    {
        await base.VacateAsync().ConfigureAwait(false);
        Changes = null;
    }

    /// <summary>The process begins to delete the journal.</summary>
    /// <returns>The event that is to remain; null if the group was dropped.</returns>
    public JournalBegun? BeginDeletion(bool isDropped)
    {
        _isDeleting = true;
        View.HasHarmedStore = Stores is not null;
        foreach (var store in Stores?.ClosedIds ?? []) Stores!.Delete(store);
        if (isDropped) return null;
        var successor = NewSuccessor();
        _successors.Add(successor);
        return successor;
    }

    public override void LoseDisk(bool isNoticed)
    {
        _formerEvents = 0;
        _successors.Clear();
        if (Disk.LastSequenceNr > 0) base.LoseDisk(isNoticed);
    }

    public override void TruncateJournal(double left)
    {
        if (LosesAllOrNothing) LoseDisk(isNoticed: true);
        else base.TruncateJournal(left);
    }

    public override void RollBackJournal(int events)
    {
        if (LosesAllOrNothing) LoseDisk(isNoticed: true);
        else base.RollBackJournal(events);
    }

    public override void OnStored(IReadOnlyList<RaftEvent> events)
    {
        // The deletion of a dropped group ends with this event, which belongs to no log.
        if (Group.IsDropped && !View.State.IsRunning && events is [LogTruncated { From.Value: 1 }]) return;
        if (events is [JournalBegun begun] && _successors.Contains(begun))
        {
            _formerEvents = Disk.LastSequenceNr - 1;
            ReplaceView();
        }

        base.OnStored(events);
    }

    protected override void OnStoreDeleting(long id)
    {
        if (!_isDeleting) base.OnStoreDeleting(id);
    }

    public override void OnDeleted(long toSequenceNr)
    {
        if (!_isDeleting) base.OnDeleted(toSequenceNr - _formerEvents);
    }
}
