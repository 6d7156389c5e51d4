using Akka.Actor;
using Raft.Actors.Clients;
using Raft.Actors.Groups;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Catalog;

/// <summary>
/// Creates and drops groups at run time, by commands to the system group, and runs this process's nodes of them.
/// </summary>
internal sealed class GroupAdministration : ICatalogedGroups
{
    private readonly ActorSystem _system;
    private readonly RaftGroup _group;
    private readonly NodeDirectory _directory;
    private readonly GroupProcess _process;
    private readonly GroupReconciler<LocalGroup> _reconciler;

    /// <param name="system">The ActorSystem.</param>
    /// <param name="group">This process's node of the system group.</param>
    /// <param name="client">Its client.</param>
    /// <param name="directory">The addresses of the nodes.</param>
    /// <param name="kinds">Creates an empty state machine of each kind that this process knows.</param>
    public GroupAdministration(
        ActorSystem system,
        RaftGroup group,
        IRaftClient client,
        NodeDirectory directory,
        IReadOnlyDictionary<string, Func<IStateMachine>> kinds)
    {
        (_system, _group, _directory) = (system, group, directory);
        _process = new GroupProcess(system, group, directory, kinds);
        _reconciler = new GroupReconciler<LocalGroup>(_process, group.Settings, client, _process.Log);
        _ = _reconciler.RunAsync();
    }

    public IEnumerable<CatalogEntry> Entries => _reconciler.Groups.Select(group => group.Entry);

    public IEnumerable<ServedGroup> All => _reconciler.Groups.Select(Serve);

    public ServedGroup? Serve(string name) => _reconciler.Find(name) is { } group ? Serve(group) : null;

    public IRaftClient? ClientOf(string name) => _reconciler.Find(name)?.Client;

    public GroupNodes NodesOf(CatalogEntry entry) => _process.NodesOf(entry);

    /// <summary>Creates a group, unless it exists, and waits until it has a leader.</summary>
    /// <exception cref="GroupRefusedException">The group was not created.</exception>
    /// <exception cref="NoAnswerException">The system group or the new one has no leader.</exception>
    /// <exception cref="RaftClientException">The system group did not confirm the command.</exception>
    public async Task<LocalGroup> CreateAsync(string name, string kind, CancellationToken cancellationToken)
    {
        CatalogEntry.RequireName(name);
        if (_process.WhyUnknown(kind) is { } why) throw new GroupRefusedException($"The group {name} was not created: {why}");
        var system = await LeaderAsync(_group.GetMembersAsync, cancellationToken).ConfigureAwait(false);
        var create = new CreateGroup(name, kind, FirstMembers(name, system.Members, _directory), _group.Settings.MaxGroups);
        var entry = (await SendAsync(new CatalogCommand { Create = create }, cancellationToken).ConfigureAwait(false))!;
        if (entry.IsHostedBy(_group.Settings.NodeId)) await LocalAsync(entry, cancellationToken).ConfigureAwait(false);
        try
        {
            await LeaderAsync(_process.NodesOf(entry).FindLeaderAsync, cancellationToken).ConfigureAwait(false);
        }
        catch (NoAnswerException e)
        {
            throw new NoAnswerException(
                $"The group {name} was created but has no leader yet; it will start serving automatically. {e.Message}");
        }

        if (!entry.IsFormed) await _reconciler.Formation.RecordAsync(entry, cancellationToken).ConfigureAwait(false);
        return await LocalAsync(entry, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns the members of a new group, as <c>n1=host:port</c>: the voters of the system group that stay.</summary>
    /// <exception cref="GroupRefusedException">Neither the leader nor this process knows the address of one.</exception>
    public static IReadOnlyList<string> FirstMembers(string name, IEnumerable<MemberStatus> voters, NodeDirectory directory) =>
    [
        .. voters.Where(voter => voter.Phase != MemberPhase.Leaving).Select(voter => voter.Address.Length > 0
            ? $"{voter.NodeId}={voter.Address}"
            : directory.Find(voter.NodeId)?.ToString() ?? throw new GroupRefusedException(
                $"The group {name} was not created: the address of {voter.NodeId} is not known. Start that node, or remove it.")),
    ];

    public async Task<bool> DropAsync(string name, CancellationToken cancellationToken)
    {
        if (await SendAsync(new CatalogCommand { Drop = name }, cancellationToken).ConfigureAwait(false) is not { } entry)
            return false;
        await _reconciler.WhenAsync(() => _reconciler.Find(name)?.Entry.Created != entry.Created, cancellationToken)
            .ConfigureAwait(false);
        return true;
    }

    private static ServedGroup Serve(LocalGroup local) => new(local.Entry.Name, local.Entry.Id, local.Group, local.Problem);

    private async Task<LocalGroup> LocalAsync(CatalogEntry entry, CancellationToken cancellationToken)
    {
        await _reconciler.WhenSettledAsync(entry, cancellationToken).ConfigureAwait(false);
        return _reconciler.Find(entry.Name) is { } local && local.Entry.Created == entry.Created
            ? local
            : throw new GroupRefusedException($"The group {entry.Name} has since been dropped.");
    }

    private async Task<CatalogEntry?> SendAsync(CatalogCommand command, CancellationToken cancellationToken)
    {
        var applied = await _reconciler.Catalog.ProposeAsync(command, cancellationToken).ConfigureAwait(false);
        return applied.Result.Refused is { } why ? throw new GroupRefusedException(why) : applied.Result.Entry;
    }

    /// <summary>Waits until a group has a leader, for the time that a client waits and a blank node listens.</summary>
    private async Task<NodeStatus> LeaderAsync(
        Func<TimeSpan, CancellationToken, Task<NodeStatus>> find, CancellationToken cancellationToken)
    {
        // A query can get lost while processes connect. So there are several within that time.
        var timeout = _group.Settings.ElectionTimeoutMax;
        var deadline = _system.Scheduler.MonotonicClock + _group.Settings.Client.RequestTimeout
            + _group.Settings.BootstrapDelay;
        while (true)
        {
            try
            {
                return await find(timeout, cancellationToken).ConfigureAwait(false);
            }
            catch (NoAnswerException) when (_system.Scheduler.MonotonicClock < deadline)
            {
                await Pause.ForAsync(_group.Settings.HeartbeatInterval, cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
