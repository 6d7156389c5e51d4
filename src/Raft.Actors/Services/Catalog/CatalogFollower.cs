using Akka.Event;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Watching;

namespace Raft.Actors.Catalog;

/// <summary>
/// Keeps a process's copy of the catalogue current, as far as its own node of the system group has applied it, and repeats the
/// work that follows from it until it succeeds.
/// </summary>
internal sealed class CatalogFollower
{
    /// <summary>The pause after an unexpected failure.</summary>
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(5);

    private readonly IFollowingProcess _process;
    private readonly RaftSettings _settings;
    private readonly ILoggingAdapter _log;
    private readonly Action<CatalogEntry> _follow;
    private volatile TaskCompletionSource _changed = NewSignal();

    /// <param name="process">The process.</param>
    /// <param name="settings">The settings of its node of the system group.</param>
    /// <param name="client">Its client.</param>
    /// <param name="log">The log.</param>
    /// <param name="follow">Gets each entry that has changed.</param>
    public CatalogFollower(
        IFollowingProcess process, RaftSettings settings, IRaftClient client, ILoggingAdapter log, Action<CatalogEntry> follow)
    {
        (_process, _settings, _log, _follow) = (process, settings, log, follow);
        Catalog = CatalogCodec.Typed(client);
        Formation = new GroupFormation(Catalog);
        Reader = new CatalogReader(Catalog, process.WatchCatalog, Follow);
    }

    /// <summary>Sends commands to the system group.</summary>
    public RaftClient<CatalogCommand, CatalogResult, CatalogQuery, CatalogPage> Catalog { get; }

    /// <summary>Knows which groups may be bootstrapped.</summary>
    public GroupFormation Formation { get; }

    /// <summary>The copy.</summary>
    public CatalogReader Reader { get; }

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

    /// <summary>Follows the catalogue until the process ends.</summary>
    public async Task RunAsync()
    {
        while (!_process.HasEnded)
        {
            var pause = _settings.Client.RetryInterval;
            try
            {
                if (await Reader.FollowAsync().ConfigureAwait(false)) return;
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
                _log.Warning(e, "{Node} could not read the catalogue of groups and will try again.", _settings.NodeId);
                pause = RetryPause;
            }

            await _process.PauseAsync(pause).ConfigureAwait(false);
        }
    }

    /// <summary>Does something for a group until it succeeds or the process ends.</summary>
    public async Task RepeatAsync(CatalogEntry entry, Func<Task> work)
    {
        while (!_process.HasEnded && !await TryAsync(entry, work).ConfigureAwait(false))
            await _process.PauseAsync(_settings.PlacementInterval).ConfigureAwait(false);
    }

    /// <summary>Tells the catalogue that a host has no journal of a group any more.</summary>
    public async Task TellDeletedAsync(CatalogEntry entry, string host) =>
        await Catalog.ProposeAsync(new CatalogCommand { Deleted = new NodeOfGroup(entry.Created, host) }).ConfigureAwait(false);

    private void Follow(IReadOnlyList<CatalogEntry> changed)
    {
        foreach (var entry in changed)
        {
            try
            {
                Formation.Follow(entry);
                _follow(entry);
            }
            catch (Exception e)
            {
                // The entry stays in the catalogue, and must not keep this process from following the others.
                _log.Warning(e, "{Node} can't use what the catalogue says of group {Group}.", _settings.NodeId, entry.Name);
            }
        }

        var signal = _changed;
        _changed = NewSignal();
        signal.TrySetResult();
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
            _log.Warning(
                e, "{Node} could not update its data of group {Group} and will try again.", _settings.NodeId, entry.Name);
            return false;
        }
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}

/// <summary>What a <see cref="CatalogFollower"/> needs of its process, which is real or simulated.</summary>
internal interface IFollowingProcess
{
    /// <summary>Whether the process has ended.</summary>
    bool HasEnded { get; }

    /// <summary>Returns the changes that the process's node of the system group applies after a position.</summary>
    IAsyncEnumerable<Change> WatchCatalog(ChangePosition after);

    /// <summary>Waits.</summary>
    Task PauseAsync(TimeSpan time);
}
