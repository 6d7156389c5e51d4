using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Storage;
using Raft.Simulation.Clusters;
using Raft.Simulation.Faults;

namespace Raft.Simulation.Banking;

/// <summary>Compares the reminders, timers and deletions of cards with what their handlers have asked for.</summary>
/// <param name="group">The group that reports violations.</param>
/// <param name="audit">Checks the steps and events of cards like those of all actors, and learns of deletions.</param>
internal sealed class CardAudit(SimulatedGroup group, Audit audit)
{
    private readonly WorkloadRule _reminders = new("reminders are as set", group);
    private readonly WorkloadRule _timers = new("timers are as set", group);
    private readonly WorkloadRule _deletions = new("deleted actors begin anew", group);
    private readonly SortedDictionary<string, CardState> _committed = new(StringComparer.Ordinal);

    /// <summary>The stamps of states that a handler wanted to delete, and of deleted ones that no client knows of.</summary>
    private readonly HashSet<int> _deleting = [];
    private readonly HashSet<int> _deleted = [];

    public IEnumerable<WorkloadRule> Rules => [_reminders, _timers, _deletions];

    /// <summary>A card with a reminder that is still to come; null if there is none, or a clock has jumped.</summary>
    public string? Waiting =>
        HasClockJumped ? null : _committed.FirstOrDefault(card => (card.Value.Billing ?? card.Value.Expiry) is not null).Key;

    private bool HasClockJumped => group.Observer.Faults.ContainsKey(FaultKind.ClockJump);

    /// <summary>An entry of a card's group is applied for the first time. Call it before the audit gets the steps.</summary>
    /// <param name="index">The entry's index.</param>
    /// <param name="key">The card.</param>
    /// <param name="state">Its state afterwards; null if it does not exist.</param>
    /// <param name="reminders">Its stored reminders.</param>
    public void OnCommitted(long index, string key, CardState? state, IReadOnlyList<Reminder> reminders)
    {
        if (_committed.Remove(key, out var before) && before.Text != state?.Text) OnDeleted(index, key, before.Stamp());
        if (state is null) return;
        _committed[key] = state;

        // A bill that has failed gets its next date although the state stays.
        var isExact = state.Billing != before?.Billing && !HasClockJumped;
        var (billing, expiry) = (Find(reminders, Card.Billing), Find(reminders, Card.Expiry));
        if (!_reminders.Holds(IsAsSet(state.Billing, billing, isExact) && IsAsSet(state.Expiry, expiry, isExact: true)))
            _reminders.Violated(
                $"{key} expects the reminders [{state.Billing}] and [{state.Expiry}]",
                $"after entry {index} it has [{string.Join(", ", reminders.Select(one => $"{one.Name} {one.Dated?.Due}"))}]");
    }

    /// <summary>A reminder that this command has set comes to a card that expects another one, the same, or none.</summary>
    public void OnReminded(ICommand reminder, int number, Appointment? expected, DateTimeOffset now)
    {
        if (!_reminders.Holds(expected?.Number == number))
            _reminders.Violated($"{reminder} was replaced, cancelled, or deleted with its actor", "it comes");
        else if (expected!.Due > 0) audit.OnDue(number, DateTimeOffset.FromUnixTimeMilliseconds(expected.Due), now);
    }

    /// <summary>A tick comes to a card.</summary>
    /// <param name="tick">The tick.</param>
    /// <param name="timer">The timer that the card's state expects; null if it expects none.</param>
    /// <param name="pause">
    /// The time since its start or its last tick, during which the clock's drift may have changed; null for a new object.
    /// </param>
    public void OnTick(Tick tick, Ticking? timer, TimeSpan? pause)
    {
        if (!_timers.Holds(tick.StartedBy == timer?.StartedBy))
            _timers.Violated($"the timer of {tick} was stopped, replaced, or never committed", "it ticks");
        else if (pause < timer!.Period / 2)
            _timers.Violated($"the timer of {tick} pauses for {timer.Period}", $"it ticks after {pause}");
    }

    /// <summary>A handler deletes the state with this stamp, which may never be committed.</summary>
    public void OnDeleting(int stamp) => _deleting.Add(stamp);

    /// <summary>The call after a deletion has found the state with this stamp.</summary>
    public void OnCreatedAgain(Reissue reissue, int stamp)
    {
        if (!_deletions.Holds(stamp == 0))
            _deletions.Violated($"{reissue} has deleted a card", $"its next call finds the state with the stamp {stamp}");
    }

    /// <summary>A client is told that its command has deleted the state with this stamp.</summary>
    public void OnShredded(Shred shred, int stamp)
    {
        if (!_deletions.Holds(_deleted.Remove(stamp)))
            _deletions.Violated(
                $"{shred} has deleted the state with the stamp {stamp}", "no entry has, or another command has done it too");
    }

    private static Reminder? Find(IReadOnlyList<Reminder> reminders, string name) =>
        reminders.Cast<Reminder?>().SingleOrDefault(one => one!.Value.Name == name);

    private static bool IsAsSet(Appointment? expected, Reminder? stored, bool isExact)
    {
        if (expected is null || stored is null) return expected is null && stored is null;
        var later = (stored.Value.Dated?.Due ?? 0) - expected.Due;
        return later == 0 || (!isExact && later > 0 && later % expected.Period == 0);
    }

    private void OnDeleted(long index, string key, int stamp)
    {
        if (!_deletions.Holds(_deleting.Contains(stamp)))
            _deletions.Violated($"no handler has deleted {key} with the stamp {stamp}", $"after entry {index} it is gone");
        _deleted.Add(stamp);
        audit.OnDeleted(index, key, stamp);
    }
}
