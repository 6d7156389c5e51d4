using Akka.Persistence.Query;

namespace Raft.Actors.Persistence.Import;

/// <summary>
/// How far an import has read its query. A query of a running service can pass an event whose transaction is still open, and
/// lists it when it is repeated. That event is mostly a recent one, so the position goes back in steps that double.
/// </summary>
internal sealed class QueryPosition
{
    private readonly List<Offset> _pages = [];
    private int _step = 1;

    public Offset Offset => _pages.Count > 0 ? _pages[^1] : Offset.NoOffset();

    /// <summary>Notes the end of a page.</summary>
    public void Advance(Offset offset) => _pages.Add(offset);

    /// <summary>Notes that the query has listed something new.</summary>
    public void ResetStep() => _step = 1;

    /// <returns>False if the previous step has gone back to the beginning.</returns>
    public bool TryStepBack()
    {
        if (_step == 0) return false;
        var count = Math.Min(_step, _pages.Count);
        _pages.RemoveRange(_pages.Count - count, count);
        _step = _pages.Count == 0 ? 0 : 2 * _step;
        return true;
    }
}
