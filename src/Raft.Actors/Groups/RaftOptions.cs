using Akka.Actor;
using Akka.Configuration;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Configuration;

/// <summary>
/// Settings of one Raft group in code instead of HOCON. A property that is null leaves the key of the same name in <c>raft</c>
/// unchanged; <c>reference.conf</c> explains each key. The values are checked when the group starts.
/// </summary>
/// <example>
/// <code>
/// akka.WithRaft&lt;Orders&gt;("orders", options =&gt;
/// {
///     options.NodeId = "n1";
///     options.Members = ["n1=10.0.0.1:4053", "n2=10.0.0.2:4053", "n3=10.0.0.3:4053"];
/// });
/// </code>
/// </example>
public sealed partial class RaftOptions
{
    /// <summary>
    /// Creates an empty state machine. It is called at each start of the node and must return a new instance each time. Not
    /// needed with <c>WithRaft&lt;TStateMachine&gt;</c>.
    /// </summary>
    public Func<IStateMachine>? StateMachine { get; set; }

    /// <summary>
    /// Continues the group from one node, because a majority is gone for good (docs/operate/lost-majority.md). It needs
    /// <see cref="ClusterRecovery.Node"/>, <see cref="ClusterRecovery.Former"/> and <see cref="ClusterRecovery.DecidedAt"/>,
    /// so that all nodes can have it, and it can stay.
    /// </summary>
    public ClusterRecovery? Recovery { get; set; }

    /// <summary>Settings of the group's client in this process.</summary>
    public RaftClientOptions Client { get; } = new();

    /// <summary>
    /// With Akka.Cluster: where other nodes were last seen, such as in the previous run. The node uses these addresses until the
    /// Akka cluster reports others, so it finds its peers also while no seed node answers.
    /// </summary>
    public IReadOnlyList<RaftMember> KnownAddresses { get; set; } = [];

    /// <summary>
    /// The seed nodes, if the application joins their Akka cluster in code instead of by <c>akka.cluster.seed-nodes</c>. A node
    /// without data then waits for them before it bootstraps the group alone.
    /// </summary>
    public IReadOnlyList<Address> JoinedSeedNodes { get; set; } = [];

    /// <summary>
    /// Returns why a node without data must not bootstrap the group now, as a clause; null if it may. Use it if the application
    /// can tell that the group exists elsewhere. The node calls it repeatedly, and joins an existing group in any case.
    /// </summary>
    public Func<string?>? WhyNoBootstrap { get; set; }

    /// <summary>
    /// Whether a few sentences replace what Akka.NET logs about absent nodes, dead letters, start and stop. Turn it off if the
    /// application's logger does that. The first call of <c>WithRaft</c> decides for the ActorSystem.
    /// </summary>
    public bool FilterAkkaLog { get; set; } = true;

    /// <summary>Whether <c>raft.groups</c> may have sections of other groups; configurations of earlier releases can.</summary>
    internal bool IgnoresOtherSections { get; set; }

    /// <summary>The NAME of a group among NAME-0, NAME-1, … whose user checks their number; null for any other.</summary>
    internal string? NumberedAs { get; set; }

    /// <summary>The keys that are set, for the group's section of the configuration.</summary>
    /// <param name="group">The group.</param>
    internal Config ToConfig(GroupId group) => RaftConfig.SectionOf(group, HoconText.Object(Keys.Concat(Client.Keys)));
}
