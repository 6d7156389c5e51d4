using Raft.Actors.Tables;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Activations.Reminders;

/// <summary>Passes once over the reminders that are <see cref="Undated"/>, a part at a time. Used on the turn.</summary>
/// <param name="actors">The group's due actors.</param>
/// <param name="build">The leader's build, whose own reminders are not due.</param>
internal sealed class UndatedReminders(DueActors actors, uint build)
{
    private readonly long _own = Undated.ForOtherBuild(build);
    private readonly Queue<KeyRange> _rest = new();
    private string? _last;

    public bool IsOver => _rest.Count == 0;

    public bool IsDue(long due) => Undated.Is(due) && due != _own;

    /// <summary>Begins from the start.</summary>
    public void Begin()
    {
        _rest.Clear();
        _last = null;
        KeyRange[] ranges = [DueActors.Between(Undated.ForNextLeader, _own), DueActors.Between(_own + 1, Undated.End)];
        foreach (var range in ranges.Where(range => actors.In(range).Any())) _rest.Enqueue(range);
    }

    /// <summary>Returns the keys of the next actors, up to a number.</summary>
    public List<string> Take(int count, Predicate<string> isWanted)
    {
        var taken = new List<string>();
        while (taken.Count < count && _rest.TryPeek(out var range))
        {
            foreach (var (row, key) in actors.In(_last is null ? range : range.After(_last)))
            {
                _last = row;
                if (isWanted(key)) taken.Add(key);
                if (taken.Count == count) return taken;
            }

            _rest.Dequeue();
            _last = null;
        }

        return taken;
    }
}
