using System.Globalization;
using Raft.ReplicatedActors;
using Raft.Simulation.Clusters;
using Raft.Simulation.Faults;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Banking;

/// <summary>
/// Compares what clients and handlers see with the steps that the committed states of all groups have. It knows nothing of how
/// decisions are written.
/// </summary>
/// <param name="group">The group that reports violations.</param>
internal sealed class Audit(SimulatedGroup group)
{
    private const string RefusedAt = "Refused at ";

    /// <summary>The date of a group goes back only if a clock was wrong by an hour.</summary>
    private static readonly TimeSpan WrongClock = TimeSpan.FromMinutes(50);

    private readonly WorkloadRule _base = new("decisions build on committed state", group);
    private readonly WorkloadRule _once = new("commands take effect once", group);
    private readonly WorkloadRule _seen = new("nothing uncommitted is seen", group);
    private readonly WorkloadRule _atomic = new("transactions are all or nothing", group);
    private readonly WorkloadRule _dates = new("reminders are not early", group);
    private readonly WorkloadRule _events = new("events come once and in order", group);
    private readonly WorkloadRule _queries = new("queries change nothing", group);
    private readonly Dictionary<string, List<Step>> _published = [];
    private readonly SortedSet<int> _alarms = [];
    private readonly Dictionary<string, List<(long Index, Step? Step)>> _histories = [];
    private readonly Dictionary<(int Command, string Part), (long Index, int Stamp)> _effects = [];
    private readonly Dictionary<int, INumbered> _commands = [];
    private readonly HashSet<int> _stamps = [0];

    public IEnumerable<WorkloadRule> Rules => [_base, _once, _seen, _atomic, _dates, _events, _queries];

    /// <summary>A reminder with a date that is still to come; null if there is none, or a clock has jumped.</summary>
    public INumbered? OpenAlarm =>
        _alarms.Count == 0 || group.Observer.Faults.ContainsKey(FaultKind.ClockJump) ? null : _commands[_alarms.Min];

    /// <summary>Returns the refusal of a handler that has seen the state with this stamp.</summary>
    public static ActorRefusedException Refusal(int stamp) => new($"{RefusedAt}{stamp}");

    /// <summary>Learns of each committed step, with the key of its actor and the client's command that has caused it.</summary>
    public Action<string, Step, INumbered> OnStep { get; set; } = (_, _, _) => { };

    public void OnInvoked(INumbered command) => _commands.Add(command.Number, command);

    /// <summary>An entry is applied for the first time, and has changed these actors.</summary>
    public void OnCommitted(long index, IReadOnlyList<(string Key, Trail State)> changed)
    {
        List<(string Key, Step Step)> steps = [];
        foreach (var (key, state) in changed)
        {
            if (!_histories.TryGetValue(key, out var history)) _histories[key] = history = [];
            var before = history.Count == 0 ? null : history[^1].Step;
            Step[] added = [.. before is null ? state.Steps : state.Steps.SkipWhile(step => step != before).Skip(1)];
            if (!_base.Holds((before is null || state.Steps.Contains(before)) && added.All(s => s.Command == added[0].Command)))
                _base.Violated(
                    $"the last committed step of {key} is {before?.ToString() ?? "none"}",
                    $"after entry {index} its steps are {string.Join(", ", state.Steps)}");
            history.AddRange(added.Select(step => (index, (Step?)step)));
            steps.AddRange(added.Select(step => (key, step)));
            if (state is AccountState { Limit: AccountState.ChangedLimit } or CardState) EventsOf(key).AddRange(added);
        }

        foreach (var (key, step) in steps) Count(index, key, step);
        if (steps is not [var (_, first), ..] || _commands[first.Command] is not MoveMoney move) return;
        if (!_atomic.Holds(!move.Fails && steps.Count == 3))
            _atomic.Violated($"{move} has three steps or none", $"entry {index} has {string.Join(", ", steps)}");
    }

    /// <summary>An entry has deleted the actor whose state had this stamp, so its next step follows none.</summary>
    public void OnDeleted(long index, string key, int stamp)
    {
        _histories[key].Add((index, null));
        EventsOf(key).Add(Step.Deletion(stamp));
    }

    /// <summary>Something that rests on the state with this stamp has left its handler.</summary>
    public void OnSeen(int stamp, string what)
    {
        if (!_seen.Holds(_stamps.Contains(stamp))) _seen.Violated($"no committed state has the stamp {stamp}", $"{what} has it");
    }

    /// <summary>A command or a query begins with this state.</summary>
    public void OnOpened(JournalState journal)
    {
        if (!_queries.Holds(journal.Bookmarks.Count == 0))
            _queries.Violated("only queries add bookmarks to a journal", $"another handler finds {journal.Bookmarks.Count}");
    }

    /// <summary>Returns the events of an actor's committed commands.</summary>
    public List<Step> EventsOf(string key) => _published.GetValueOrDefault(key) ?? (_published[key] = []);

    /// <summary>A subscriber that has got so many events of an actor gets the next one.</summary>
    public void OnEvent(string key, int count, Step step)
    {
        var expected = EventsOf(key).ElementAtOrDefault(count);
        if (!_events.Holds(step == expected))
            _events.Violated($"event {count + 1} of {key} is {expected?.ToString() ?? "missing"}", $"a subscriber gets {step}");
    }

    public void OnEventsLost(string key) =>
        _events.Violated($"{key} keeps all its events", "a subscriber is told that some are lost");

    public void OnRinging(Ring ring, DateTimeOffset now)
    {
        OnSeen(ring.SentBy, "a reminder with a date");
        OnDue(ring.Number, ring.Date, now);
    }

    /// <summary>The reminder that a command has set for a date comes.</summary>
    public void OnDue(int command, DateTimeOffset date, DateTimeOffset now)
    {
        if (!_dates.Holds(now >= date || date - now > WrongClock))
            _dates.Violated($"the reminder of command {command} is due at {date:O}", $"it comes at {now:O}");
    }

    public void OnRefused(string why)
    {
        if (why.StartsWith(RefusedAt, StringComparison.Ordinal))
            OnSeen(int.Parse(why.AsSpan(RefusedAt.Length), CultureInfo.InvariantCulture), "a refusal");
    }

    /// <summary>A query was answered from a state that reflects an index.</summary>
    public void OnAnswered(string key, long index, int stamp)
    {
        var history = _histories.GetValueOrDefault(key) ?? [];
        var expected = history.LastOrDefault(one => one.Index <= index).Step?.Stamp ?? 0;
        if (!_seen.Holds(stamp == expected))
            _seen.Violated($"at index {index}, {key} has the stamp {expected}", $"a query of that index has seen {stamp}");
    }

    /// <summary>Returns the stamps of an actor's committed states in any group, in order; 0 where it does not exist.</summary>
    public IReadOnlyList<int> StampsOf(string key) =>
        [0, .. (_histories.GetValueOrDefault(key) ?? []).Select(one => one.Step?.Stamp ?? 0)];

    /// <summary>A command has succeeded, with an answer that has this stamp.</summary>
    public void OnSucceeded(INumbered command, int stamp)
    {
        OnSeen(stamp, $"the answer to {command}");
        foreach (var part in command is Report or MoveMoney ? [Parts.Own, Parts.First, Parts.Second] : new[] { Parts.Own })
        {
            var has = _effects.TryGetValue((command.Number, part), out var effect);
            if (!_once.Holds(has && (part != Parts.Own || effect.Stamp == stamp)))
                _once.Violated($"{command} has succeeded with the stamp {stamp}", $"its effect '{part}' is not committed so");
        }
    }

    /// <summary>A command has not succeeded. One that has failed may have made calls, outside a transaction.</summary>
    public void OnNotSucceeded(INumbered command, OperationOutcome outcome)
    {
        var hasFailed = outcome == OperationOutcome.Done;
        foreach (var part in hasFailed && command is Report ? [Parts.Own] : new[] { Parts.Own, Parts.First, Parts.Second })
        {
            if (!_once.Holds(!_effects.TryGetValue((command.Number, part), out var effect)))
                _once.Violated(
                    $"the client of {command} was told that {(hasFailed ? "it has failed" : "nothing was done")}",
                    $"entry {effect.Index} has its effect '{part}'");
        }
    }

    private void Count(long index, string key, Step step)
    {
        _stamps.Add(step.Stamp);
        var command = _commands[step.Command];
        if (step.Part == Parts.Ring) _alarms.Remove(step.Command);
        else if (command is SetAlarm) _alarms.Add(step.Command);
        if (!_once.Holds(step.Part != Parts.Never)) _once.Violated($"{command} has failed", $"entry {index} has its effect");
        else if (!_effects.TryAdd((step.Command, step.Part), (index, step.Stamp)))
            _once.Violated(
                $"entry {_effects[(step.Command, step.Part)].Index} has the effect '{step.Part}' of {command}",
                $"entry {index} has it again");
        else OnStep(key, step, command);
    }
}
