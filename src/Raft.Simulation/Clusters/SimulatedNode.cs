using Raft.Actors.Configuration;
using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Actors.Signing;
using Raft.Actors.StateMachines;
using Raft.Actors.Stores;
using Raft.Actors.Tables;
using Raft.Simulation.Checks;
using Raft.Simulation.Disks;

namespace Raft.Simulation.Clusters;

/// <summary>A node of the cluster, or one that waits outside. Checks observe it.</summary>
internal class SimulatedNode : NodeMachine, IDiskObserver
{
    public static readonly ClusterId SimulatedClusterId = new("simulated");

    private readonly LossMark _mark;
    private LogShadow _shadow;
    private string? _loss;
    private int _incarnations;
    private bool _isReplaying;
    private string _whyItStarts = "";

    public SimulatedNode(SimulatedGroup group, RaftSettings settings, int number)
        : base(group, group.World.Hosts[number], settings.NodeId.Value, number, settings)
    {
        _shadow = new LogShadow(group.Committed);
        _mark = new LossMark(group.Loop);
        View = NewView(former: null);
        Disk = new SimulatedDisk(group.Loop, group.System.Serialization, group.Random($"disk {Name}"), this);
        Settings = settings.With(
            () => Disk.Trouble.FullFaults > 0 ? "its disk is full" : null,
            group.World.Options.SignsLog ? new SimulatedKeys(settings.NodeId) : null);
    }

    /// <summary>
    /// What checks see of the node. It is replaced when the node has lost its disk, because then its earlier promises no longer
    /// bind it.
    /// </summary>
    public NodeView View { get; private set; }

    /// <summary>What its process does while it leads; null if the workload has no such job.</summary>
    public SimulatedJob? Job { get; private set; }

    public sealed override SimulatedDisk Disk { get; }

    public override string? MarkedLoss => _mark.Loss;

    /// <summary>The tampering that the running node has found.</summary>
    public IReadOnlyList<Tampering> Findings => Node?.Findings ?? [];

    /// <summary>Whether the running node has a snapshot that is due and has not begun yet.</summary>
    public bool IsTakingSnapshot => View.State.IsRunning && Node is { IsTakingSnapshot: true };

    /// <summary>Whether its journal is damaged; then it is right to refuse to work.</summary>
    public bool IsDamaged { get; set; }

    /// <summary>Writes the journal of a newly bootstrapped cluster with fixed members to the disk.</summary>
    public void WriteBootstrap()
    {
        var members = Settings.Members.Select(m => m.Id).ToArray();
        var formed = new ClusterFormed(
            Settings.ConfiguredClusterId ?? SimulatedClusterId, Settings.Group, Settings.NodeId, members);
        if (Group.World.Options.HasOldJournals)
        {
            Disk.Store(formed);
            return;
        }

        var participants = members.Select((id, i) => new Incarnation(id, Journal: i + 1)).ToArray();
        Disk.Store(
            new JournalBegun(Settings.Group, participants.Single(f => f.Node == Settings.NodeId)),
            formed with { Participants = participants });
    }

    /// <summary>Returns the first event of a journal that follows a deleted one.</summary>
    public JournalBegun NewSuccessor() => new(Settings.Group, new Incarnation(View.Id, Group.Loop.Steps), IsSuccessor: true);

    /// <summary>Gives a node that is down other settings.</summary>
    public void Reconfigure(RaftSettings settings) => Settings = settings.With(Settings.WhyReadOnly, Settings.Keys);

    /// <summary>Replaces the disk of a node that is down by a blank one.</summary>
    /// <param name="isNoticed">Whether its host notices that there was a journal.</param>
    public virtual void LoseDisk(bool isNoticed) => OnLost(Disk.Lose(left: 0), isNoticed ? "its journal is gone" : null);

    /// <summary>Removes the newest events from the disk of a node that is down; its host notices.</summary>
    /// <param name="left">The fraction of the events that remains, from 0 to 1.</param>
    public virtual void TruncateJournal(double left)
    {
        const int BootstrapEvents = 2;
        var rows = Math.Min(BootstrapEvents + (int)(left * Disk.Rows), Disk.Rows);

        // A database loses whole writes. Half of one would end without a signature, and the node would be right to halt.
        OnLost(Disk.Lose(Settings.Keys is null ? rows : Disk.WholeWrites(rows)), "its journal is shorter than it was");
    }

    /// <summary>Returns the disk of a node that is down to an earlier state; its host marks the loss.</summary>
    /// <param name="events">The least number of events that are lost.</param>
    public virtual void RollBackJournal(int events)
    {
        var (written, deleted) = Disk.RollBack(events);
        OnLost(written, loss: null);
        if (deleted > 0) Group.Observer.OnDeleted(View, deleted);
        _mark.Set("its write-ahead log is gone");
    }

    public override void StartIn(HostProcess process, string why)
    {
        var isMember = !Group.IsOfCatalog && Group.Settings.Members.Any(m => m.Id == Settings.NodeId);
        if (Disk.IsNew && isMember && !Group.World.Options.StartsBlank) WriteBootstrap();
        if (MarkedLoss is not null) View.HasLostData = true;
        _whyItStarts = why;
        base.StartIn(process, why);
        Group.Effects?.DeliverFrom(this);
    }

    public override void OnKilled(string why)
    {
        base.OnKilled(why);
        Down();
        Group.Observer.OnUpOrDown(this, isUp: false, why);
    }

    /// <summary>Compares the node with its state before this step, and informs the checks of changes.</summary>
    public void Observe()
    {
        if (Node is not { IsRecoveryFinished: true, TakesPart: true } node) return;
        (View.IsJustRefilled, View.HasLostState) = (View.HasLostState && !node.HasLostState, node.HasLostState);
        if (node.ArrivingStore != 0 && node.ArrivingStore != View.Disk.Store) View.ArrivingStores.Add(node.ArrivingStore);
        if (node.HasLostState) (View.HeldBackAt, View.MayAvoidLeading) = (Group.Loop.Now, true);
        var before = View.State;
        var after = NodeState.Of(node, _incarnations, before);
        if (ReferenceEquals(after, before)) return;
        (View.State, View.StateBytes) = (after, node.StateBytes);
        if (!before.IsRunning) Group.Observer.OnUpOrDown(this, isUp: true, _whyItStarts);
        var changed = Group.Observer.HasHistoryEnded ? null : _shadow.FirstChange(node.Entries);
        if (changed is { } first) View.Members.Read(_shadow.Whole, first);
        Group.Observer.OnNodeChanged(new NodeChange(View, before, changed));
    }

    public virtual void OnStored(IReadOnlyList<RaftEvent> events)
    {
        foreach (var e in events)
        {
            if (Group.Observer.HasHistoryEnded && e is EntriesAppended or LogTruncated or SnapshotSaved) continue;
            if (e is SnapshotSaved saved && saved.Store != View.Disk.Store && !_isReplaying) View.HasHarmedStore = false;
            View.Disk.Replay(e, Group.Committed.EndAt);
            View.ArrivingStores.Remove(View.Disk.Store);
            if (e is Readmitted || (e is ClusterFormed { Members: { } members } && View.Disk.IsNamedBy(members)))
                View.HasLostData = false;

            // The node has written what its host reported to its journal.
            if (e is not (ReadmissionSought or JournalBegun { IsSuccessor: true })) continue;
            _loss = null;
            _mark.OnRecorded(Host.Process);
        }

        Group.Observer.OnWritten(View, events);
    }

    public virtual void OnDeleted(long toSequenceNr) => Group.Observer.OnDeleted(View, toSequenceNr);

    public void OnTrouble(string what) => Group.Observer.OnNote(this, what);

    protected override RaftSettings OnStarting()
    {
        _incarnations++;
        var settings = (_loss is null ? Settings : Settings.With(_loss)).CampaigningIf(MayCampaign);
        if (Group.Workload is IDecidingWorkload) return settings.Attach(settings.Attached with { Jobs = new LeaderJobs() });
        if (!Group.Workload.HasLeaderJobs) return settings;
        var job = Job = new SimulatedJob(Group, Group.Random($"job {Name} {_incarnations}"));
        View.IsJobRunning = () => job.IsRunning;
        return settings.Attach(settings.Attached with { Jobs = job.Jobs });
    }

    private bool MayCampaign(ClusterId cluster)
    {
        if (Settings.Attached.MayCampaign(cluster) && Host.Process?.Catalog?.MayCampaign(Group, cluster) != false) return true;
        View.HeldBackAt = Group.Loop.Now;
        return false;
    }

    protected override void OnStopped()
    {
        _whyItStarts = "restarted by its supervisor";
        Down();
        Group.Observer.OnUpOrDown(this, isUp: false, "the node stopped");
    }

    protected override IStateMachine NewStateMachine() => View.Machine = ObservedStateMachine.Create(this);

    protected override void OnStoreCommitted(long id, IStoreReader store) => Group.Observer.OnStoreCommitted(View, id, store);

    protected override void OnStoreDeleting(long id) =>
        Group.Observer.OnStoreDeleting(View, id, isDiskFull: View.IsShortOfRoom || Disk.Trouble.FullFaults > 0);

    /// <summary>From now on checks see a node with an empty journal.</summary>
    protected void ReplaceView()
    {
        _shadow = new LogShadow(Group.Committed);
        View = NewView(View);
        Group.Observer.OnDiskLost(this);
    }

    private void Down()
    {
        if (!View.State.IsRunning) return;
        var before = View.State;
        View.State = before with { IsRunning = false };
        Group.Observer.OnNodeChanged(new NodeChange(View, before, FirstChanged: null));
    }

    private NodeView NewView(NodeView? former) =>
        new(Settings.NodeId, () => _shadow.Whole)
        {
            Preference = Settings.LeadershipPreference,
            ElectionTimeoutMin = Settings.ElectionTimeoutMin,
            HasReadLeases = Settings.HasReadLeases,
            LeaseCovers = () => Node?.ReadLease is var (until, covers) && Process?.Clock(Group.Loop.Now) < until ? covers : null,
            MayAvoidLeading = former?.MayAvoidLeading ?? false,
            Former = former,
            ClockRate = Host.ClockRate,
            HasLostData = former is not null,
            HasHarmedStore = former is not null && Stores is not null,
            StoredIndex = former?.StoredIndex ?? LogIndex.Zero,
            StoreOf = id =>
                Stores?.Peek(id) is { } store && CommitRows.RecordIn(store) is { RestoredBytes: 0 } last ? last : null,
        };

    private void OnLost(IReadOnlyList<RaftEvent> events, string? loss)
    {
        ReplaceView();
        _isReplaying = true;
        OnStored(events);
        _isReplaying = false;
        (View.HasLostData, _loss) = (true, loss);
    }
}
