using Raft.Actors.Catalog;
using Raft.Actors.Clients;
using Raft.Actors.Groups;
using Raft.Actors.Membership;
using Raft.Actors.Planning;
using Raft.Actors.Protocol;

namespace Raft.Actors.Placement;

/// <summary>Creates and drops groups, by commands to the system group. Thread-safe.</summary>
internal sealed class GroupAdministration(PlacedGroups groups, PlacedProgram program, NodeDirectory directory)
{
    private PlannerContext Context => groups.Context;

    /// <summary>Creates a group, unless it exists, and waits until it has had a leader and this process reaches it.</summary>
    /// <exception cref="GroupRefusedException">The group was not created.</exception>
    /// <exception cref="NoAnswerException">The system group or the new one has no leader.</exception>
    /// <exception cref="RaftClientException">The system group did not confirm the command.</exception>
    public async Task<CatalogEntry> CreateAsync(string name, string kind, CancellationToken cancellationToken)
    {
        CatalogEntry.RequireName(name);
        if (program.WhyUnknown(kind) is { } why) throw new GroupRefusedException($"The group {name} was not created: {why}");
        var settings = Context.Settings;
        var entry = settings.IsPlacementOn
            ? await RepeatAsync(() => new GroupCreation(Context).CreateAsync(name, kind, cancellationToken), cancellationToken)
                .ConfigureAwait(false)
            : await CreateEverywhereAsync(name, kind, cancellationToken).ConfigureAwait(false);
        try
        {
            return await RepeatAsync(() => RequireFormedAsync(entry, cancellationToken), cancellationToken).ConfigureAwait(false);
        }
        catch (NoAnswerException e)
        {
            throw new NoAnswerException(
                $"The group {name} was created but has no leader yet; it will start serving automatically. {e.Message}");
        }
    }

    /// <summary>Drops a group. Each process then deletes its data, at once or when it runs again.</summary>
    /// <returns>Whether there was such a group.</returns>
    /// <exception cref="GroupRefusedException">The program of some process may need the group.</exception>
    /// <exception cref="RaftClientException">The system group did not confirm the command.</exception>
    public async Task<bool> DropAsync(string name, CancellationToken cancellationToken)
    {
        var command = new CatalogCommand { Drop = name };
        if (groups.Routes.Find(name) is { BelongsToProgram: true } unused && !program.Kinds.ContainsKey(unused.Kind))
        {
            if ((await Context.GetClusterStatusAsync().ConfigureAwait(false)).WhyNeeded(unused) is { } why)
                throw new GroupRefusedException($"The group {name} was not dropped: {why}.");
            command = new CatalogCommand { Placement = new PlacementCommand { DropUnused = unused.Created } };
        }

        if (await SendAsync(command, cancellationToken).ConfigureAwait(false) is not { } entry) return false;
        await Context.Follower.WhenAsync(() => groups.Routes.Find(name)?.Created != entry.Created, cancellationToken)
            .ConfigureAwait(false);
        return true;
    }

    private async Task<CatalogEntry> CreateEverywhereAsync(string name, string kind, CancellationToken cancellationToken)
    {
        async Task<IEnumerable<MemberStatus>> AskAsync() => (await groups.SystemNode
            .GetMembersAsync(Context.Settings.ElectionTimeoutMax, cancellationToken).ConfigureAwait(false)).Members;
        var members = await FullReplication.FirstMembersAsync(name, AskAsync, directory, StepTimeout(), cancellationToken)
            .ConfigureAwait(false);
        var command = new CatalogCommand { Create = new CreateGroup(name, kind, members, Context.Settings.MaxGroups) };
        return (await SendAsync(command, cancellationToken).ConfigureAwait(false))!;
    }

    /// <exception cref="NoAnswerException">The group has no leader, or this process has yet to learn that.</exception>
    private async Task<CatalogEntry> RequireFormedAsync(CatalogEntry entry, CancellationToken cancellationToken)
    {
        var (follower, settings) = (Context.Follower, Context.Settings);
        var behind = new NoAnswerException($"{settings.NodeId} has not caught up with the system group.");
        if (follower.Reader.IsDropped(entry.Created))
            throw new GroupRefusedException($"The group {entry.Name} has since been dropped.");
        if (groups.Routes.Find(entry.Name) is not { } known || known.Created != entry.Created) throw behind;
        if (known.Placement?.Cluster is not null) return known;
        await groups.Routes.NodesOf(entry).FindLeaderAsync(settings.ElectionTimeoutMax, cancellationToken).ConfigureAwait(false);
        if (known.Placement is not null) throw new NoAnswerException("The planner has not confirmed its leader.");
        if (!known.IsFormed) await follower.Formation.RecordAsync(entry, cancellationToken).ConfigureAwait(false);
        return groups.Serve(entry.Name)?.Id == entry.Id ? known : throw behind;
    }

    private async Task<CatalogEntry?> SendAsync(CatalogCommand command, CancellationToken cancellationToken)
    {
        var result = await Context.SendAsync(command, cancellationToken).ConfigureAwait(false);
        return result.Refused is { } why ? throw new GroupRefusedException(why) : result.Entry;
    }

    private Task<T> RepeatAsync<T>(Func<Task<T>> step, CancellationToken cancellationToken) =>
        LeaderSearch.RepeatAsync(_ => step(), StepTimeout(), cancellationToken);

    /// <summary>The time that a client waits, a blank replica listens, and the planner needs.</summary>
    private TimeSpan StepTimeout()
    {
        var settings = Context.Settings;
        return settings.Client.RequestTimeout + settings.BootstrapDelay
            + (settings.IsPlacementOn ? settings.Client.RequestTimeout + (4 * settings.PlacementInterval) : TimeSpan.Zero);
    }
}
