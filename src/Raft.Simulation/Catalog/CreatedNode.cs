using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Events;
using Raft.Actors.Links;
using Raft.Actors.Membership;
using Raft.Actors.Nodes;
using Raft.Actors.Planning;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.StateMachines;
using Raft.Actors.Telemetry;
using Raft.Actors.Watching;
using Raft.Simulation.Clusters;
using Raft.Simulation.Disks;
using Raft.Simulation.Engine;
using Raft.Simulation.Network;

namespace Raft.Simulation.Catalog;

/// <summary>A host's part of a created group: an address, a journal, and the real node if the reconciler runs it.</summary>
internal sealed class CreatedNode : IDiskObserver, IDisposable
{
    private readonly CatalogMachine _machine;
    private readonly RaftMember _self;
    private readonly SeededRandom _elections;
    private readonly NodeTelemetry _telemetry;
    private IActorRef? _supervisor;
    private RaftNode? _node;

    public CreatedNode(CreatedGroup group, CatalogMachine machine)
    {
        (Group, _machine) = (group, machine);
        var (system, id) = (machine.SystemNode.Group, group.Entry.Id);
        _self = system.Settings.Members[machine.Number];
        _elections = system.Random($"elections {machine} of {id}");
        _telemetry = new NodeTelemetry(new NodeScope(id, _self), system.System.Scheduler);
        Endpoint = system.Network.Add(machine, RaftNodeSupervisor.NameOf(id), () => _supervisor ?? ActorRefs.Nobody);
        Disk = new SimulatedDisk(system.Loop, system.System.Serialization, system.Random($"disk {machine} of {id}"), this)
        {
            Trouble = machine.SystemNode.Disk.Trouble,
        };
    }

    public CreatedGroup Group { get; }

    public NodeId Id => _self.Id;

    public Endpoint Endpoint { get; }

    public SimulatedDisk Disk { get; }

    /// <summary>Whether its supervisor runs.</summary>
    public bool IsRunning => _supervisor is ActorRefWithCell { Underlying.IsTerminated: false };

    /// <summary>The node; null unless it runs and belongs to the group.</summary>
    public RaftNode? Member => _node is { IsRecoveryFinished: true, TakesPart: true } ? _node : null;

    /// <summary>Whether it has lost its journal and does not count yet.</summary>
    public bool HasLostData { get; private set; }

    public void StartIn(HostProcess process, Func<RaftSettings, RaftSettings> guarded)
    {
        var members = FullReplication.MembersOf(Group.Entry, _self);
        var settings = guarded(SimulatedSettings.OfCreated(Id, Group.Entry.Id, members, CreatedGroups.SettingsOfCreated));
        StartIn(process, settings, () => new PlainStore());
    }

    public void StartIn(HostProcess process, RaftSettings settings, Func<IStateMachine> machine)
    {
        var producer = new NodeProducer(this, settings, process, machine);
        _supervisor = _machine.Start(RaftNodeSupervisor.Props(settings, _ => Props.CreateBy(producer)), Endpoint, Disk);
    }

    public void Stop() => ((IInternalActorRef)_supervisor!).Stop();

    public void OnKilled()
    {
        (_supervisor, _node) = (null, null);
        Disk.Crash();
    }

    public void LoseDisk()
    {
        HasLostData |= Disk.Rows > 0;
        Disk.Lose(left: 0);
    }

    public void Dispose() => _telemetry.Dispose();

    void IDiskObserver.OnStored(IReadOnlyList<RaftEvent> events)
    {
        foreach (var e in events)
        {
            Group.OnStored?.Invoke(e);
            if (e is Readmitted) HasLostData = false;
            if ((e as ClusterFormed ?? (e as ReadmissionSought)?.Formed) is { } formed) Group.OnFormed(this, formed.Cluster);
        }
    }

    void IDiskObserver.OnDeleted(long toSequenceNr)
    {
    }

    void IDiskObserver.OnTrouble(string what)
    {
    }

    private sealed class NodeProducer(CreatedNode owner, RaftSettings settings, HostProcess process, Func<IStateMachine> machine)
        : IIndirectActorProducer
    {
        private readonly ChangeLog _changes = new(settings.WatchBufferBytes);

        public Type ActorType => typeof(RaftNode);

#pragma warning disable AK1000 // This is how Props.CreateBy makes an actor.
        public ActorBase Produce() => owner._node = new RaftNode(
            settings,
            new Peers(owner, process),
            machine,
            _changes,
            owner._elections,
            owner._telemetry,
            process.Shared);
#pragma warning restore AK1000

        public void Release(ActorBase actor)
        {
            if (owner._node == actor) owner._node = null;
        }
    }

    private sealed class Peers(CreatedNode self, HostProcess process) : IPeers
    {
        public IEnumerable<NodeId> Known => self.Group.Nodes.Select(node => node.Id);

        public Discovery Discovery => Discovery.Open;

        public ProcessSignals Signals => process.Signals;

        public PeerProofs Proofs { get; } = new();

        public string OwnAddress => self._self.Address;

        public IActorRef this[NodeId node] => process.RefTo(self.Group[node].Endpoint);

        public IActorRef Heartbeats(NodeId node) => this[node];

        public TimeSpan UntilHeartbeat(TimeSpan interval) => interval;

        public string AddressOf(NodeId node) => self.Group[node]._self.Address;

        /// <summary>A simulated node keeps its address.</summary>
        public void Learn(NodeId node, string address)
        {
        }

        /// <summary>There are no connections in the simulated network.</summary>
        public void Heard(NodeId node)
        {
        }
    }
}
