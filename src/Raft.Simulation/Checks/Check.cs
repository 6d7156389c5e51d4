using Raft.Actors.Effects;
using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Actors.Reads;
using Raft.Actors.StateMachines;
using Raft.Actors.StateMachines.Proto;
using Raft.Actors.Watching;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Checks;

/// <summary>
/// A property that must hold in every run. A check observes everything that nodes do, when they do it, and throws at the first
/// contradiction. Each run has its own instance. It counts how often it had something to check: a check that never had proves
/// nothing.
/// </summary>
internal abstract class Check(string name, string source)
{
    /// <summary>The property's name, in lower case.</summary>
    public string Name { get; } = name;

    /// <summary>Where the property comes from: a section of the Raft paper or dissertation, or a hazard.</summary>
    public string Source { get; } = source;

    /// <summary>
    /// Receives a violation before it is thrown, because an exception that is thrown inside an actor ends at its supervisor.
    /// </summary>
    internal Action<Violation> Found { get; set; } = _ => { };

    /// <summary>The number of times that the property was checked in this run.</summary>
    public long Examined { get; private set; }

    /// <summary>A node changed in this step: its role, term, vote, log, or one of its indexes.</summary>
    public virtual void OnNodeChanged(ClusterView cluster, NodeChange change) { }

    /// <summary>A node sent a message to another.</summary>
    public virtual void OnRpcSent(ClusterView cluster, NodeView sender, NodeId receiver, RaftRpc rpc) { }

    /// <summary>A message from another node arrived; the node has not handled it yet.</summary>
    public virtual void OnRpcDelivered(ClusterView cluster, NodeView receiver, NodeId sender, RaftRpc rpc) { }

    /// <summary>A signal of another process arrived at a node's process, which has not handled it yet.</summary>
    public virtual void OnSignalDelivered(NodeView receiver, NodeId sender) { }

    /// <summary>A message was encoded in order to be sent, between any two machines.</summary>
    public virtual void OnEncoded(string sender, string receiver, object message, int bytes) { }

    /// <summary>Commands or requests to open a session arrived at a node, which has not handled them yet.</summary>
    public virtual void OnProposalsDelivered(
        ClusterView cluster, NodeView node, string client, IReadOnlyList<Proposal> proposals)
    { }

    /// <summary>Queries of a client arrived at a node, which has not handled them yet.</summary>
    public virtual void OnQueriesDelivered(ClusterView cluster, NodeView node, string client, ClientQuery query) { }

    /// <summary>A node leased its leadership to work of its process.</summary>
    public virtual void OnLeadershipLeased(NodeView node, LeadershipLease lease, Func<bool> isValid) { }

    /// <summary>Work of a node's process asked for the leadership, and did not get it.</summary>
    public virtual void OnLeadershipRefused(ClusterView cluster, NodeView node) { }

    /// <summary>A node answered a request of a client.</summary>
    public virtual void OnReplySent(ClusterView cluster, NodeView node, string client, ClientReply reply) { }

    /// <summary>A write has put events of a node on its disk.</summary>
    public virtual void OnWritten(ClusterView cluster, NodeView node, IReadOnlyList<RaftEvent> events)
    {
        for (var i = 0; i < events.Count; i++) OnEventWritten(cluster, node, events[i]);
    }

    /// <summary>One event of a write, unless <see cref="OnWritten"/> is overridden. The disk already has them all.</summary>
    public virtual void OnEventWritten(ClusterView cluster, NodeView node, RaftEvent e) { }

    /// <summary>
    /// A node that is down lost all or the newest events of its disk. The view is a new one; the remaining events are reported
    /// next, as if they were written.
    /// </summary>
    public virtual void OnDiskLost(ClusterView cluster, NodeView node) { }

    /// <summary>A commit has taken effect in the state store of a node.</summary>
    public virtual void OnStoreCommitted(NodeView node, long id, StoreCommit record) { }

    /// <summary>A node is about to delete a state store.</summary>
    public virtual void OnStoreDeleting(NodeView node, long id, bool isDiskFull) { }

    /// <summary>A node deleted its events up to this one from its disk.</summary>
    public virtual void OnDeleted(ClusterView cluster, NodeView node, long toSequenceNr) { }

    /// <summary>A node's state machine was restored from a snapshot; this is the last command in it.</summary>
    public virtual void OnRestored(ClusterView cluster, NodeView node, LogIndex lastCommand) { }

    /// <summary>A leader's state machine is asked to decide a command.</summary>
    public virtual void OnDeciding(ClusterView cluster, NodeView node, Term term, Proposal proposal) { }

    /// <summary>A leader's state machine gave it an entry: in the place of a command with this origin, or of its own.</summary>
    public virtual void OnDecided(NodeView node, Term term, CommandOrigin? origin, ReadOnlyMemory<byte> entry) { }

    /// <summary>The entry of the next <see cref="OnApplied"/> is a decision that did not fit, and has changed nothing.</summary>
    public virtual void OnVoid(LogIndex index) { }

    /// <summary>A node's state machine applied a command.</summary>
    public virtual void OnApplied(
        ClusterView cluster, NodeView node, LogIndex index, ReadOnlyMemory<byte> command, ReadOnlyMemory<byte> result)
    { }

    /// <summary>A node's state machine applied a command; the context has what the command emitted.</summary>
    public virtual void OnCommandApplied(ClusterView cluster, NodeView node, CommandContext context) { }

    /// <summary>A node delivers an effect.</summary>
    public virtual void OnEffectDelivered(ClusterView cluster, NodeView node, Effect effect) { }

    /// <summary>A node's state machine published changes with a command that it applied.</summary>
    public virtual void OnPublished(IReadOnlyList<Change> changes) { }

    /// <summary>Somebody read the changes of a node or a gateway.</summary>
    /// <param name="source">Its name.</param>
    /// <param name="prefix">The prefix of the watched topics.</param>
    /// <param name="after">The position after which the reader goes on.</param>
    /// <param name="change">The next change; null if there is none yet.</param>
    /// <param name="upTo">The position that the reader has reached.</param>
    public virtual void OnWatched(string source, string prefix, ChangePosition after, Change? change, ChangePosition upTo) { }

    /// <summary>A client begins a request, which has not reached any node yet.</summary>
    public virtual void OnInvoked(Operation operation) { }

    /// <summary>A client's request ended with a known outcome.</summary>
    public virtual void OnReturned(Operation operation) { }

    /// <summary>The number of messages in flight from one machine to another changed.</summary>
    public virtual void OnQueue(string queue, int length) { }

    /// <summary>An actor failed, or logged an error, and no fault explains it.</summary>
    public virtual void OnUnexplainedFailure(ClusterView cluster, string machine, Exception? cause, string message) { }

    /// <summary>The run is over: all faults have ended, and the cluster has had time to recover.</summary>
    public virtual void OnEnd(ClusterView cluster) { }

    /// <summary>Counts one evaluation of the property.</summary>
    protected void Examine() => Examined++;

    /// <summary>Reports a violation, and creates the exception that ends the run.</summary>
    /// <param name="fact">What was observed first; a clause without a full stop.</param>
    /// <param name="contradiction">What was observed later and contradicts it; a clause without a full stop.</param>
    protected ViolationException Violated(string fact, string contradiction)
    {
        var violation = new Violation(Name, Source, fact, contradiction);
        Found(violation);
        return new ViolationException(violation);
    }
}
