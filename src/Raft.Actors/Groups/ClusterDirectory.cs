using Akka.Actor;
using Akka.Cluster;
using Raft.Actors.Configuration;
using Raft.Actors.Links;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using ClusterStatus = Akka.Cluster.MemberStatus;

namespace Raft.Actors.Groups;

/// <summary>
/// Fills a <see cref="NodeDirectory"/> from Akka.Cluster, where a role of each member names its Raft node. A node that left or is
/// unreachable keeps its last address: Raft finds out by itself which nodes answer. The address changes only when the process at
/// the old address is down or has left the Akka cluster: until then, a process that joins under the same name does not replace
/// it. With TLS, a role counts only once the process at that address has proven the name.
/// </summary>
internal static class ClusterDirectory
{
    private const string RolePrefix = "raft-id-";

    /// <summary>Starts to follow the members of the Akka cluster.</summary>
    /// <param name="system">An ActorSystem with Akka.Cluster; it need not have joined yet.</param>
    /// <param name="known">Addresses known before, such as those of the last run.</param>
    /// <param name="configured">Addresses that an operator configured; the Akka cluster does not override them.</param>
    /// <returns>The directory, which follows the cluster until the ActorSystem ends.</returns>
    public static NodeDirectory Start(
        ActorSystem system, IEnumerable<RaftMember> known, params IEnumerable<RaftMember> configured)
    {
        var directory = new NodeDirectory(known);
        foreach (var member in configured) directory.Fix(member);
        system.ActorOf(ActorProps.Create(() => new Listener(directory)), "raft-directory");
        return directory;
    }

    /// <summary>Returns the Akka role that names a Raft node, such as <c>raft-id-n1</c>.</summary>
    /// <param name="node">The node.</param>
    public static string RoleOf(NodeId node) => RolePrefix + node;

    /// <summary>Returns whether an Akka role names a Raft node.</summary>
    internal static bool IsRole(string role) => role.StartsWith(RolePrefix, StringComparison.Ordinal);

    /// <summary>Returns the Raft node of a member of the Akka cluster.</summary>
    /// <param name="member">The member.</param>
    /// <returns>The node; null if the member has none.</returns>
    public static NodeId? NodeOf(Akka.Cluster.Member member) =>
        member.Roles.FirstOrDefault(IsRole)?[RolePrefix.Length..] is { } name && NameRule.IsValid(name)
            ? new NodeId(name)
            : null;

    /// <summary>Returns the Raft node of a member that has proven its name, or need not; otherwise null.</summary>
    /// <param name="system">The ActorSystem.</param>
    /// <param name="member">The member.</param>
    public static NodeId? ProvenNodeOf(ActorSystem system, Akka.Cluster.Member member) =>
        NodeOf(member) is { } node
        && (member.Address == Cluster.Get(system).SelfAddress || PeerProofs.Of(system).Is(member.Address, node))
            ? node
            : null;

    /// <summary>On the event stream: a member has proven its name.</summary>
    internal sealed record NodeProven : INoSerializationVerificationNeeded;

    private sealed record ProofDue(UniqueAddress Member) : INoSerializationVerificationNeeded;

    private sealed record ProofEnded(UniqueAddress Member) : INoSerializationVerificationNeeded;

    private sealed class Listener : ReceiveActor, IWithTimers
    {
        private static readonly TimeSpan ProofPause = TimeSpan.FromSeconds(1);

        private readonly NodeDirectory _directory;
        private readonly Dictionary<UniqueAddress, Akka.Cluster.Member> _members = [];

        public Listener(NodeDirectory directory)
        {
            _directory = directory;
            Receive<ClusterEvent.CurrentClusterState>(state =>
            {
                foreach (var member in state.Members) Put(member);
                foreach (var node in state.Members.Select(NodeOf).OfType<NodeId>().Distinct()) Update(node);
            });
            Receive<ClusterEvent.IMemberEvent>(OnMember);
            Receive<ProofDue>(due => Prove(due.Member));
            Receive<ProofEnded>(OnProofEnded);
            Cluster.Get(Context.System).Subscribe(
                Self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsSnapshot, typeof(ClusterEvent.IMemberEvent));
        }

        public ITimerScheduler Timers { get; set; } = null!;

        protected override void PostStop() => Cluster.Get(Context.System).Unsubscribe(Self);

        private void OnMember(ClusterEvent.IMemberEvent e)
        {
            if (e is ClusterEvent.MemberRemoved) _members.Remove(e.Member.UniqueAddress);
            else Put(e.Member);
            if (NodeOf(e.Member) is { } node) Update(node);
        }

        private void Put(Akka.Cluster.Member member)
        {
            if (member.UniqueAddress == Cluster.Get(Context.System).SelfUniqueAddress) _directory.OnJoined();
            var isNew = !_members.ContainsKey(member.UniqueAddress);
            _members[member.UniqueAddress] = member;
            if (isNew && NodeOf(member) != ProvenNodeOf(Context.System, member)) Prove(member.UniqueAddress);
        }

        private void Prove(UniqueAddress member) =>
            PeerProofs.Of(Context.System).Transport!.ProveAsync(member.Address)
                .PipeTo(Self, success: () => new ProofEnded(member));

        private void OnProofEnded(ProofEnded ended)
        {
            if (!_members.TryGetValue(ended.Member, out var member)) return;
            if (ProvenNodeOf(Context.System, member) is not { } node)
            {
                Timers.StartSingleTimer(ended.Member, new ProofDue(ended.Member), ProofPause);
                return;
            }

            Update(node);
            Context.System.EventStream.Publish(new NodeProven());
        }

        /// <summary>
        /// Of several processes with one name, the one whose address is known keeps the name; else the oldest gets it.
        /// </summary>
        private void Update(NodeId node)
        {
            var processes = _members.Values.Where(m => m.Status != ClusterStatus.Down && ProvenNodeOf(Context.System, m) == node)
                .Order(Akka.Cluster.Member.AgeOrdering).ToArray();
            var known = _directory.Find(node);
            if (processes.Any(m => AddressOf(node, m) is { } address && address == known)) return;
            var next = processes.FirstOrDefault(
                m => m.Status is ClusterStatus.Joining or ClusterStatus.WeaklyUp or ClusterStatus.Up);
            if (next is not null && AddressOf(node, next) is { } moved) _directory.Put(moved);
        }

        private static RaftMember? AddressOf(NodeId node, Akka.Cluster.Member member) =>
            member.Address is { Host: { } host, Port: { } port } ? new RaftMember(node, host, port) : null;
    }
}
