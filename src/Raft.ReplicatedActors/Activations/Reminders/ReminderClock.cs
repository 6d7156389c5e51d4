using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Activations.Reminders;

/// <summary>
/// Fires the reminders whose date has come, and the next attempts of the messages in inboxes: the oldest first, and one at a time
/// for each actor. The decision removes either or gives it its next date, so it takes effect once, and waiting writes nothing.
/// Used on the turn, for one term.
/// </summary>
/// <param name="sequencer">The leader's term.</param>
/// <param name="scheduler">Runs the handlers.</param>
/// <param name="actors">The group's actors.</param>
/// <param name="inboxes">Their inboxes.</param>
internal sealed class ReminderClock(
    CommandSequencer sequencer, HandlerScheduler scheduler, StoredActors actors, Inboxes inboxes)
{
    /// <summary>The number of reminders that are under way, so that callers' commands never queue behind more.</summary>
    public const int Window = 256;

    /// <summary>Slow ones leave the window, up to this number, so that they don't hold up all others.</summary>
    private const int MaxUnderWay = 4096;

    /// <summary>The number of lanes of an inbox that take turns while some are put off.</summary>
    private const int MaxCandidates = 16;

    /// <summary>When a reminder counts as slow, and when one that was put off is tried again.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    /// <summary>The scheduler does not notice that the date is set, or that the machine has slept.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(1);

    /// <summary>When the reminder of each actor was fired, and when it was put off.</summary>
    private readonly Dictionary<string, TimeSpan> _underWay = new(StringComparer.Ordinal);
    private readonly Dictionary<string, (TimeSpan At, Guid Reminder)> _putOff = new(StringComparer.Ordinal);
    private readonly UndatedReminders _undated = new(actors.Due, scheduler.Host.Workflows.Build);

    /// <summary>When the undated reminders need another pass, because one was left out; null if they need none.</summary>
    private TimeSpan? _nextPass;
    private (IDisposable Timer, TimeSpan At)? _alarm;
    private bool _isPosted;
    private bool _isOver;

    private TimeSpan Now => scheduler.Turns.Now;

    /// <summary>The term begins, or actors have arrived.</summary>
    public void Begin()
    {
        _undated.Begin();
        OnDatesChanged();
    }

    /// <summary>The clock has jumped, or an entry that is no decision has changed dates.</summary>
    public void OnDatesChanged()
    {
        if (!_undated.IsOver || actors.Due.All.Any()) LookSoon();
    }

    /// <summary>A job has left its actor: its decision was applied, or it has had no effect.</summary>
    public void OnSettled(ActorJob job, bool isApplied)
    {
        var isOwn = job.Dated is not null || job.Retried is not null;
        if (isOwn)
        {
            _underWay.Remove(job.Key);
            if (!isApplied) PutOff(job.Key, job.RepeatableId, job.Dated);
            else if (job is { Outcome.HasResult: false, Change.Inbox: null or { Kept: null }, Call.IfRefused: null })
                scheduler.LogLost(job.Call, job.Outcome.Refused + job.Outcome.Failed);
        }

        if (isOwn || actors.Due.HasChanged) LookSoon();
    }

    public void End()
    {
        _isOver = true;
        _alarm?.Timer.Dispose();
    }

    private static Call CallOf(string kind, string name, Reminder reminder) => new()
    {
        Kind = kind,
        Name = name,
        Type = reminder.Dated!.Type,
        FullType = reminder.Dated.FullType,
        Message = reminder.Dated.Message,
        ShapeId = reminder.Dated.Shape,
        Request = reminder.Dated.Request,
        Link = reminder.Dated.Link,
        Reminder = reminder.Name,
        Effect = ActorKey.Bytes(reminder.Effect),
    };

    /// <summary>Looks on a later turn, once for all the decisions that are applied together.</summary>
    private void LookSoon()
    {
        if (_isPosted) return;
        _isPosted = true;
        scheduler.Turns.Post(() =>
        {
            _isPosted = false;
            Look();
        });
    }

    private void Look()
    {
        if (_isOver || sequencer.IsDrill) return;
        actors.Due.HasChanged = false;
        var (now, date) = (Now, sequencer.UtcNow().ToUnixTimeMilliseconds());
        var room = Math.Min(Window - _underWay.Values.Count(at => now - at < Timeout), MaxUnderWay - _underWay.Count);
        var (fired, wait, isAnyDue) = (new List<string>(), (TimeSpan?)null, false);
        var isFull = sequencer.IsFull;
        foreach (var (due, key) in actors.Due.All)
        {
            if (due > date)
            {
                wait = TimeSpan.FromMilliseconds(Math.Min(due - date, (wait ?? MaxWait).TotalMilliseconds));
                break;
            }

            (wait, isAnyDue) = (Timeout, true);
            if (_underWay.ContainsKey(key) || (_putOff.TryGetValue(key, out var last) && now - last.At < Timeout)) continue;
            if (fired.Count >= room) break;
            if (!isFull || DueOf(key, date, isFull).Any()) fired.Add(key);
        }

        if (!isFull) fired.AddRange(TakeUndated(room - fired.Count, date));
        if (!isAnyDue) _putOff.Clear();
        if (wait is { } time) Arm(now, time);
        foreach (var key in fired.Distinct()) Fire(key, date, isFull);
        if (!_undated.IsOver || _nextPass is not null) Arm(now, Timeout);
    }

    private List<string> TakeUndated(int room, long date)
    {
        if (_undated.IsOver && _nextPass <= Now)
        {
            _nextPass = null;
            _undated.Begin();
        }

        return _undated.Take(room, key =>
        {
            if (_underWay.ContainsKey(key)) _nextPass ??= Now + Timeout;
            return !_underWay.ContainsKey(key) && !sequencer.Steps.Has(key) && DueOf(key, date, isFull: false).Any();
        });
    }

    private void PutOff(string key, Guid id, DatedReminder? dated)
    {
        _putOff[key] = (Now, id);
        if (dated is not null && Undated.Is(dated.Due)) _nextPass ??= Now + Timeout;
    }

    /// <summary>Above the quota, only commands that free space are due.</summary>
    private IEnumerable<Work> DueOf(string key, long date, bool isFull)
    {
        var (inbox, (kind, name)) = (inboxes.Of(key), ActorKey.Parse(key));
        var reminders = (actors.Find(key)?.Reminders ?? [])
            .Where(one => one.Dated?.Due is { } due
                && (Undated.Is(due) ? _undated.IsDue(due) && !sequencer.Steps.Has(key) : due <= date))
            .Select(one => new Work(one.Dated!.Due, one.Effect, () => CallOf(kind, name, one)) { Dated = one.Dated });
        var retries = inbox.Due.TakeWhile(lane => lane.Due <= date).Select(lane => inbox.FirstOf(lane.Lane)!)
            .Select(one => new Work(one.Due, ReceivedMessages.IdOf(one.Id), () => Inbox.CallOf(one)) { Retried = one });
        bool Fits(Work work) => !isFull || scheduler.Catalog.FreesSpace(work.NewCall());
        return reminders.Where(Fits).Concat(retries.Where(Fits).Take(MaxCandidates));
    }

    /// <summary>After a command that was put off, the actor's others get their turn.</summary>
    private void Fire(string key, long date, bool isFull)
    {
        var due = DueOf(key, date, isFull).OrderBy(one => one.Due).ToList();
        var after = _putOff.Remove(key, out var last) ? due.FindIndex(one => one.Id == last.Reminder) : -1;
        var work = due[(after + 1) % due.Count];
        _underWay[key] = Now;
        if (sequencer.Submit(work.NewCall(), command: null, work.Dated, retried: work.Retried) is not null) return;
        _underWay.Remove(key);
        PutOff(key, work.Id, work.Dated);
    }

    private void Arm(TimeSpan now, TimeSpan wait)
    {
        if (_alarm?.At <= now + wait) return;
        _alarm?.Timer.Dispose();
        _alarm = (scheduler.Turns.Schedule(wait, OnAlarm), now + wait);
    }

    private void OnAlarm()
    {
        _alarm = null;
        Look();
    }

    private readonly record struct Work(long Due, Guid Id, Func<Call> NewCall)
    {
        public DatedReminder? Dated { get; init; }

        public InboxMessage? Retried { get; init; }
    }
}
