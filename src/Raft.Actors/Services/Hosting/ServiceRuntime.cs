using Akka.Actor;
using Akka.Configuration;
using Akka.DependencyInjection;
using Raft.Actors.Configuration;
using Raft.Actors.Placement;
using Raft.Actors.Planning;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Hosting;

/// <summary>
/// Puts the groups of a process together with what runs on them, and starts them in order (docs/design/groups.md). This is the
/// only place that asks whether the service has a system group. Creating it starts nothing. Thread-safe.
/// </summary>
internal sealed class ServiceRuntime
{
    private readonly ExtendedActorSystem _system;
    private readonly CampaignGate _campaigns = new();
    private readonly PlacementPlan? _plan;
    private readonly ServiceRecovery _recovery;
    private readonly ServiceBackups? _backups;
    private readonly OrderedDictionary<NamedSet, ISetHost> _hosts = [];
    private readonly NamedGroup[] _fixed;
    private readonly bool _ignoresOtherSections;

    /// <exception cref="RaftConfigurationException">
    /// The program names a group twice, or would overlook stored data.
    /// </exception>
    public ServiceRuntime(ExtendedActorSystem system, RaftSetup program)
    {
        _system = system;
        var stored = StoredJournals.Of(system, program);
        stored?.RequireOwnNames();
        _backups = ServiceBackups.Prepare(system, program);
        Optional = new OptionalGroups(system, program, isFixed: group => !RaftConfig.IsPlaced(system.Settings.Config, group));
        var present = program.Without(Optional.All);
        _plan = PlacementPlan.Of(system.Settings.Config, present);
        _ignoresOtherSections = _plan is not null || present.Groups.Any(group => group.Options.IgnoresOtherSections);
        NamedGroup[] named = [.. _plan is null ? present.Groups : present.Groups.Union([_plan.System])];
        if (named.Union(Optional.All).GroupBy(group => group.Id).FirstOrDefault(same => same.Count() > 1) is { } twice)
            throw new RaftConfigurationException(twice.Count(group => group.Set is { HasOptionalGroups: true }) == 1
                ? $"The actors reserve the name {twice.Key}. Choose another; or if that group has data, set their Groups to 1."
                : $"WithRaft names the group {twice.Key} twice; each group is started once.");

        Unused = new UnusedGroups(system, program, _plan, stored);
        if (stored is not null) PartialRestore.Refuse(system, stored, [.. named.Union(Optional.All).Select(one => one.Id.Value)]);
        _recovery = new ServiceRecovery(system, named, ConfigOf);
        _backups?.RefuseStaleDisk(program, named.Select(_recovery.Of).FirstOrDefault(one => one is not null)?.Cluster);
        Starter = new GroupStarter(system, SettingsOf, NewMachine);
        _fixed = [.. named.Except(_plan?.Groups ?? [])];
        var own = new FixedGroups(system, _fixed, Optional, Starter.Start);
        Groups = _plan is { } plan ? new ReplicatedGroups(system, own, plan.Groups, new(() => Follow(plan, own))) : own;
        foreach (var set in program.Groups.Select(group => group.Set).OfType<NamedSet>().Distinct())
            _hosts[set] = Groups.Host(set);
    }

    public IGroupSource Groups { get; }

    public OptionalGroups Optional { get; }

    public UnusedGroups Unused { get; }

    public GroupStarter Starter { get; }

    /// <summary>What runs on the program's sets of groups.</summary>
    public IReadOnlyDictionary<NamedSet, ISetHost> Hosts => _hosts;

    /// <summary>The application's services.</summary>
    public static IServiceProvider ServicesOf(ActorSystem system) =>
        ((ServiceProviderDependencyResolver)DependencyResolver.For(system).Resolver).ServiceProvider;

    /// <summary>Reads the settings of the fixed groups without starting them.</summary>
    /// <exception cref="RaftConfigurationException">One is wrong, or does not fit another.</exception>
    public void CheckSettings()
    {
        foreach (var group in _fixed) _ = new RaftSettings(ConfigOf(group));
    }

    /// <summary>Starts the fixed groups, and then follows the catalogue. A repetition starts nothing.</summary>
    /// <exception cref="RaftConfigurationException">A setting is wrong.</exception>
    public IReadOnlyList<StartedGroup> StartGroups()
    {
        var unknown = RaftConfig.GroupsIn(_system.Settings.Config)
            .FirstOrDefault(name => !Groups.Names.Contains(name) && !Optional.Contains(name));
        var started = unknown is null || _ignoresOtherSections
            ? Groups.Start()
            : throw new RaftConfigurationException(
                $"raft.groups contains {unknown}, but WithRaft names {string.Join(", ", Groups.Names)}: "
                + "correct the name, or remove the section.");
        _backups?.Start();
        return started;
    }

    /// <summary>Starts the groups, and then what runs on their sets.</summary>
    public async Task StartAsync()
    {
        StartGroups();
        foreach (var host in _hosts.Values) await host.StartAsync().ConfigureAwait(false);
    }

    /// <summary>Makes sure that <see cref="Groups"/> lacks no optional group.</summary>
    /// <exception cref="Groups.NoAnswerException">The service does not say whether it has them.</exception>
    public async Task CompleteAsync(CancellationToken cancellationToken)
    {
        foreach (var set in Optional.Sets) await Groups.CompleteAsync(set, _hosts[set], cancellationToken).ConfigureAwait(false);
    }

    private PlacedGroups Follow(PlacementPlan plan, FixedGroups own)
    {
        var (replica, client, _, directory) = own[RaftGroups.SystemGroup];
        var program = plan.ToProgram(ServicesOf(_system), replica.Settings, NewMachine, _recovery.Of);
        return new PlacedGroups(_system, replica, client, directory, program, _campaigns);
    }

    private IStateMachine NewMachine(NamedGroup like, string name) => like.Set is { } set
        ? _hosts[set].NewMachine(PlacedSet.NumberOf(name))
        : like.StateMachine!(ServicesOf(_system));

    private RaftSettings SettingsOf(NamedGroup named)
    {
        var settings = new RaftSettings(ConfigOf(named)) { Recovery = _recovery.Of(named) };
        if (_backups is { } own) settings = settings.Attach(settings.Attached with { WhyNoBootstrap = () => own.WhyNoBootstrap });
        return named == _plan?.System && settings.IsPlacementOn
            ? settings.Attach(settings.Attached with { OtherData = () => _campaigns.OtherData() })
                .CampaigningIf(cluster => _campaigns.Allows(named.Id, cluster))
            : settings;
    }

    private Config ConfigOf(NamedGroup named) =>
        named == _plan?.System ? _plan.ConfigOfSystem : RaftConfig.ForGroup(_system.Settings.Config, named.Id);
}
