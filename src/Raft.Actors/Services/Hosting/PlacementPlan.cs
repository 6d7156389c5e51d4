using Akka.Configuration;
using Raft.Actors.Catalog;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Placement;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Hosting;

/// <summary>Which of the groups that a service has configured are placed. Only its whole configuration can tell.</summary>
internal sealed class PlacementPlan
{
    private readonly Config _config;
    private readonly RaftSetup _setup;

    private PlacementPlan(Config config, RaftSetup setup, NamedGroup[] placed)
    {
        (_config, _setup) = (config, setup);
        Groups = [.. placed.Where(group => group.Id.Value != RaftGroups.SystemGroup)];
        var own = setup.Groups.FirstOrDefault(group => group.Id.Value == RaftGroups.SystemGroup);
        if (own is not null && setup.Kinds is null)
            throw new RaftConfigurationException(
                $"Placement needs the name {RaftGroups.SystemGroup}, but WithRaft names such a group.");
        System = own ?? new NamedGroup(new GroupId(RaftGroups.SystemGroup), _ => new GroupCatalog(), Groups[0].Options);
        ConfigOfSystem = placed.Length == 0
            ? RaftConfig.ForGroup(config, System.Id)
            : RaftConfig.ForPlanning(config, System.Id, (own ?? Groups[0]).Id);
    }

    /// <summary>The placed groups that the program names.</summary>
    public IReadOnlyList<NamedGroup> Groups { get; }

    /// <summary>The system group. Without <c>WithRaftGroups</c>, it has the options of the first placed group.</summary>
    public NamedGroup System { get; }

    public Config ConfigOfSystem { get; }

    /// <summary>Returns the plan; null if the service needs no system group.</summary>
    /// <exception cref="RaftConfigurationException">The setting is wrong.</exception>
    public static PlacementPlan? Of(Config config, RaftSetup setup)
    {
        NamedGroup[] placed = [.. setup.Groups.Where(group => RaftConfig.IsPlaced(config, group.Id))];
        return placed.Length == 0 && setup.Kinds is null ? null : new PlacementPlan(config, setup, placed);
    }

    /// <summary>Checks the settings and the state machine of each kind, since its first node may start much later.</summary>
    /// <exception cref="RaftConfigurationException">One is wrong.</exception>
    public PlacedProgram ToProgram(
        IServiceProvider services,
        RaftSettings system,
        Func<NamedGroup, string, IStateMachine> newMachine,
        Func<NamedGroup, ClusterRecovery?> recoveryOf)
    {
        var kinds = new Dictionary<string, PlacedKind>();
        foreach (var (kind, machine) in _setup.Kinds?.ToArray() ?? [])
            kinds[kind] = new PlacedKind(_ => machine(services), ConfigOfSystem, system);
        foreach (var group in Groups.DistinctBy(KindOf))
        {
            var config = RaftConfig.ForGroup(_config, group.Id);
            var settings = new RaftSettings(config) { Recovery = recoveryOf(group) };
            if (settings.NodeId != system.NodeId)
                throw new RaftConfigurationException(
                    $"Raft group {group.Id} has the node id {settings.NodeId}, and the system group {system.NodeId}: "
                    + "with placement, all groups of a process have the same.");
            StateMachineTrial.Run(() => newMachine(group, group.Id.Value));
            kinds[KindOf(group)] =
                new PlacedKind(name => newMachine(group, name), config, settings) { HasCalls = group.Set?.HasCalls == true };
        }

        return new PlacedProgram(_config, kinds, [.. Groups.Select(group => PlacedProgram.Presume(group.Id, KindOf(group)))])
        {
            Uncataloged = [.. _setup.Groups.Except([System, .. Groups]).Select(group => group.Id)],
        };
    }

    private static string KindOf(NamedGroup group) =>
        group.Set is { } set ? CatalogEntry.KindOfSet(set.Name) : PlacedProgram.KindOf(group.Id);
}
