using Raft.ReplicatedActors.Machine;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations;

/// <summary>
/// Fires the reminders whose date has come, the oldest first and one at a time for each actor. A reminder's decision removes it
/// or gives it its next date, so it takes effect once, and waiting writes nothing. Used on the turn, for one term.
/// </summary>
/// <param name="decider">The leader's term.</param>
/// <param name="actors">The group's actors.</param>
internal sealed class ReminderClock(Decider decider, StoredActors actors)
{
    /// <summary>The number of reminders that are under way, so that callers' commands never queue behind more.</summary>
    public const int Window = 256;

    /// <summary>Slow ones leave the window, up to this number, so that they don't hold up all others.</summary>
    private const int MaxUnderWay = 4096;

    /// <summary>When a reminder counts as slow, and when one that was put off is tried again.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    /// <summary>The scheduler does not notice that the date is set, or that the machine has slept.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(1);

    /// <summary>When the reminder of each actor was fired, and when it was put off.</summary>
    private readonly Dictionary<string, TimeSpan> _underWay = new(StringComparer.Ordinal);
    private readonly Dictionary<string, (TimeSpan At, Guid Reminder)> _putOff = new(StringComparer.Ordinal);
    private (IDisposable Timer, TimeSpan At)? _alarm;
    private bool _isPosted;
    private bool _isOver;

    private TimeSpan Now => decider.Place.Turns.Now;

    /// <summary>The term begins, or actors have arrived.</summary>
    public void Begin()
    {
        if (actors.Due.All.Any()) LookSoon();
    }

    /// <summary>A job has left its actor: its decision was applied, or it has had no effect.</summary>
    public void OnSettled(ActorJob job, bool isApplied)
    {
        if (job.Dated is not null)
        {
            _underWay.Remove(job.Key);
            if (!isApplied) _putOff[job.Key] = (Now, job.RepeatableId);
            else if (job.Outcome.HasRefused) decider.Place.Host.OnLost(job.Call, job.Outcome.Refused);
        }

        if (job.Dated is not null || actors.Due.HasChanged) LookSoon();
    }

    public void End()
    {
        _isOver = true;
        _alarm?.Timer.Dispose();
    }

    /// <summary>Looks on a later turn, once for all the decisions that are applied together.</summary>
    private void LookSoon()
    {
        if (_isPosted) return;
        _isPosted = true;
        decider.Place.Turns.Post(() =>
        {
            _isPosted = false;
            Look();
        });
    }

    private void Look()
    {
        if (_isOver) return;
        actors.Due.HasChanged = false;
        var (now, date) = (Now, decider.UtcNow().ToUnixTimeMilliseconds());
        var room = Math.Min(Window - _underWay.Values.Count(at => now - at < Timeout), MaxUnderWay - _underWay.Count);
        var (fired, wait, isAnyDue) = (new List<string>(), (TimeSpan?)null, false);
        var isFull = decider.IsFull;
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

        if (!isAnyDue) _putOff.Clear();
        if (wait is { } time) Arm(now, time);
        foreach (var key in fired) Fire(key, date, isFull);
    }

    /// <summary>Above the quota, only reminders that free space are due.</summary>
    private IEnumerable<Reminder> DueOf(string key, long date, bool isFull) => actors.Find(key)!.Value.Reminders!.Where(one =>
        one.Dated?.Due <= date && (!isFull || decider.Place.Catalog.FreesSpace(ActorKey.Parse(key).Kind, one.Dated.Type)));

    /// <summary>After a reminder that was put off, the actor's others get their turn.</summary>
    private void Fire(string key, long date, bool isFull)
    {
        var due = DueOf(key, date, isFull).OrderBy(one => one.Dated!.Due).ToList();
        var after = _putOff.Remove(key, out var last) ? due.FindIndex(one => one.Effect == last.Reminder) : -1;
        var (reminder, (kind, name)) = (due[(after + 1) % due.Count], ActorKey.Parse(key));
        var call = new Call
        {
            Kind = kind,
            Name = name,
            Type = reminder.Dated!.Type,
            Message = reminder.Dated.Message,
            Reminder = reminder.Name,
            Effect = ActorKey.Bytes(reminder.Effect),
        };
        _underWay[key] = Now;
        if (decider.Submit(call, command: null, reminder.Dated) is not null) return;
        _underWay.Remove(key);
        _putOff[key] = (Now, reminder.Effect);
    }

    private void Arm(TimeSpan now, TimeSpan wait)
    {
        if (_alarm?.At <= now + wait) return;
        _alarm?.Timer.Dispose();
        _alarm = (decider.Place.Turns.Schedule(wait, OnAlarm), now + wait);
    }

    private void OnAlarm()
    {
        _alarm = null;
        Look();
    }
}
