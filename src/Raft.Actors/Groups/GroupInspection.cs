using Akka.Actor;
using Akka.Cluster;
using Raft.Actors.Configuration;
using Raft.Actors.Inspection;
using Raft.Actors.Monitoring;
using Raft.Actors.Protocol;
using Raft.Actors.Telemetry;

namespace Raft.Actors.Groups;

/// <summary>Inspects the processes of a group: their actors, disks, clocks and connections. Thread-safe.</summary>
internal sealed class GroupInspection
{
    private readonly ExtendedActorSystem _system;
    private readonly NodeId? _self;
    private readonly Vitals _vitals;

    internal GroupInspection(ExtendedActorSystem system, GroupNodes nodes, NodeId? self, GroupId? ownGroup)
    {
        _vitals = new Vitals(system, ownGroup);
        _system = system;
        Nodes = nodes;
        _self = self;
    }

    /// <summary>The ActorSystem of this process.</summary>
    public ActorSystem System => _system;

    /// <inheritdoc cref="ProcessLimits"/>
    internal ProcessLimits Limits => ProcessLimits.Of(_system);

    /// <summary>For how long a transfer may wait for the leader's work and handlers, by the settings of this process.</summary>
    internal TimeSpan LeaderWorkTimeout =>
        new SettingsReader(RaftConfig.ForGroup(_system.Settings.Config, Nodes.Group)).Duration("raft.leader-work-timeout")
        + RunningGroups.Of(_system).HandlerTime;

    internal bool UsesAkkaCluster => _system.Provider is IClusterActorRefProvider;

    /// <inheritdoc cref="FreshStart"/>
    internal string? FreshStartAdvice => FreshStart.Of(_system)?.Advice;

    internal IReadOnlyList<LimitUse> NearlyFullLimits => Limits.NearlyFull();

    /// <inheritdoc cref="GroupNodes"/>
    internal GroupNodes Nodes { get; }

    /// <summary>
    /// Checks whether only a new process helps: the ActorSystem has ended, or Akka.Remote or the process's node has stopped or
    /// has answered none of several pings for 30 seconds, or a sync of the journal has failed. A node that reads a long journal
    /// is not dead. A check takes up to a second.
    /// </summary>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>Why this process is dead, as a sentence; null if it is not, or if that is not certain yet.</returns>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public Task<string?> FindFatalProblemAsync(CancellationToken cancellationToken = default) =>
        JournalSetup.JournalOf(_system)?.Failure is { } failure
            ? Task.FromResult<string?>(failure)
            : _vitals.WhyDeadAsync(cancellationToken);

    /// <summary>Gets the actors of a process, as a tree.</summary>
    /// <param name="query">The actors to get.</param>
    /// <param name="timeout">The time to wait for the answer of another process.</param>
    /// <param name="node">The node whose process to query; null for this process.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="NoSuchNodeException">This process has no address for the node.</exception>
    /// <exception cref="NoAnswerException">The node's process did not answer in time.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task<ActorTree> GetActorsAsync(
        GetActors query, TimeSpan timeout, NodeId? node = null, CancellationToken cancellationToken = default)
    {
        if (node is not { } name || name == _self) return ActorTreeReader.Read(_system, query);
        return await GroupNodes.AskAsync<ActorTree>(Nodes.DiagnosticsActor(name), name, query, timeout, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Diagnoses the processes of all nodes with a known address, at the same time.</summary>
    /// <param name="timeout">The time to wait for each process; a diagnosis takes up to two seconds.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>The diagnostics of the processes that answered, ordered by node.</returns>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public Task<IReadOnlyList<NodeDiagnostics>> DiagnoseAllAsync(
        TimeSpan timeout, CancellationToken cancellationToken = default) =>
        Nodes.DiagnoseAllAsync(timeout, cancellationToken);
}
