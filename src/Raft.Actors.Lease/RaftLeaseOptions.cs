using Akka.Actor.Setup;
using Akka.Hosting;
using Akka.Hosting.Coordination;
using Raft.Actors.Configuration;

namespace Raft.Actors.Lease;

/// <summary>
/// The options of <see cref="RaftLeaseExtensions.WithRaftLease"/>, and the <c>LeaseImplementation</c> of singletons, shard
/// regions and the split-brain resolver. What is null comes from <c>akka.coordination.lease.raft</c> in HOCON.
/// </summary>
public sealed class RaftLeaseOptions : LeaseOptionBase
{
    /// <summary>
    /// Gives this process a node of the group that stores the leases, and sets its options, such as the node and the members.
    /// With <see cref="RaftOptions.Placement"/>, all processes set it.
    /// </summary>
    public Action<RaftOptions>? Raft { get; set; }

    /// <summary>The group's name; <c>leases</c> by default. It can be a key-value store of <c>WithRaft</c>.</summary>
    public string? Group { get; set; }

    /// <summary>
    /// The group's nodes, such as <c>n1=10.0.0.1:4053</c>, for a process that has none. By default the Akka cluster names them.
    /// </summary>
    public IReadOnlyList<string>? Contacts { get; set; }

    /// <summary>A cluster of <c>raft</c> instead of an embedded group: <c>Endpoints=URL,URL,…</c>.</summary>
    public string? ConnectionString { get; set; }

    /// <summary>What the name of a lease's lock in the store begins with; <c>akka/</c> by default.</summary>
    public string? Prefix { get; set; }

    /// <summary>When others can acquire the leases of a process that has died or is cut off; after 20 s by default.</summary>
    public TimeSpan? HeartbeatTimeout { get; set; }

    /// <summary>How often a process renews its leases; by default ten times in <see cref="HeartbeatTimeout"/>.</summary>
    public TimeSpan? HeartbeatInterval { get; set; }

    /// <summary>The time that a holder has to stop after a loss; by default a fifth of <see cref="HeartbeatTimeout"/>.</summary>
    public TimeSpan? StopMargin { get; set; }

    /// <summary>The time after which acquiring or releasing a lease fails; 5 s by default.</summary>
    public TimeSpan? LeaseOperationTimeout { get; set; }

    /// <inheritdoc/>
    public override string ConfigPath => RaftLease.ConfigPath;

    /// <inheritdoc/>
    public override Type Class => typeof(RaftLease);

    /// <summary>Does what <see cref="RaftLeaseExtensions.WithRaftLease"/> does.</summary>
    /// <param name="builder">The ActorSystem's builder.</param>
    /// <param name="setup">Not used.</param>
    public override void Apply(AkkaConfigurationBuilder builder, Setup? setup = null) => builder.WithRaftLease(this);

    internal string ToHocon() => $"{ConfigPath} " + HoconText.Object(
    [
        ("group", Group),
        ("contacts", Contacts?.ToArray()),
        ("connection-string", ConnectionString),
        ("prefix", Prefix),
        ("heartbeat-timeout", HeartbeatTimeout),
        ("heartbeat-interval", HeartbeatInterval ?? HeartbeatTimeout / 10),
        ("stop-margin", StopMargin),
        ("lease-operation-timeout", LeaseOperationTimeout),
    ]);
}
