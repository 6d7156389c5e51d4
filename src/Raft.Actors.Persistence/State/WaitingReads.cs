using Raft.Actors.Persistence.Protocol;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Persistence.State;

/// <summary>The reads of live queries that found nothing, by what they wait for.</summary>
/// <param name="turns">The state machine's actor.</param>
internal sealed class WaitingReads(IStateMachineTurns turns)
{
    /// <summary>A node that is cut off gets no news, so its clients must ask anew.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(5);

    private readonly Dictionary<(Selection, string), List<Action>> _waiting = [];

    public void Add(Read read, Action answer)
    {
        var key = (read.Selection, read.Name);
        if (!_waiting.TryGetValue(key, out var answers))
        {
            _waiting[key] = answers = [];
            turns.Schedule(MaxWait, () =>
            {
                if (_waiting.GetValueOrDefault(key) == answers) Wake(key);
            });
        }

        answers.Add(answer);
    }

    public void OnAppended(Append append)
    {
        if (_waiting.Count == 0) return;
        Wake((Selection.AllEvents, ""));
        Wake((Selection.ByPersistenceId, append.PersistenceId));
        Wake((Selection.PersistenceIds, ""));
        foreach (var tag in append.Events.SelectMany(added => added.Tags)) Wake((Selection.ByTag, tag));
    }

    public void WakeAll()
    {
        foreach (var key in _waiting.Keys.ToArray()) Wake(key);
    }

    /// <summary>The answers wait for a later turn, so that they have all commands of this one.</summary>
    private void Wake((Selection, string) key)
    {
        if (_waiting.Remove(key, out var answers)) turns.Post(() => answers.ForEach(answer => answer()));
    }
}
