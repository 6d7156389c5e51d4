using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Activations.Calls;

/// <summary>
/// Calls of lost decisions and failed runs, of which an attempt may still be on its way. If the handler's next run released them,
/// that attempt would be a new call; so their answers expire instead. Many handlers never run again, so the calls are kept in two
/// generations, each as long as such an answer. A generation that has overflowed stands for all calls.
/// </summary>
/// <param name="clock">A clock that never goes back.</param>
internal sealed class UnansweredCalls(Func<TimeSpan> clock)
{
    private HashSet<Guid> _newer = [];
    private HashSet<Guid> _older = [];
    private long _generation;

    public void Add(IEnumerable<Guid> calls)
    {
        Expire();
        if (!IsFull(_newer)) _newer.UnionWith(calls);
    }

    public bool MayContain(Guid call)
    {
        Expire();
        return IsFull(_newer) || IsFull(_older) || _newer.Contains(call) || _older.Contains(call);
    }

    private static bool IsFull(HashSet<Guid> calls) => calls.Count >= AnsweredCalls.MaxCalls;

    private void Expire()
    {
        var now = clock().Ticks / AnsweredCalls.Retention.Ticks;
        if (now > _generation) (_older, _newer, _generation) = (now == _generation + 1 ? _newer : [], [], now);
    }
}
