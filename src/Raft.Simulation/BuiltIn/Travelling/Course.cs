using Raft.ReplicatedActors.Storage;
using Raft.ReplicatedActors.Workflows.Runs;

namespace Raft.Simulation.Travelling;

/// <summary>Follows the committed history of one trip, and checks each entry and each function that begins against it.</summary>
internal sealed class Course(string id, TripRules rules)
{
    private readonly List<Guid> _runs = [];
    private readonly Dictionary<string, Function> _functions = new(StringComparer.Ordinal);

    /// <summary>The leader that has begun the newest attempt of each step.</summary>
    private readonly Dictionary<int, (int Group, long Term)> _leaders = [];
    private History _history = null!;
    private long _revision = -1;

    public string Id => id;

    public StoredTrip Stored { get; private set; } = null!;

    public void OnCommitted(ActorStore store, ActorRecord record, (int Group, long Term) leader)
    {
        if (_revision == record.Revision) return;
        (_revision, var former, Stored) = (record.Revision, Stored, StoredTrip.Of(store, record));
        if (Stored.Run != former?.Run)
        {
            _runs.Add(Stored.Run);
            _history = new History(Stored.Run);
        }

        if (former is { HasEnded: true })
            rules.Whole.Require(
                (Stored.Status, Stored.History.Count) == (former.Status, former.History.Count),
                $"{id} was {former}",
                $"it is {Stored}");
        foreach (var entry in Stored.History.Skip(_history.Count)) Add(entry, leader);
        if (Stored.NeedsOperator)
            rules.Pauses.Require(
                _history.Open.Any(step => step.LastFailure is not null)
                    || Stored.Reason!.Contains("could not run", StringComparison.Ordinal),
                $"{id} has a build without mistakes, and no step has had its last attempt",
                $"it is {Stored}");
    }

    /// <summary>A stalled leader may begin its attempt after the next one has ended the step, so this counts them.</summary>
    public void OnStep(string key)
    {
        var function = _functions.GetValueOrDefault(key);
        rules.Commits.Require(
            function is not null && ++function.Begun <= function.Committed,
            $"{function?.Committed ?? 0} attempts of the step {key} of {id} are committed, and it is {Stored}",
            "a further one begins");
    }

    /// <summary>Whether the step with a key had begun in an earlier state of this trip.</summary>
    public bool HadBegun(string key, StoredTrip earlier) => _functions.TryGetValue(key, out var function)
        && (function.Run, function.Position).CompareTo((_runs.IndexOf(earlier.Run), earlier.History.Count)) < 0;

    private void Add(HistoryEntry entry, (int Group, long Term) leader)
    {
        if (entry.Kind is EntryKind.Began or EntryKind.Retried) _leaders[entry.Step] = leader;
        if (entry.Kind == EntryKind.Interrupted)
            rules.Outcomes.Require(
                _leaders[entry.Step] != leader, $"{id} has had one leader since step {entry.Step}", "that counts as interrupted");
        var step = entry.Kind == EntryKind.Began ? _history.Next(entry) : _history.Find(entry.Step);
        if (entry is { Kind: EntryKind.Began, IsUndo: false, Type: not StepType.Child })
            rules.Cancellation.Require(!_history.IsCancelled, $"{id} is cancelled", $"it begins {entry.Describe()}");
        if (entry.Kind == EntryKind.Ended && step?.Began is { Type: StepType.Signal } wait)
            rules.Signals.Require(
                !(_history.FirstUnread(wait.Name!)?.At <= wait.Due), $"{id} has got a note in time", "its wait has timed out");
        if (entry.Kind is EntryKind.Began or EntryKind.Retried && step?.Began.Type == StepType.Function)
        {
            _functions.TryAdd(step.Key, new Function(_runs.Count - 1, _history.Count));
            _functions[step.Key].Committed++;
        }

        _history.Add(entry);
    }

    /// <summary>A step with a function, by the place of its beginning.</summary>
    private sealed record Function(int Run, int Position)
    {
        public int Committed { get; set; }

        public int Begun { get; set; }
    }
}
