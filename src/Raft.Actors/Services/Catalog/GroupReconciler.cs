using System.Collections.Concurrent;
using Akka.Event;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;

namespace Raft.Actors.Catalog;

/// <summary>
/// Follows the catalogue: starts this process's node of each group that exists, and deletes the data of groups that were dropped.
/// It reads what the process's own node of the system group has applied, which may be old. So it deletes a group only if an entry
/// says so, or if the catalogue has had the group and has it no longer.
/// </summary>
/// <typeparam name="TGroup">A process's part of a group.</typeparam>
internal sealed class GroupReconciler<TGroup>
    where TGroup : class
{
    private readonly IGroupProcess<TGroup> _process;
    private readonly RaftSettings _settings;
    private readonly ILoggingAdapter _log;
    private readonly CatalogFollower _follower;
    private readonly ConcurrentDictionary<long, TGroup> _groups = new();
    private readonly ConcurrentDictionary<string, TGroup> _named = new();

    /// <summary>The groups that are known to have existed after this process began.</summary>
    private readonly ConcurrentDictionary<long, CatalogEntry> _confirmed = new();

    /// <summary>The groups for which this process is telling the catalogue something, or deleting data.</summary>
    private readonly ConcurrentDictionary<(long Created, Job Job), CatalogEntry> _work = new();

    /// <param name="process">Runs the nodes.</param>
    /// <param name="settings">The settings of this process's node of the system group.</param>
    /// <param name="client">Its client.</param>
    /// <param name="log">The log.</param>
    public GroupReconciler(IGroupProcess<TGroup> process, RaftSettings settings, IRaftClient client, ILoggingAdapter log)
    {
        (_process, _settings, _log) = (process, settings, log);
        _follower = new CatalogFollower(process, settings, client, log, Follow);
    }

    /// <summary>Sends commands to the system group.</summary>
    public RaftClient<CatalogCommand, CatalogResult, CatalogQuery, CatalogPage> Catalog => _follower.Catalog;

    /// <summary>Knows which groups may be bootstrapped.</summary>
    public GroupFormation Formation => _follower.Formation;

    /// <summary>The groups that this process knows, in the order of their creation.</summary>
    public IEnumerable<TGroup> Groups => _groups.ToArray().OrderBy(group => group.Key).Select(group => group.Value);

    private NodeId Self => _settings.NodeId;

    /// <summary>Returns the group that has a name now; null if this process knows none.</summary>
    public TGroup? Find(string name) => _named.GetValueOrDefault(name);

    /// <summary>Waits until this process has a part of a group, or knows that it was dropped.</summary>
    public Task WhenSettledAsync(CatalogEntry entry, CancellationToken cancellationToken) =>
        WhenAsync(() => _groups.ContainsKey(entry.Created) || _follower.Reader.IsDropped(entry.Created), cancellationToken);

    /// <inheritdoc cref="CatalogFollower.WhenAsync"/>
    public Task WhenAsync(Func<bool> isMet, CancellationToken cancellationToken) => _follower.WhenAsync(isMet, cancellationToken);

    /// <inheritdoc cref="CatalogFollower.RunAsync"/>
    public Task RunAsync() => _follower.RunAsync();

    private void Follow(CatalogEntry entry)
    {
        if (entry.IsDropped) OnDropped(entry);
        else if (entry is { Placement: null, IsOfProgram: false }) OnExists(entry);
        else _log.Warning("{Node} takes no part in placing group {Group}: turn raft.placement on.", Self, entry.Name);
    }

    private void OnDropped(CatalogEntry entry)
    {
        if (_groups.TryGetValue(entry.Created, out var dropped)) _named.TryRemove(KeyValuePair.Create(entry.Name, dropped));
        if (entry.IsHostedBy(Self) || dropped is not null) Work(entry, Job.Delete, () => DeleteAsync(entry));
        if (entry.IsFormed) Work(entry, Job.Unmark, () => _follower.TellDeletedAsync(entry, CatalogEntry.FormedMark));
    }

    /// <summary>A node that was added later waits until the group is formed, so no group grows before that is recorded.</summary>
    private void OnExists(CatalogEntry entry)
    {
        if (!entry.IsHostedBy(Self))
        {
            // The change that this command makes leads here again.
            var begins = new CatalogCommand { Begins = new NodeOfGroup(entry.Created, Self.Value) };
            if (entry.IsFormed) Work(entry, Job.Begin, () => Catalog.ProposeAsync(begins));
        }
        else if (!_groups.ContainsKey(entry.Created))
        {
            // The name comes first: who waits for the group looks it up by its name.
            _groups[entry.Created] = _named[entry.Name] = _process.Start(
                entry, settings => settings.OfCreatedGroup(() => Formation.WhyNoBootstrap(entry), () => MayBeDropped(entry)));
        }

        if (!entry.IsFormed) Work(entry, Job.Form, () => Formation.AccompanyAsync(entry, _process.FindLeaderAsync));
    }

    /// <summary>
    /// After a restart the catalogue may be older than a drop for which this process has deleted a journal already. So a node
    /// that can't use its journal reports damage only when the leader of the system group has confirmed that the group exists.
    /// </summary>
    private bool MayBeDropped(CatalogEntry entry)
    {
        if (_confirmed.ContainsKey(entry.Created)) return false;
        Work(entry, Job.Confirm, async () =>
        {
            if (await Formation.AskLeaderAsync(entry).ConfigureAwait(false) is not null) _confirmed[entry.Created] = entry;
        });
        return true;
    }

    private async Task DeleteAsync(CatalogEntry entry)
    {
        if (_groups.TryGetValue(entry.Created, out var group)) await _process.StopAsync(group).ConfigureAwait(false);
        await _process.DeleteJournalAsync(entry).ConfigureAwait(false);
        _groups.TryRemove(entry.Created, out _);
        _confirmed.TryRemove(entry.Created, out _);
        _log.Info("{Node} has deleted its data of group {Group}, which was dropped.", Self, entry.Name);
        await _follower.TellDeletedAsync(entry, Self.Value).ConfigureAwait(false);
    }

    /// <summary>Does something for a group until it succeeds, unless that is under way already.</summary>
    private void Work(CatalogEntry entry, Job job, Func<Task> work)
    {
        var key = (entry.Created, job);
        if (_work.TryAdd(key, entry)) _ = RepeatAsync();

        async Task RepeatAsync()
        {
            await _follower.RepeatAsync(entry, work).ConfigureAwait(false);
            _work.TryRemove(key, out _);
        }
    }

    private enum Job
    {
        Form,
        Begin,
        Confirm,
        Delete,
        Unmark,
    }
}
