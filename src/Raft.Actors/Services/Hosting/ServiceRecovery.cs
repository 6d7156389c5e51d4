using Akka.Actor;
using Akka.Configuration;
using Raft.Actors.Catalog;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;

namespace Raft.Actors.Hosting;

/// <summary>
/// Gives each group of a service the recovery that its options or its folder ask for. All groups of one recovery wait for the
/// same <see cref="RecoveryCoverage"/>, so none begins if another would be lost. Thread-safe.
/// </summary>
/// <param name="system">The ActorSystem.</param>
/// <param name="groups">The groups that the program names, and the system group.</param>
/// <param name="configOf">Returns the configuration of such a group.</param>
internal sealed class ServiceRecovery(ActorSystem system, IReadOnlyList<NamedGroup> groups, Func<NamedGroup, Config> configOf)
{
    private readonly Dictionary<(ClusterId, NodeId?), Task<string?>> _checks = [];

    /// <summary>Returns the recovery of a group; null for none.</summary>
    public ClusterRecovery? Of(NamedGroup group) =>
        Requested(group) is { } recovery ? recovery with { WhyIncomplete = () => CheckOnceAsync(recovery) } : null;

    private ClusterRecovery? Requested(NamedGroup group) =>
        system.Settings.Setup.Get<RecoverySetup>().GetOrElse(null!)?.OrLater(group.Options.Recovery) ?? group.Options.Recovery;

    private Task<string?> CheckOnceAsync(ClusterRecovery recovery)
    {
        var key = (recovery.Cluster, recovery.Node);
        lock (_checks)
            return _checks.GetValueOrDefault(key) is { IsFaulted: false } known ? known : _checks[key] = CheckAsync(recovery);
    }

    private async Task<string?> CheckAsync(ClusterRecovery recovery)
    {
        var node = recovery.Node!.Value;
        GroupId[] named =
        [
            .. groups.Where(group => Requested(group) is { } own && (own.Cluster, own.Node) == (recovery.Cluster, node))
                .Select(group => group.Id),
        ];
        Task<StoredReplica> ReadAsync(GroupId id) => StoredReplicas.ReadAsync(
            system,
            RaftSettings.PersistenceIdOf(new RaftSettings(configOf(SourceOfSettings(id))).JournalCluster, id, node),
            isCatalog: id == RecoveryCoverage.System);
        return await new RecoveryCoverage(node, named, ReadAsync).WhyIncompleteAsync(recovery).ConfigureAwait(false);
    }

    /// <summary>A group that was created at run time has the settings of its set, or those of the system group.</summary>
    private NamedGroup SourceOfSettings(GroupId id) => groups.FirstOrDefault(group => group.Id == id)
        ?? groups.Where(group => group.Set is { } set && id.Value.StartsWith($"{set.Name}-", StringComparison.Ordinal))
            .MaxBy(group => group.Set!.Name.Length)
        ?? groups.First(group => group.Id == RecoveryCoverage.System);
}
