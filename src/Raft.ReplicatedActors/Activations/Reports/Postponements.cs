using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Activations.Reports;

/// <summary>
/// The messages and reminders that a leader puts off because a process may have ended within them. They are in no inbox, so
/// operators would otherwise see them as due. Used on the turn, for one term.
/// </summary>
/// <param name="store">The group's state.</param>
/// <param name="utcNow">Returns the date.</param>
internal sealed class Postponements(ActorStore store, Func<DateTimeOffset> utcNow)
{
    private const int MaxCount = 100;

    private readonly Dictionary<Guid, (Attempt Attempt, PostponedInGroup Report)> _all = [];

    /// <summary>A job is put off. Its sender repeats it meanwhile, so one that finds no room here does so later.</summary>
    public void Add(ActorJob job, Attempt attempt, DateTimeOffset until, string why)
    {
        if (_all.Count >= MaxCount) RemoveOutdated();
        if (_all.Count >= MaxCount) return;
        _all[job.AttemptId] = (attempt, new PostponedInGroup
        {
            Key = job.Key,
            Method = job.MethodName,
            Reminder = job.Call.Reminder,
            Until = until.ToUnixTimeMilliseconds(),
            Why = why,
        });
    }

    public IEnumerable<PostponedInGroup> Current()
    {
        RemoveOutdated();
        return _all.Values.Select(one => one.Report);
    }

    private void RemoveOutdated()
    {
        var now = utcNow().ToUnixTimeMilliseconds();
        foreach (var (id, (attempt, report)) in _all)
        {
            var isCancelled = report.Reminder.Length > 0 && store.Actors.Find(report.Key)?.EffectOf(report.Reminder) != id;
            if (isCancelled || report.Until <= now || !ReferenceEquals(store.Attempts.Find(id), attempt)) _all.Remove(id);
        }
    }
}
