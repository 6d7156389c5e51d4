using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Actors.Watching;

namespace Raft.Actors.Catalog;

/// <summary>
/// Follows the catalogue: starts this process's node of each group that exists, and deletes the data of groups that were dropped.
/// It reads what the process's own node of the system group has applied, which may be old. Therefore a group that is missing
/// there means nothing; only an entry that says so makes the process delete anything.
/// </summary>
internal sealed class GroupKeeper
{
    /// <summary>The pause before work is tried again that failed.</summary>
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(5);

    private readonly ActorSystem _system;
    private readonly RaftGroup _group;
    private readonly NodeDirectory _directory;
    private readonly Func<CatalogEntry, RaftGroup> _start;
    private readonly ILoggingAdapter _log;
    private readonly ConcurrentDictionary<long, LocalGroup> _groups = new();
    private readonly ConcurrentDictionary<string, LocalGroup> _named = new();

    /// <summary>The groups for which this process is telling the catalogue something, or deleting data.</summary>
    private readonly ConcurrentDictionary<(long Created, bool IsDropped), CatalogEntry> _work = new();
    private volatile TaskCompletionSource _changed = NewSignal();

    /// <param name="system">The ActorSystem.</param>
    /// <param name="group">This process's node of the system group.</param>
    /// <param name="client">Its client.</param>
    /// <param name="directory">The addresses of the nodes.</param>
    /// <param name="start">Starts this process's node of a group; throws a <see cref="RaftConfigurationException"/>.</param>
    public GroupKeeper(
        ActorSystem system, RaftGroup group, IRaftClient client, NodeDirectory directory, Func<CatalogEntry, RaftGroup> start)
    {
        (_system, _group, _directory, _start) = (system, group, directory, start);
        Catalog = CatalogCodec.Typed(client);
        _log = Logging.GetLogger(system, nameof(GroupKeeper));
    }

    /// <summary>Sends commands to the system group.</summary>
    public RaftClient<CatalogCommand, CatalogResult, CatalogQuery, CatalogPage> Catalog { get; }

    /// <summary>The groups that this process knows, in the order of their creation.</summary>
    public IEnumerable<LocalGroup> Groups => _groups.Values.OrderBy(group => group.Entry.Created);

    private NodeId Self => _group.Settings.NodeId;

    /// <summary>Returns the group that has a name now; null if this process knows none.</summary>
    public LocalGroup? Find(string name) => _named.GetValueOrDefault(name);

    /// <summary>Returns whether this process has a part of a group.</summary>
    public bool Has(CatalogEntry entry) => _groups.ContainsKey(entry.Created);

    /// <summary>Waits until this process has followed the catalogue so far that a condition is met.</summary>
    public async Task WhenAsync(Func<bool> isMet, CancellationToken cancellationToken)
    {
        while (true)
        {
            var changed = _changed.Task;
            if (isMet()) return;
            await changed.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Follows the catalogue until the ActorSystem terminates.</summary>
    public async Task RunAsync()
    {
        while (!_system.WhenTerminated.IsCompleted)
        {
            try
            {
                var after = await ReadAllAsync().ConfigureAwait(false);
                await foreach (var change in _group.Changes.WatchPrefix("", after).ConfigureAwait(false)) Follow(change);
                return;
            }
            catch (ChangesGoneException)
            {
                // Many changes came at once, or a snapshot from the leader. The whole catalogue is read again.
            }
            catch (RaftClientException)
            {
                await Pause.ForAsync(_group.Settings.Client.RetryInterval).ConfigureAwait(false);
            }
            catch (ObjectDisposedException)
            {
                return;
            }
        }
    }

    private async Task<ChangePosition> ReadAllAsync()
    {
        LogIndex? first = null;
        for (var after = 0L; ;)
        {
            var page = await Catalog.QueryAsync(new CatalogQuery(after), ReadConsistency.Stale).ConfigureAwait(false);
            first ??= page.AppliedIndex;
            if (page.Answer.Entries is not [.., var last]) return new ChangePosition(first.Value);
            Follow(page.Answer);
            after = last.Created;
        }
    }

    private void Follow(Change change)
    {
        if (change.Value is { } changed)
        {
            Follow(CatalogCodec.Read(changed));
            return;
        }

        // All hosts have deleted their data. This one did so before it started again, from an old state.
        foreach (var group in _groups.Values.Where(group => group.Entry.Id.Value == change.Topic))
            Follow(new CatalogPage([group.Entry with { IsDropped = true }]));
    }

    private void Follow(CatalogPage changed)
    {
        foreach (var entry in changed.Entries) Follow(entry);
        var signal = _changed;
        _changed = NewSignal();
        signal.TrySetResult();
    }

    private void Follow(CatalogEntry entry)
    {
        var isHost = entry.IsHostedBy(Self);
        if (entry.IsDropped)
        {
            if (_groups.TryGetValue(entry.Created, out var dropped)) _named.TryRemove(KeyValuePair.Create(entry.Name, dropped));
            if (isHost || dropped is not null) Work(entry, () => DeleteAsync(entry));
        }
        else if (!isHost)
        {
            // The change that this command makes leads here again.
            Work(entry, () => Catalog.ProposeAsync(new CatalogCommand { Begins = NodeOf(entry) }));
        }
        else if (!_groups.ContainsKey(entry.Created))
        {
            _named[entry.Name] = _groups[entry.Created] = Start(entry);
        }
    }

    private LocalGroup Start(CatalogEntry entry)
    {
        var nodes = new GroupNodes((ExtendedActorSystem)_system, entry.Id, _directory, new OwnCluster(configured: null));
        var group = new LocalGroup(entry, nodes);
        try
        {
            return group.With(_start(entry));
        }
        catch (RaftConfigurationException e)
        {
            _log.Warning("{Node} can't run group {Group}: {Reason}", Self, entry.Name, e.Message);
            return group.Without(_system, Self, e.Message.TrimEnd('.'));
        }
    }

    private async Task DeleteAsync(CatalogEntry entry)
    {
        if (_groups.TryGetValue(entry.Created, out var group)) await group.StopAsync().ConfigureAwait(false);
        await DeleteJournalAsync(RaftSettings.PersistenceIdOf(_group.Settings.JournalCluster, entry.Id, Self))
            .ConfigureAwait(false);
        _groups.TryRemove(entry.Created, out _);
        _log.Info("{Node} has deleted its data of group {Group}, which was dropped.", Self, entry.Name);
        await Catalog.ProposeAsync(new CatalogCommand { Deleted = NodeOf(entry) }).ConfigureAwait(false);
    }

    private Task DeleteJournalAsync(string persistenceId)
    {
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _system.ActorOf(ActorProps.Create(() => new JournalDeletion(persistenceId, ended)));
        return ended.Task;
    }

    private NodeOfGroup NodeOf(CatalogEntry entry) => new(entry.Created, Self.Value);

    /// <summary>Does something for a group until it succeeds, unless that is under way already.</summary>
    private void Work(CatalogEntry entry, Func<Task> work)
    {
        var key = (entry.Created, entry.IsDropped);
        if (_work.TryAdd(key, entry)) _ = RepeatAsync();

        async Task RepeatAsync()
        {
            while (!_system.WhenTerminated.IsCompleted && !await TryAsync(entry, work).ConfigureAwait(false))
                await Pause.ForAsync(RetryPause).ConfigureAwait(false);
            _work.TryRemove(key, out _);
        }
    }

    private async Task<bool> TryAsync(CatalogEntry entry, Func<Task> work)
    {
        try
        {
            await work().ConfigureAwait(false);
            return true;
        }
        catch (Exception e) when (e is RaftClientException or ObjectDisposedException)
        {
            // The system group has no leader, or the process stops.
            return false;
        }
        catch (Exception e)
        {
            _log.Warning(e, "{Node} could not delete its data of group {Group} and will try again.", Self, entry.Name);
            return false;
        }
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
