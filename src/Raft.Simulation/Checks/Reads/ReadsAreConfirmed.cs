using Raft.Actors.Protocol;

namespace Raft.Simulation.Checks.Reads;

/// <summary>
/// A node that answers a query has confirmed that it may (Raft §8, dissertation §6.4). A leader has committed an entry of its
/// own term, and a majority answered a round of heartbeats that began after the query arrived; or the leader has a lease from
/// such a round and has asked no node to take over in this term (§6.4.1). A follower has applied up to the index that a leader,
/// confirmed in this way, granted it, or up to that of a read lease. An answer without confirmation may be right by chance, so
/// <see cref="ReadsAreFresh"/> seldom detects it.
/// </summary>
internal sealed class ReadsAreConfirmed() : Check("reads are confirmed", "Raft §8, dissertation §6.4, §6.4.1, hazards 12 and 13")
{
    private static readonly TimeSpan Tolerance = TimeSpan.FromMilliseconds(1);

    private readonly AppendRounds _rounds = new();
    private readonly PerNode<Memory> _memories = new();
    private readonly Dictionary<(NodeId Node, string Client, long Id), (ReadConsistency Consistency, TimeSpan At)> _asked = [];
    private readonly Dictionary<(NodeId Follower, Term Term, long ReadId), TimeSpan> _granted = [];
    private readonly Dictionary<Term, TimeSpan> _transferred = [];

    /// <summary>
    /// When each request for an index was first sent. It shows the follower's term at that time, as an answer does.
    /// </summary>
    private readonly Dictionary<(NodeId Follower, Term Term, long ReadId), TimeSpan> _requested = [];

    /// <summary>
    /// The grants of the current step. A leader may commit, change the members and then grant an index in one step, and the
    /// checks learn of those changes at the end of the step.
    /// </summary>
    private readonly List<(NodeId Follower, Term Term, long ReadId)> _justGranted = [];

    /// <inheritdoc/>
    public override void OnQueriesDelivered(ClusterView cluster, NodeView node, string client, ClientQuery request)
    {
        if (request.Consistency == ReadConsistency.Stale) return;
        _memories[node].Observe(node);
        foreach (var query in request.Queries)
        {
            var consistency = query.HasAlternative ? ReadConsistency.Follower : request.Consistency;
            _asked.TryAdd((node.Id, client, query.RequestId), (consistency, cluster.Now));
        }
    }

    /// <inheritdoc/>
    public override void OnNodeChanged(ClusterView cluster, NodeChange change)
    {
        var (node, after) = (change.Node, change.After);
        if (after is { IsRunning: true, Role: RaftRole.Leader } && after.CommitIndex != change.Before.CommitIndex
            && _memories[node].Ready < after.Term && node.Log.TermAt(after.CommitIndex) == after.Term)
            _memories[node].Ready = after.Term;
        foreach (var key in _justGranted) Grant(key, cluster, node);
        _justGranted.Clear();
    }

    /// <inheritdoc/>
    public override void OnRpcSent(ClusterView cluster, NodeView sender, NodeId receiver, RaftRpc rpc)
    {
        switch (rpc)
        {
            case AppendEntries or InstallSnapshot: _rounds.OnSent(rpc, cluster.Now); break;
            case TimeoutNow: _transferred.TryAdd(rpc.Term, cluster.Now); break;
            case RequestReadIndex { Journal.AwaitsReadmission: false } request:
                _requested.TryAdd((sender.Id, rpc.Term, request.ReadId), cluster.Now);
                break;
            case ReadIndexGranted granted:
                var key = (receiver, granted.Term, granted.ReadId);
                Grant(key, cluster, sender);
                _justGranted.Add(key);
                break;
        }
    }

    /// <inheritdoc/>
    public override void OnRpcDelivered(ClusterView cluster, NodeView receiver, NodeId sender, RaftRpc rpc)
    {
        _justGranted.Clear();
        var memory = _memories[receiver];
        memory.Observe(receiver);
        if (rpc is ReadIndexGranted { Lease.Ticks: > 0 } lease
            && _requested.TryGetValue((receiver.Id, rpc.Term, lease.ReadId), out var sentAt))
            memory.TakeLease(lease.Index, sentAt, cluster.Settings.LessDrift(lease.Lease));
        if (rpc is ReadIndexGranted granted && _granted.TryGetValue((receiver.Id, rpc.Term, granted.ReadId), out var confirmed))
            memory.Take(granted.Index, confirmed);
        else if (_rounds.BeginOf(rpc) is { } begin)
            memory.Answered(sender, rpc.Term, begin, cluster, receiver);
    }

    /// <inheritdoc/>
    public override void OnReplySent(ClusterView cluster, NodeView node, string client, ClientReply reply)
    {
        if (reply is not QueryAnswered answered) return;
        if (!_asked.TryGetValue((node.Id, client, reply.RequestId), out var asked)) return;
        Examine();
        var memory = _memories[node];
        memory.Observe(node);
        if (memory.ConfirmedSince(memory.Ready, cluster, node) >= asked.At) return;
        var mayUseLease = asked.Consistency == ReadConsistency.Lease || node.HasReadLeases;
        if (mayUseLease && HasLease(cluster, node, memory, asked.At)) return;
        if (asked.Consistency == ReadConsistency.Follower && memory.IsGranted(answered.AppliedIndex, asked.At)) return;
        throw Violated(
            $"request {reply.RequestId} of {client} reached {node} at {asked.At}, and no majority has confirmed since that "
            + (asked.Consistency == ReadConsistency.Lease
                ? "it leads, nor is there a lease"
                : "it, or the leader that granted it an index, leads"),
            $"{node} answered this {asked.Consistency} query at {cluster.Now} from a state of index {answered.AppliedIndex}");
    }

    private void Grant((NodeId Follower, Term Term, long ReadId) key, ClusterView cluster, NodeView leader)
    {
        var confirmed = _memories[leader].ConfirmedSince(key.Term, cluster, leader);
        if (_memories[leader].Ready == key.Term && _requested.TryGetValue(key, out var sent) && sent > confirmed)
        {
            var asking = new Dictionary<NodeId, TimeSpan> { [key.Follower] = sent };
            confirmed = Agreement.Since(cluster.MembersOf(leader), leader.Id, asking, cluster.Now) ?? confirmed;
        }

        if (!_granted.TryGetValue(key, out var known) || known < confirmed) _granted[key] = confirmed;
    }

    /// <summary>
    /// Whether the leader had a lease when the query arrived, by its clock at the slowest rate that the clock had.
    /// </summary>
    private bool HasLease(ClusterView cluster, NodeView node, Memory memory, TimeSpan at)
    {
        var drift = cluster.Settings.MaxClockDrift;
        var lease = ElectionTimeoutOf(node, cluster) * ((1 - drift) / (1 + drift) / memory.SlowestRate);
        var begin = memory.ConfirmedSince(memory.Ready, cluster, node, isLease: true);
        return at - begin < lease + Tolerance && !(_transferred.TryGetValue(memory.Ready, out var sent) && sent < at);
    }

    private static TimeSpan ElectionTimeoutOf(NodeView node, ClusterView cluster) =>
        node.ElectionTimeoutMin ?? cluster.Settings.ElectionTimeoutMin;

    private sealed class Memory
    {
        /// <summary>The number of grants that are kept: a query waits for one of the next.</summary>
        private const int MaxGrants = 256;

        private static readonly TimeSpan Never = -TimeSpan.FromDays(1000);

        private readonly Dictionary<NodeId, TimeSpan> _answered = [];
        private readonly Queue<(LogIndex Index, TimeSpan Confirmed)> _grants = new();
        private readonly Queue<(LogIndex Index, TimeSpan From, TimeSpan Time)> _leases = new();
        private readonly Dictionary<NodeId, TimeSpan> _keeping = [];
        private Term _term;
        private TimeSpan _confirmed = Never;
        private TimeSpan _kept = Never;

        /// <summary>The last confirmation of an earlier term. A subscriber's query can wait until its node leads again.</summary>
        private (Term Term, TimeSpan Confirmed) _former = (default, Never);

        public double SlowestRate { get; private set; } = 1;

        /// <summary>The newest term in which the node led and committed an entry of that term.</summary>
        public Term Ready { get; set; }

        public void Observe(NodeView node) => SlowestRate = Math.Min(SlowestRate, node.ClockRate);

        public void Answered(NodeId follower, Term term, TimeSpan begin, ClusterView cluster, NodeView leader)
        {
            if (term < _term) return;
            if (term > _term)
            {
                if (_term == Ready) _former = (_term, _confirmed);
                _term = term;
                _answered.Clear();
                _keeping.Clear();
                _confirmed = _kept = Never;
            }

            if (!_answered.TryGetValue(follower, out var known) || known < begin) _answered[follower] = begin;
            if (ElectionTimeoutOf(cluster[follower], cluster) >= ElectionTimeoutOf(leader, cluster))
                _keeping[follower] = _answered[follower];
            Compute(cluster, leader);
        }

        public void Take(LogIndex index, TimeSpan confirmed)
        {
            _grants.Enqueue((index, confirmed));
            if (_grants.Count > MaxGrants) _grants.Dequeue();
        }

        public void TakeLease(LogIndex index, TimeSpan from, TimeSpan time)
        {
            _leases.Enqueue((index, from, time));
            if (_leases.Count > MaxGrants) _leases.Dequeue();
        }

        /// <summary>
        /// When the newest round of this term that a quorum, which includes the leader, answered began; long ago if there is
        /// none. For a lease, only nodes count that wait at least as long as the leader assumes before they elect another one.
        /// </summary>
        public TimeSpan ConfirmedSince(Term term, ClusterView cluster, NodeView leader, bool isLease = false)
        {
            if (term != Ready) return Never;
            if (cluster.MembersOf(leader) is { VoterIds: [var only], OutgoingIds: [] } && only == leader.Id) return cluster.Now;
            if (term != _term) return term == _former.Term && !isLease ? _former.Confirmed : Never;
            Compute(cluster, leader);
            return isLease ? _kept : _confirmed;
        }

        /// <summary>What a quorum has confirmed stays confirmed, also if the members change.</summary>
        private void Compute(ClusterView cluster, NodeView leader)
        {
            var members = cluster.MembersOf(leader);
            if (Agreement.Since(members, leader.Id, _answered, cluster.Now) is { } answered && answered > _confirmed)
                _confirmed = answered;
            if (Agreement.Since(members, leader.Id, _keeping, cluster.Now) is { } kept && kept > _kept)
                _kept = kept;
        }

        public bool IsGranted(LogIndex applied, TimeSpan at)
        {
            foreach (var (index, confirmed) in _grants)
            {
                if (confirmed >= at && index <= applied) return true;
            }

            return _leases.Any(lease => lease.Index <= applied && at < lease.From + (lease.Time / SlowestRate) + Tolerance);
        }
    }
}
