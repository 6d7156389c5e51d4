using Akka.Actor;
using Raft.Actors.Catalog;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Placement;
using Raft.Actors.Protocol;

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

    private readonly IGroupSource _groups;

    private RaftGroups(ExtendedActorSystem system)
    {
        system.Settings.InjectTopLevelFallback(RaftConfig.Reference);
        var program = system.Settings.Setup.Get<RaftSetup>() is { HasValue: true } given ? given.Value : new RaftSetup();
        Runtime = new ServiceRuntime(system, program);
        _groups = Runtime.Groups;
        var checks = new CheckedService(this, [.. program.Groups.Select(group => group.Id.Value)]);
        Readiness = new ProcessReadiness(checks.List, checks.IsCompleteAsync);
    }

    /// <summary>Gets the groups of an ActorSystem.</summary>
    /// <param name="system">The ActorSystem.</param>
    /// <exception cref="RaftConfigurationException">
    /// Two calls of <c>WithRaft</c> name the same group, or the node has data that its program or its settings would overlook.
    /// </exception>
    public static RaftGroups Get(ActorSystem system) => system.GetOrAdd(own => new RaftGroups(own));

    /// <summary>The groups' names, as passed to <c>WithRaft</c>.</summary>
    public IReadOnlyCollection<string> Names => _groups.Names;

    /// <summary>Shows where the replicas are, and drains processes; null unless a group has <c>raft.placement</c> on.</summary>
    public RaftPlacement? Placement => Cataloged?.Operations;

    /// <summary>Gets a group, and starts it if necessary. It stays valid while placement moves its replicas.</summary>
    /// <param name="name">The group's name; null for the only group of <c>WithRaft</c>.</param>
    /// <exception cref="RaftConfigurationException">A setting of the group is wrong.</exception>
    /// <exception cref="InvalidOperationException">There is no such group, or there are several and the name is null.</exception>
    public RaftGroup GetGroup(string? name = null) => _groups.HandleOf(Serve(name).Name) ?? throw NoSuchGroup(name);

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
        _groups.RunWithReplica(name, work);
    }

    /// <summary>
    /// Gets the client that this process shares. It finds the leader by itself, and stops with the ActorSystem, or when the group
    /// is dropped. So if a group may be dropped, get its client again for each use.
    /// </summary>
    /// <param name="name">The group's name; null for the only group of <c>WithRaft</c>.</param>
    /// <exception cref="RaftConfigurationException">A setting of the group is wrong.</exception>
    /// <exception cref="InvalidOperationException">There is no such group, or there are several and the name is null.</exception>
    public IRaftClient GetClient(string? name = null) =>
        _groups.ClientOf(name = NameOr(name)) ?? _groups.ClientOf(Serve(name).Name) ?? throw NoSuchGroup(name);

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
        if (Names.Contains(name) || Runtime.Optional.Contains(name))
            throw new GroupRefusedException($"WithRaft already has a group {name}.");
        if (kind.Contains(' ', StringComparison.Ordinal))
            throw new GroupRefusedException($"The group {name} was not created: '{kind}' is not a kind.");
        return (await _groups.CreateAsync(name, kind, cancellationToken).ConfigureAwait(false)).Id;
    }

    /// <summary>
    /// Drops a group that was created at run time, or a placed one that no process has in its program any more. Each process
    /// deletes its data; a process that is down does so when it runs again. A group that is created with the name later starts
    /// empty, but <c>WithRaft</c> can't use the name of its dropped group again.
    /// </summary>
    /// <remarks>
    /// Of any other group in <see cref="RaftOptions.UnusedGroups"/>, it deletes only this process's data, so call it in each.
    /// That is refused while another node runs the group.
    /// </remarks>
    /// <param name="name">The group's name.</param>
    /// <param name="cancellationToken">Stops waiting. The group may still be dropped.</param>
    /// <returns>Whether there was such a group.</returns>
    /// <exception cref="GroupRefusedException"><c>WithRaft</c> configured the group, so it can't be dropped.</exception>
    /// <exception cref="RaftClientException">
    /// The system group did not confirm the command. List the groups before you repeat the call: another group may have the name
    /// by now.
    /// </exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task<bool> DropAsync(string name, CancellationToken cancellationToken = default) => Names.Contains(name)
        ? throw new GroupRefusedException($"The group {name} belongs to the program (WithRaft), so it can't be dropped.")
        : await Runtime.Unused.TryDropAsync(name, FirstReplica).WaitAsync(cancellationToken).ConfigureAwait(false)
            || await _groups.DropAsync(name, cancellationToken).ConfigureAwait(false);

    /// <summary>Lists all groups that this process knows, first those of <c>WithRaft</c>.</summary>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task<IReadOnlyList<GroupSummary>> ListAsync(CancellationToken cancellationToken = default) =>
        await Task.WhenAll(_groups.Summarize(StatusTimeout, cancellationToken)).ConfigureAwait(false);

    internal ServiceRuntime Runtime { get; }

    /// <inheritdoc cref="IGroupSource.All"/>
    internal IReadOnlyList<ServedGroup> All => [.. _groups.All];

    /// <summary>What the readiness checks of all groups share.</summary>
    internal ProcessReadiness Readiness { get; }

    /// <inheritdoc cref="IGroupSource.Cataloged"/>
    internal PlacedGroups? Cataloged => _groups.Cataloged;

    /// <summary>This process's replica of the system group; null if the service has none.</summary>
    internal RaftGroup? Catalog => Cataloged?.SystemNode;

    /// <inheritdoc cref="UnusedGroups.LeftOut"/>
    internal IReadOnlyList<GroupId> LeftOut => Runtime.Unused.LeftOut(Cataloged?.Routes.Entries ?? [], FirstReplica);

    /// <summary>This process's node id, in the first group.</summary>
    internal NodeId Self => FirstReplica.Settings.NodeId;

    /// <inheritdoc cref="IGroupSource.Defaults"/>
    internal IEnumerable<string> Defaults => _groups.Defaults;

    private RaftGroup FirstReplica => _groups.All.First().Group!;

    /// <summary>Returns whether the program names a group that the service does not have, as far as this process knows.</summary>
    internal bool Lacks(string name) => Runtime.Optional.Contains(name) && _groups.Find(name) is null;

    /// <summary>Returns a group that this process can reach.</summary>
    /// <exception cref="InvalidOperationException">There is no such group, or there are several and the name is null.</exception>
    internal ServedGroup Serve(string? name)
    {
        var served = _groups.Find(name = NameOr(name)) ?? throw NoSuchGroup(name);
        return served.Reached is not null
            ? served
            : throw new InvalidOperationException($"The Raft group {name} can't run here: {served.Problem}.");
    }

    private string NameOr(string? name) => name ?? (_groups.Defaults.ToArray() is [var sole] ? sole : throw NoSuchGroup(name));

    private InvalidOperationException NoSuchGroup(string? name)
    {
        var names = _groups.Defaults.Any() ? $"there are {string.Join(", ", _groups.Defaults)}" : "WithRaft names none";
        return new(name is not null ? $"There is no Raft group {name}: {names}."
            : $"Specify the Raft group: {names}. Pass its name, or put [FromKeyedServices(\"NAME\")] on the parameter that takes "
                + "it. A LeaderService that has run before must keep its group, whose terms it has used.");
    }
}
