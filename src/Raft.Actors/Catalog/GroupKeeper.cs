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
/// It reads what the process's own node of the system group has applied, which may be old. So it deletes a group only if an entry
/// says so, or if the catalogue has had the group and has it no longer.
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
    private readonly CatalogReader _reader;
    private readonly ConcurrentDictionary<long, LocalGroup> _groups = new();
    private readonly ConcurrentDictionary<string, LocalGroup> _named = new();

    /// <summary>The groups for which this process is telling the catalogue something, or deleting data.</summary>
    private readonly ConcurrentDictionary<(long Created, Job Job), CatalogEntry> _work = new();
    private volatile TaskCompletionSource _changed = NewSignal();

    /// <param name="system">The ActorSystem.</param>
    /// <param name="group">This process's node of the system group.</param>
    /// <param name="client">Its client.</param>
    /// <param name="directory">The addresses of the nodes.</param>
    /// <param name="start">Starts this process's node of a group; throws an exception that says why it can't.</param>
    public GroupKeeper(
        ActorSystem system, RaftGroup group, IRaftClient client, NodeDirectory directory, Func<CatalogEntry, RaftGroup> start)
    {
        (_system, _group, _directory, _start) = (system, group, directory, start);
        Catalog = CatalogCodec.Typed(client);
        Formation = new GroupFormation(Catalog);
        _reader = new CatalogReader(Catalog, group.Changes, Follow);
        _log = Logging.GetLogger(system, nameof(GroupKeeper));
    }

    /// <summary>Sends commands to the system group.</summary>
    public RaftClient<CatalogCommand, CatalogResult, CatalogQuery, CatalogPage> Catalog { get; }

    /// <summary>Knows which groups may be bootstrapped.</summary>
    public GroupFormation Formation { get; }

    /// <summary>The groups that this process knows, in the order of their creation.</summary>
    public IEnumerable<LocalGroup> Groups => _groups.Values.OrderBy(group => group.Entry.Created);

    private NodeId Self => _group.Settings.NodeId;

    /// <summary>Returns the group that has a name now; null if this process knows none.</summary>
    public LocalGroup? Find(string name) => _named.GetValueOrDefault(name);

    /// <summary>Waits until this process has a part of a group, or knows that it was dropped.</summary>
    public Task WhenSettledAsync(CatalogEntry entry, CancellationToken cancellationToken) =>
        WhenAsync(() => _groups.ContainsKey(entry.Created) || _reader.IsDropped(entry.Created), cancellationToken);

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
            var pause = _group.Settings.Client.RetryInterval;
            try
            {
                if (await _reader.FollowAsync().ConfigureAwait(false)) return;
            }
            catch (Exception e) when (e is ChangesGoneException or RaftClientException)
            {
                // The whole catalogue is read again.
            }
            catch (ObjectDisposedException)
            {
                return;
            }
            catch (Exception e)
            {
                _log.Warning(e, "{Node} could not read the catalogue of groups and will try again.", Self);
                pause = RetryPause;
            }

            await Pause.ForAsync(pause).ConfigureAwait(false);
        }
    }

    /// <summary>Reaches the nodes of a group in all processes.</summary>
    public GroupNodes NodesOf(CatalogEntry entry) =>
        new((ExtendedActorSystem)_system, entry.Id, _directory, new OwnCluster(configured: null));

    private void Follow(IReadOnlyList<CatalogEntry> changed)
    {
        foreach (var entry in changed)
        {
            try
            {
                Formation.Follow(entry);
                if (entry.IsDropped) OnDropped(entry);
                else OnExists(entry);
            }
            catch (Exception e)
            {
                // The entry stays in the catalogue, and must not keep this process from following the others.
                _log.Warning(e, "{Node} can't use what the catalogue says of group {Group}.", Self, entry.Name);
            }
        }

        var signal = _changed;
        _changed = NewSignal();
        signal.TrySetResult();
    }

    private void OnDropped(CatalogEntry entry)
    {
        if (_groups.TryGetValue(entry.Created, out var dropped)) _named.TryRemove(KeyValuePair.Create(entry.Name, dropped));
        if (entry.IsHostedBy(Self) || dropped is not null) Work(entry, Job.Delete, () => DeleteAsync(entry));
        if (entry.IsFormed) Work(entry, Job.Unmark, () => TellDeletedAsync(entry, CatalogEntry.FormedMark));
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
            _groups[entry.Created] = _named[entry.Name] = Start(entry);
        }

        if (!entry.IsFormed)
            Work(entry, Job.Form, () => Formation.AccompanyAsync(entry, NodesOf(entry), _group.Settings.ElectionTimeoutMax));
    }

    private LocalGroup Start(CatalogEntry entry)
    {
        var group = new LocalGroup(entry, NodesOf(entry));
        try
        {
            return group.With(_start(entry));
        }
        catch (Exception e)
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
        await TellDeletedAsync(entry, Self.Value).ConfigureAwait(false);
    }

    private async Task TellDeletedAsync(CatalogEntry entry, string host) =>
        await Catalog.ProposeAsync(new CatalogCommand { Deleted = new NodeOfGroup(entry.Created, host) }).ConfigureAwait(false);

    private Task DeleteJournalAsync(string persistenceId)
    {
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _system.ActorOf(ActorProps.Create(() => new JournalDeletion(persistenceId, ended)));
        return ended.Task;
    }

    /// <summary>Does something for a group until it succeeds, unless that is under way already.</summary>
    private void Work(CatalogEntry entry, Job job, Func<Task> work)
    {
        var key = (entry.Created, job);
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
        catch (Exception e) when (e is RaftClientException or NoAnswerException or ObjectDisposedException)
        {
            // The system group or the new one has no leader, or the process stops.
            return false;
        }
        catch (Exception e)
        {
            _log.Warning(e, "{Node} could not update its data of group {Group} and will try again.", Self, entry.Name);
            return false;
        }
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private enum Job
    {
        Form,
        Begin,
        Delete,
        Unmark,
    }
}
