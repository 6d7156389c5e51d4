using Akka.Actor;
using Akka.Configuration;
using Akka.DependencyInjection;
using Akka.Hosting;
using Raft.Actors.Catalog;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Inspection;
using Raft.Actors.Membership;
using Raft.Actors.Monitoring;
using Raft.Actors.Placement;
using Raft.Actors.Planning;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Hosting;

/// <summary>
/// The Raft groups of an ActorSystem: those that <c>WithRaft</c> configured, and those that were created at run time. A group of
/// <c>WithRaft</c> starts with the host, or earlier if it is requested earlier. Thread-safe.
/// </summary>
/// <example>
/// <code>
/// var groups = RaftGroups.Get(system);
/// var applied = await groups.GetClient("orders").ProposeAsync(command);
///
/// await groups.CreateAsync("tenant-7", kind: "orders");
/// await groups.GetClient("tenant-7").ProposeAsync(command);
/// </code>
/// </example>
public sealed class RaftGroups : IExtension
{
    /// <summary>The name of the system group, whose state machine is the catalogue of the groups created at run time.</summary>
    public const string SystemGroup = "system";

    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(1);

    private readonly ExtendedActorSystem _system;
    private readonly Lazy<GroupContext> _context;
    private readonly OptionalGroups _optional;
    private readonly Lock _adding = new();
    private readonly PlacementPlan? _plan;
    private readonly Lazy<PlacedGroups>? _placed;
    private readonly ServiceRecovery _recovery;
    private readonly CampaignGate _campaigns = new();
    private readonly bool _ignoresOtherSections;

    // Optional groups are added to copies, so readers need no lock.
    private volatile Dictionary<string, Lazy<HostedGroup>> _groups = [];
    private volatile HashSet<string> _names = [];

    private RaftGroups(ExtendedActorSystem system)
    {
        _system = system;
        system.Settings.InjectTopLevelFallback(RaftConfig.Reference);
        _context = new Lazy<GroupContext>(() => new GroupContext(system));
        var setup = system.Settings.Setup.Get<RaftSetup>() is { HasValue: true } given ? given.Value : new RaftSetup();
        var checks = new CheckedService(this, [.. setup.Groups.Select(group => group.Id.Value)]);
        _optional = new OptionalGroups(system, setup);
        setup = setup.Without(_optional.All);
        _plan = PlacementPlan.Of(system.Settings.Config, setup);
        if (_plan is { } plan) _placed = new Lazy<PlacedGroups>(() => Place(plan));
        Readiness = new ProcessReadiness(checks.List, checks.IsCompleteAsync);
        _ignoresOtherSections = _plan is not null || setup.Groups.Any(group => group.Options.IgnoresOtherSections);
        NamedGroup[] named = [.. _plan is null ? setup.Groups : setup.Groups.Union([_plan.System])];
        _recovery = new ServiceRecovery(system, named, ConfigOf);
        foreach (var group in named)
        {
            if (!_names.Add(group.Id.Value))
                throw new RaftConfigurationException($"WithRaft names the group {group.Id} twice; each group is started once.");
            if (_plan?.Groups.Contains(group) != true) _groups.Add(group.Id.Value, new Lazy<HostedGroup>(() => Start(group)));
        }
    }

    /// <summary>Gets the groups of an ActorSystem.</summary>
    /// <param name="system">The ActorSystem.</param>
    /// <exception cref="RaftConfigurationException">Two calls of <c>WithRaft</c> name the same group.</exception>
    public static RaftGroups Get(ActorSystem system) => system.GetOrAdd(own => new RaftGroups(own));

    /// <summary>The groups' names, as passed to <c>WithRaft</c>.</summary>
    public IReadOnlyCollection<string> Names => _names;

    /// <summary>Shows where the replicas are, and drains processes; null unless a group has <c>raft.placement</c> on.</summary>
    public RaftPlacement? Placement => _placed?.Value.Operations;

    /// <summary>Gets a group, and starts it if necessary. It stays valid while placement moves its replicas.</summary>
    /// <param name="name">The group's name; null for the only group of <c>WithRaft</c>.</param>
    /// <exception cref="RaftConfigurationException">A setting of the group is wrong.</exception>
    /// <exception cref="InvalidOperationException">There is no such group, or there are several and the name is null.</exception>
    public RaftGroup GetGroup(string? name = null) =>
        Reach(name) as RaftGroup ?? Cataloged!.Nodes.HandleOf(Cataloged.Routes.Find(NameOr(name)) ?? throw NoSuchGroup(name));

    /// <summary>Gets a group as this process reaches it: through its node, or as a gateway if the group is placed.</summary>
    /// <param name="name">The group's name; null for the only group of <c>WithRaft</c>.</param>
    /// <exception cref="RaftConfigurationException">A setting of the group is wrong.</exception>
    /// <exception cref="InvalidOperationException">There is no such group, or there are several and the name is null.</exception>
    public IRaftGroup Reach(string? name = null) => Serve(name).Reached!;

    /// <summary>
    /// Runs work whenever this process has a replica of a placed group, and logs what it throws. Effects and the leader's work
    /// don't need this: call them on the result of <see cref="GetGroup"/>.
    /// </summary>
    /// <param name="name">The group's name, as passed to <c>WithRaft</c>.</param>
    /// <param name="work">Gets the node, and a token that is cancelled before the node stops.</param>
    /// <exception cref="InvalidOperationException"><c>WithRaft</c> names no such placed group.</exception>
    public void RunWithNode(string name, Func<RaftGroup, CancellationToken, Task> work)
    {
        ArgumentNullException.ThrowIfNull(work);
        var group = _plan?.Groups.FirstOrDefault(group => group.Id.Value == name && group.Set is null)
            ?? throw new InvalidOperationException($"WithRaft names no placed group {name}: use GetGroup for one that is not.");
        _placed!.Value.Nodes.RunWithEach(entry => entry.Id == group.Id, (_, node, stops) => work(node, stops));
    }

    /// <summary>
    /// Gets the client that this process shares. It finds the leader by itself, and stops with the ActorSystem, or when the group
    /// is dropped. So if a group may be dropped, get its client again for each use.
    /// </summary>
    /// <param name="name">The group's name; null for the only group of <c>WithRaft</c>.</param>
    /// <exception cref="RaftConfigurationException">A setting of the group is wrong.</exception>
    /// <exception cref="InvalidOperationException">There is no such group, or there are several and the name is null.</exception>
    public IRaftClient GetClient(string? name = null) =>
        _groups.GetValueOrDefault(name = NameOr(name))?.Value.Client
            ?? Cataloged?.ClientOf(Serve(name).Name) ?? throw NoSuchGroup(name);

    /// <summary>
    /// Creates a group and waits until it has a leader. An existing group with this name and kind is left unchanged, so the call
    /// can be repeated. The members are the voters of the system group, unless placement chooses them.
    /// </summary>
    /// <param name="name">The group's name: 1 to 40 letters, digits, dots, dashes and underscores.</param>
    /// <param name="kind">The kind of its state machine, as added in <c>WithRaftGroups</c>.</param>
    /// <param name="cancellationToken">Stops waiting. The group may still be created.</param>
    /// <returns>The group.</returns>
    /// <exception cref="GroupRefusedException">The group was not created; the message says why.</exception>
    /// <exception cref="NoAnswerException">
    /// The system group has no leader; or the new group has none yet, because a member is missing. The message says which.
    /// </exception>
    /// <exception cref="RaftClientException">The system group did not confirm the command. Repeat the call.</exception>
    /// <exception cref="InvalidOperationException"><c>WithRaftGroups</c> was not called.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task<RaftGroup> CreateAsync(string name, string kind, CancellationToken cancellationToken = default)
    {
        await EnsureAsync(name, kind, cancellationToken).ConfigureAwait(false);
        return GetGroup(name);
    }

    /// <summary>Like <see cref="CreateAsync"/>, but returns only the group's id.</summary>
    /// <param name="name">The group's name.</param>
    /// <param name="kind">The kind of its state machine, as added in <c>WithRaftGroups</c>.</param>
    /// <param name="cancellationToken">Stops waiting. The group may still be created.</param>
    /// <returns>The group's id.</returns>
    /// <exception cref="GroupRefusedException">The group was not created; the message says why.</exception>
    /// <exception cref="NoAnswerException">The system group or the new one has no leader yet. Repeat the call.</exception>
    /// <exception cref="RaftClientException">The system group did not confirm the command. Repeat the call.</exception>
    public async Task<GroupId> EnsureAsync(string name, string kind, CancellationToken cancellationToken = default)
    {
        if (_names.Contains(name) || _optional.Contains(name))
            throw new GroupRefusedException($"WithRaft already has a group {name}.");
        if (_plan?.Groups.Any(g => g.Set is { } set && name.StartsWith($"{set.Name}-", StringComparison.Ordinal)) == true)
            throw new GroupRefusedException($"The name {name} belongs to the program's own groups.");
        if (kind.Contains(' ', StringComparison.Ordinal))
            throw new GroupRefusedException($"The group {name} was not created: '{kind}' is not a kind.");
        var created = await Administration.CreateAsync(name, kind, cancellationToken).ConfigureAwait(false);
        return Cataloged!.Serve(name)?.Problem is { } problem
            ? throw new GroupRefusedException($"The group {name} can't run here: {problem}.")
            : created.Id;
    }

    /// <summary>
    /// Drops a group that was created at run time, or a placed one that no process has in its program any more. Each process
    /// deletes its data; a process that is down does so when it runs again. A group that is created with the name later starts
    /// empty, but <c>WithRaft</c> can't use the name of its dropped group again.
    /// </summary>
    /// <param name="name">The group's name.</param>
    /// <param name="cancellationToken">Stops waiting. The group may still be dropped.</param>
    /// <returns>Whether there was such a group.</returns>
    /// <exception cref="GroupRefusedException"><c>WithRaft</c> configured the group, so it can't be dropped.</exception>
    /// <exception cref="RaftClientException">
    /// The system group did not confirm the command. List the groups before you repeat the call: another group may have the name
    /// by now.
    /// </exception>
    /// <exception cref="InvalidOperationException"><c>WithRaftGroups</c> was not called.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public Task<bool> DropAsync(string name, CancellationToken cancellationToken = default) => _names.Contains(name)
        ? throw new GroupRefusedException($"The group {name} belongs to the program (WithRaft), so it can't be dropped.")
        : Administration.DropAsync(name, cancellationToken);

    /// <summary>Lists all groups that this process knows, first those of <c>WithRaft</c>.</summary>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task<IReadOnlyList<GroupSummary>> ListAsync(CancellationToken cancellationToken = default)
    {
        async Task<GroupSummary> SummarizeAsync(string name, string? kind, GroupId id, Task<IReadOnlyList<NodeView>> seen) =>
            GroupSummary.Of(name, kind, id, await seen.ConfigureAwait(false));

        var configured = _groups.Select(group => SummarizeAsync(
            group.Key,
            kind: null,
            new GroupId(group.Key),
            group.Value.Value.Group.GetClusterAsync(StatusTimeout, cancellationToken)));
        var cataloged = (Cataloged?.Entries ?? []).Select(entry => SummarizeAsync(
            entry.Name,
            entry.BelongsToProgram ? null : entry.Kind,
            entry.Id,
            Cataloged!.Routes.NodesOf(entry).AskAllAsync(StatusTimeout, cancellationToken)));
        return await Task.WhenAll([.. configured, .. cataloged]).ConfigureAwait(false);
    }

    /// <summary>All groups that this process knows, first those of <c>WithRaft</c>.</summary>
    internal IReadOnlyList<ServedGroup> All =>
    [
        .. _groups.Select(group => new ServedGroup(group.Key, new GroupId(group.Key), group.Value.Value.Group)),
        .. Cataloged?.All ?? [],
    ];

    /// <summary>What the readiness checks of all groups share.</summary>
    internal ProcessReadiness Readiness { get; }

    /// <inheritdoc cref="PlacedGroups.NodesAddedTo"/>
    internal IEnumerable<RaftGroup> NodesAddedTo(string first) => _placed?.Value.NodesAddedTo(first) ?? [];

    /// <summary>This process's node of the system group; null without <c>WithRaftGroups</c> and placement.</summary>
    internal RaftGroup? Catalog => _placed is null ? null : _groups[SystemGroup].Value.Group;

    /// <summary>The nodes in the Akka cluster, also if this process has none; null without Akka.Cluster.</summary>
    internal NodeDirectory? NodesOfCluster => _context.Value.NodesOfCluster;

    /// <summary>This process's node id, in the first group.</summary>
    internal NodeId Self => _groups.Values.First().Value.Group.Settings.NodeId;

    /// <summary>Returns the groups of a set; null if they are not placed.</summary>
    internal GroupSet? SetOf(string name) => IsPlaced(name) ? new GroupSet(name, _placed!.Value) : null;

    /// <summary>Returns whether the groups of a set are placed. It starts nothing.</summary>
    internal bool IsPlaced(string set) => _plan?.Groups.Any(group => group.Set?.Name == set) == true;

    /// <summary>Returns whether the program names a group that the service does not have, as far as this process knows.</summary>
    internal bool Lacks(string name) => _optional.Contains(name) && !_names.Contains(name) && Cataloged?.Serve(name) is null;

    /// <summary>Adds the optional groups of a set; each starts at its first use. The catalogue has placed ones.</summary>
    internal void AddOptional(string set)
    {
        lock (_adding)
        {
            NamedGroup[] added = [.. _optional.All.Where(group => group.Set!.Name == set && !_names.Contains(group.Id.Value))];
            if (added.Length == 0 || IsPlaced(set)) return;
            var further = added.ToDictionary(group => group.Id.Value, group => new Lazy<HostedGroup>(() => Start(group)));
            _groups = new(_groups.Concat(further));
            _names = [.. _names, .. further.Keys];
        }
    }

    /// <summary>Makes sure that <see cref="All"/> lacks no optional group.</summary>
    /// <exception cref="NoAnswerException">The service does not say whether it has them.</exception>
    internal async Task CompleteAsync(CancellationToken cancellationToken)
    {
        foreach (var set in _optional.Sets.Where(set => !IsPlaced(set.Name)))
        {
            if (await set.Unset!.HasAllAsync(_system, cancellationToken).ConfigureAwait(false)) AddOptional(set.Name);
        }
    }

    /// <summary>Returns the settings of a group, also if this process has no node of it.</summary>
    internal RaftSettings SettingsOf(string name) => Serve(name) is { Gateway: null, Group: { } node }
        ? node.Settings
        : _placed!.Value.Routes.SettingsOf(_placed.Value.Routes.Find(name)).WithMarkerIn(JournalSetup.FolderOf(_system));

    /// <summary>Returns a group that this process can reach.</summary>
    /// <exception cref="InvalidOperationException">There is no such group, or there are several and the name is null.</exception>
    internal ServedGroup Serve(string? name)
    {
        if (_groups.TryGetValue(name = NameOr(name), out var group)) return ServedGroup.Of(group.Value.Group);
        var served = Cataloged?.Serve(name) ?? throw NoSuchGroup(name);
        return served.Reached is not null
            ? served
            : throw new InvalidOperationException($"The Raft group {name} can't run here: {served.Problem}.");
    }

    /// <summary>The groups of the system group's catalogue; null if there is none.</summary>
    internal PlacedGroups? Cataloged => _placed?.Value;

    private GroupAdministration Administration => Cataloged?.Administration ?? throw new InvalidOperationException(
        "Groups can't be created at run time: call WithRaftGroups to add a system group.");

    /// <summary>
    /// Starts all groups that are not running yet. Registers the node of each group whose state machine's class no other group
    /// has, by that class.
    /// </summary>
    internal void StartAll(IActorRegistry registry)
    {
        var unknown = RaftConfig.GroupsIn(_system.Settings.Config)
            .FirstOrDefault(name => !_groups.ContainsKey(name) && !_optional.Contains(name));
        if (unknown is not null && !_ignoresOtherSections)
            throw new RaftConfigurationException(
                $"raft.groups contains {unknown}, but WithRaft names {string.Join(", ", Names)}: "
                + "correct the name, or remove the section.");
        foreach (var sole in _groups.Values.Select(g => g.Value).ToLookup(g => g.StateMachine).Where(g => g.Count() == 1))
            registry.TryRegister(sole.Key, sole.Single().Group.Node);
        _ = Cataloged;
    }

    private PlacedGroups Place(PlacementPlan plan)
    {
        var system = _groups[SystemGroup].Value;
        var program = plan.ToProgram(Services, system.Group.Settings, _recovery.Of);
        return new PlacedGroups(_system, system.Group, system.Client, system.Directory, program, _campaigns);
    }

    /// <summary>The system group is meant only if there is no other.</summary>
    private string[] Meant =>
        [.. _names.Where(name => _names.Count == 1 || _placed is null || name != SystemGroup)];

    private string NameOr(string? name) => name ?? (Meant is [var sole] ? sole : throw NoSuchGroup(name));

    private InvalidOperationException NoSuchGroup(string? name)
    {
        var names = Meant.Length == 0 ? "WithRaft names none" : $"there are {string.Join(", ", Meant)}";
        return new(name is null ? $"Specify the Raft group: {names}." : $"There is no Raft group {name}: {names}.");
    }

    private IServiceProvider Services =>
        ((ServiceProviderDependencyResolver)DependencyResolver.For(_system).Resolver).ServiceProvider;

    private HostedGroup Start(NamedGroup named)
    {
        try
        {
            var services = Services;
            var settings = new RaftSettings(ConfigOf(named)) { Recovery = _recovery.Of(named) };
            if (settings.BootstrapExpect > 0 && BootstrapGuardSetup.WhyOf(_system) is { } why)
                settings = settings.Attach(settings.Attached with { WhyNoBootstrap = () => why });
            else if (named.Options.WhyNoBootstrap is { } whyNoBootstrap)
                settings = settings.Attach(settings.Attached with { WhyNoBootstrap = whyNoBootstrap });
            if (named == _plan?.System && settings.IsPlacementOn)
                settings = settings.CampaigningIf(cluster => _campaigns.Allows(named.Id, cluster));
            var directory = _context.Value.DirectoryFor(settings, named.Options);
            IStateMachine NewMachine() => named.StateMachine(services);
            var machine = StateMachineTrial.Run(NewMachine);
            var group = RaftGroup.Start(_system, settings, NewMachine, directory);
            return new HostedGroup(group, group.CreateClient(), machine, directory);
        }
        catch (RaftConfigurationException e)
        {
            throw new RaftConfigurationException($"Raft group {named.Id}: {e.Message}", e);
        }
    }

    private Config ConfigOf(NamedGroup named) =>
        named == _plan?.System ? _plan.ConfigOfSystem : RaftConfig.ForGroup(_system.Settings.Config, named.Id);

    private sealed record HostedGroup(RaftGroup Group, IRaftClient Client, Type StateMachine, NodeDirectory Directory);
}
