using Akka.Event;
using Raft.Actors.Catalog;
using Raft.Actors.Configuration;

namespace Raft.Actors.Planning;

/// <summary>What the parts of placement in one process share. Thread-safe.</summary>
/// <param name="Process">The process.</param>
/// <param name="Settings">The settings of its node of the system group.</param>
/// <param name="Follower">Its copy of the catalogue.</param>
/// <param name="Log">The log.</param>
internal sealed record PlannerContext(
    IPlacedProcess Process, RaftSettings Settings, CatalogFollower Follower, ILoggingAdapter Log)
{
    /// <summary>So many groups are asked at the same time.</summary>
    public const int MaxGroupsAtOnce = 64;

    public Inquiries Inquiries { get; } = new(Process, Settings);

    /// <summary>What the planner of this process has seen last; null if it has never run.</summary>
    public ClusterStatus? Seen { get; set; }

    /// <summary>After this silence, a process is not waited for if it has no vote.</summary>
    public TimeSpan SilenceTimeout => TimeSpan.FromTicks(Math.Min(10 * Inquiries.Timeout.Ticks, Settings.RebuildAfter.Ticks));

    /// <inheritdoc cref="ClusterStatus.TakeAsync"/>
    public Task<ClusterStatus> GetClusterStatusAsync() => ClusterStatus.TakeAsync(this, NewCollector());

    /// <summary>Returns a collector that knows no silent process yet.</summary>
    public ReportCollector NewCollector() => new(node => Process.AskProcessAsync(node, Inquiries.Timeout));

    /// <inheritdoc cref="SendAsync(CatalogCommand, CancellationToken)"/>
    public Task<CatalogResult> SendAsync(PlacementCommand command, CancellationToken cancellationToken = default) =>
        SendAsync(new CatalogCommand { Placement = command }, cancellationToken);

    /// <summary>Sends a command to the catalogue. This process's copy may lag behind it.</summary>
    /// <exception cref="Clients.RaftClientException">The system group did not confirm the command.</exception>
    public async Task<CatalogResult> SendAsync(CatalogCommand command, CancellationToken cancellationToken = default) =>
        (await Follower.Catalog.ProposeAsync(command, cancellationToken).ConfigureAwait(false)).Result;
}
