using Raft.Actors.Clients;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Clients.Searching;
using Raft.ReplicatedActors.Indexes;
using Raft.ReplicatedActors.Projections;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Search;

namespace Raft.ReplicatedActors.Runtime.Projecting;

/// <summary>
/// Runs one projection while this process leads the first group (docs/design/search.md). It follows the feeds of all groups, and
/// passes over all actors whenever those can't tell it everything.
/// </summary>
internal sealed class Projector
{
    private const int BatchActors = 512;
    private const int BatchBytes = 4 << 20;
    private const int MaxProblemLength = 300;

    /// <summary>Lets a batch grow, because each costs an entry.</summary>
    private static readonly TimeSpan Linger = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(10);

    /// <summary>How long a group holds a query. A leader that is cut off without knowing it delays changes no longer.</summary>
    private static readonly TimeSpan PollTime = TimeSpan.FromSeconds(10);

    private readonly Func<long, Task>? _awaitChange;
    private readonly string _name;
    private readonly ActorClient _client;
    private readonly IActorEnvironment _process;
    private readonly KindStates _states;
    private readonly ulong _definition;
    private readonly ProjectionLog _log;
    private readonly ProjectionReceiver _receiver;

    /// <summary>For each group: ends when it may have news, or with the reason why it did not answer.</summary>
    private readonly SortedDictionary<int, Task<string?>> _polls = [];
    private readonly SortedDictionary<int, string> _silent = [];
    private TimeSpan _pause = FirstPause;
    private bool _omitsRows;

    public Projector(NamedProjection projection, ActorClient client, IActorEnvironment process, TimeSpan timeout)
    {
        (_name, _client, _process, _awaitChange) = (projection.Name, client, process, projection.AwaitChange);
        var versions = client.Catalog.Shapes.StatesOf(client.Catalog.KindOf(projection.Actor));
        _states = new KindStates(client.Router, versions) { Client = client, HotReload = client.Catalog.HotReload };
        _definition = IndexCode.DefinitionOf(versions);
        (_log, _receiver) = (new ProjectionLog(client, process, _name), new ProjectionReceiver(projection, process, timeout));
    }

    /// <inheritdoc cref="StoredProjection.OfBuild"/>
    public IReadOnlyList<string> OfBuild { get; init; } = [];

    private StoredProjection Position => _log.Position;

    private CancellationToken Stopping => _process.Stopping;

    public async Task RunAsync(Func<bool> isLeading)
    {
        for (string? problem = null; isLeading();)
        {
            try
            {
                await ResumeAsync(problem).ConfigureAwait(false);
                while (isLeading()) await StepAsync().ConfigureAwait(false);
            }
            catch (Exception e)
            {
                // The program's code may throw anything.
                if (!isLeading()) return;
                (var former, problem) = (problem, $"{e.GetType().Name}: {e.Message}");
                if (e is not RaftClientException && (problem != former || _pause == FirstPause))
                    _process.OnProjectionFailed(e, _name);
                await _process.PauseAsync(_pause, Stopping).ConfigureAwait(false);
                _pause = 2 * _pause < MaxPause ? 2 * _pause : MaxPause;
            }
        }
    }

    private static string Shortened(string problem) => problem[..Math.Min(problem.Length, MaxProblemLength)];

    private async Task ResumeAsync(string? problem)
    {
        await _log.LoadAsync().ConfigureAwait(false);
        Position.OfBuild.Clear();
        Position.OfBuild.Add(OfBuild);
        if (problem is not null) Position.Problem = Shortened(problem);
        if (!_log.IsSaved) await _log.SaveAsync().ConfigureAwait(false);
        _omitsRows = await _receiver.CallAsync((receiver, _) => Task.FromResult(receiver.OmitsRows)).ConfigureAwait(false);
        _polls.Clear();
        foreach (var group in Position.Groups) _polls[group.Group] = PollAsync(group, TimeSpan.Zero);
        if (Position.Shape != _definition)
            await BeginPassAsync(Position.Shape == 0 ? "it is new or back" : "the type or the code of the states has changed")
                .ConfigureAwait(false);
    }

    private async Task StepAsync()
    {
        if (Position.PassVersion == 0) await Task.WhenAny(_polls.Values).ConfigureAwait(false);
        else await ContinuePassAsync().ConfigureAwait(false);
        foreach (var (group, poll) in _polls.Where(one => one.Value.IsCompleted).ToArray())
        {
            if (await poll.ConfigureAwait(false) is { } why)
                (_silent[group], _polls[group]) = (why, PollAsync(PositionIn(group), TimeSpan.Zero));
            else if (!await FollowAsync(group).ConfigureAwait(false)) return;
        }

        if (!IsIdle()) return;
        await _process.PauseAsync(Linger, Stopping).ConfigureAwait(false);
        if (!IsIdle() || !await IsInStepAsync().ConfigureAwait(false)) return;
        OnSucceeded();
        if (!_log.IsSaved) await _log.SaveAsync().ConfigureAwait(false);
    }

    private bool IsIdle() => Position.PassVersion == 0 && !_polls.Values.Any(poll => poll.IsCompleted);

    private void OnSucceeded() => (Position.Problem, _pause) = (Shortened(_silent.Values.FirstOrDefault("")), FirstPause);

    private FeedPosition PositionIn(int group) => Position.Groups.First(one => one.Group == group);

    private async Task<string?> PollAsync(FeedPosition after, TimeSpan wait)
    {
        try
        {
            if (_awaitChange is not null && wait > TimeSpan.Zero) await _awaitChange(after.Number).ConfigureAwait(false);
            var search = new SearchStates { ChangedAfter = after, Wait = (int)wait.TotalMilliseconds };
            await _states.AskAsync(after.Group, search, Stopping).ConfigureAwait(false);
            return null;
        }
        catch (Exception e) when (e is RaftClientException or ActorFailedException)
        {
            await _process.PauseAsync(FirstPause, Stopping).ConfigureAwait(false);
            return $"The changes of group {after.Group} can't be read. {e.Message}";
        }
    }

    /// <summary>The feeds start first, so a change is in the pass, or in a feed, or in both.</summary>
    private async Task BeginPassAsync(string why)
    {
        Position.Groups.Clear();
        Position.Groups.Add(Enumerable.Range(0, _client.Router.Groups).Select(group => new FeedPosition { Group = group }));
        for (var at = 0; at < Position.Groups.Count; at++)
        {
            var group = Position.Groups[at].Group;
            await _log.SendAsync(group, command => command.StartFeed = _states.Kind).ConfigureAwait(false);
            var newest = new SearchStates { ChangedAfter = new FeedPosition { Group = group, Number = -1 } };
            var page = await _states.AskAsync(group, newest, Stopping).ConfigureAwait(false);
            Advance(page.Reached ?? throw new RaftUnavailableException($"Group {group} has ended its feed."), page.Slots);
        }

        Position.Accepted = await _receiver.CallAsync((one, stop) => one.GetVersionAsync(stop)).ConfigureAwait(false) ?? 0;
        Position.Version = Math.Max(Position.Version, Position.Accepted);
        (Position.Shape, Position.PassVersion, Position.PassAfter) = (_definition, _log.NextVersion(), "");
        await _log.SaveAsync().ConfigureAwait(false);
        var log = ActorLog.Of(_process.Services);
        ActorLog.ProjectionPass(log, _name, why);
        _polls.Clear();
        _silent.Clear();
        foreach (var group in Position.Groups) _polls[group.Group] = PollAsync(group, PollTime);
    }

    private async Task ContinuePassAsync()
    {
        var (changes, bytes, isLast) = (new List<StateChange<object>>(), 0L, true);
        var search = new SearchStates { After = Position.PassAfter, Limit = BatchActors, OmitsRows = _omitsRows };
        await foreach (var match in _states.FindAsync(search, Stopping).ConfigureAwait(false))
        {
            changes.Add(ChangeOf(match.Found.Name, match));
            isLast = changes.Count < BatchActors && (bytes += match.Found.State.Length) < BatchBytes;
            if (!isLast) break;
        }

        if (!await DeliverAsync(changes).ConfigureAwait(false)) return;
        var version = Position.PassVersion;
        if (isLast) await _receiver.CallAsync((one, stop) => one.RemoveOlderAsync(version, stop)).ConfigureAwait(false);
        (Position.PassVersion, Position.PassAfter) = isLast ? (0, "") : (version, changes[^1].Name);
    }

    /// <returns>False if a pass has begun instead.</returns>
    private async Task<bool> FollowAsync(int group)
    {
        var search = new SearchStates { ChangedAfter = PositionIn(group), Limit = BatchActors, OmitsRows = _omitsRows };
        var page = await _states.AskAsync(group, search, Stopping).ConfigureAwait(false);
        if (page.Reached is null)
        {
            await BeginPassAsync($"group {group} was restored, or has forgotten changes").ConfigureAwait(false);
            return false;
        }

        List<StateChange<object>> changes = [];
        foreach (var found in page.States)
        {
            var match = found.HasState ? new StateMatch(found, page) : default(StateMatch?);
            if (found.HasLeft && _client.Catalog.SlotOf(_states.Kind, found.Name) is var slot)
                match = await _states.FindAsync(found.Name, slot, _omitsRows, Stopping).ConfigureAwait(false);
            changes.Add(ChangeOf(found.Name, match));
        }

        _silent.Remove(group);
        if (!await DeliverAsync(changes).ConfigureAwait(false)) return false;
        Advance(page.Reached, page.Slots);
        _polls[group] = page.Rest.Length > 0 ? Task.FromResult<string?>(null) : PollAsync(page.Reached, PollTime);
        foreach (var added in Position.Groups.Where(one => !_polls.ContainsKey(one.Group)))
            _polls[added.Group] = PollAsync(added, TimeSpan.Zero);
        return true;
    }

    /// <summary>A group that gets slots starts its feed with them, so that is followed from its beginning.</summary>
    private void Advance(FeedPosition reached, GroupSlots? slots)
    {
        Position.Groups[Position.Groups.IndexOf(PositionIn(reached.Group))] = reached;
        var added = (slots?.Owners?.Values ?? []).Select(owner => (int)owner).Except(Position.Groups.Select(one => one.Group));
        Position.Groups.Add(added.Select(group => new FeedPosition { Group = group }).ToArray());
    }

    private StateChange<object> ChangeOf(string name, StateMatch? match) =>
        new(name, match is { } found ? _states.Read(found) : null, IsDeleted: match is null);

    /// <returns>False if a pass has begun instead.</returns>
    private async Task<bool> DeliverAsync(List<StateChange<object>> changes)
    {
        if (changes.Count == 0) return true;
        if (!await IsInStepAsync().ConfigureAwait(false)) return false;
        var version = _log.NextVersion();
        await _log.SaveAsync().ConfigureAwait(false);
        await _receiver.CallAsync((one, stop) => one.ApplyAsync(changes, version, stop)).ConfigureAwait(false);

        // A batch that edited code may have computed is delivered again by the next process, even if the edit is undone.
        _states.HotReload?.RequireUnchanged();
        Position.Accepted = version;
        OnSucceeded();
        return true;
    }

    /// <returns>False if a pass has begun, because the copy is not the one that has got the batches.</returns>
    private async Task<bool> IsInStepAsync()
    {
        var version = await _receiver.CallAsync((one, stop) => one.GetVersionAsync(stop)).ConfigureAwait(false);
        if (version is null || (Position.Accepted <= version && version <= Position.Version)) return true;
        var why = $"its copy has the version {version}, and should have {Position.Accepted}";
        await _process.PauseAsync(FirstPause, Stopping).ConfigureAwait(false);
        await BeginPassAsync(why).ConfigureAwait(false);
        return false;
    }
}
