using Raft.Actors.Events;

namespace Raft.Actors.Storage;

/// <summary>Reads events back from the node's own journal, one request after the other. Pure.</summary>
/// <param name="replay">Makes the journal send the events between two sequence numbers, both included.</param>
internal sealed class JournalReader(Action<long, long> replay)
{
    private readonly Queue<Request> _requests = new();
    private List<RaftEvent> _events = [];

    /// <summary>Whether the journal has yet to answer.</summary>
    public bool IsReading => _requests.Count > 0;

    /// <summary>The first event that is still to be read; null if there is none.</summary>
    public long? Oldest => _requests.Count == 0 ? null : _requests.Min(request => request.From);

    /// <summary>Reads events.</summary>
    /// <param name="from">Sequence number of the first event.</param>
    /// <param name="to">Sequence number of the last event. All must be on disk, and stay there until they are read.</param>
    /// <param name="then">Receives the events.</param>
    public void Read(long from, long to, Action<IReadOnlyList<RaftEvent>> then)
    {
        _requests.Enqueue(new Request(from, to, then));
        if (_requests.Count == 1) replay(from, to);
    }

    /// <summary>The journal sent the next event.</summary>
    /// <exception cref="DamagedJournalException">An event is missing or damaged.</exception>
    public void OnReplayed(RaftEvent e, long sequenceNr)
    {
        var expected = _requests.Peek().From + _events.Count;
        if (sequenceNr != expected) throw Missing(expected);
        if (e is DamagedEvent damaged) throw new DamagedJournalException(sequenceNr, damaged.Reason);
        _events.Add(e);
    }

    /// <summary>The journal has sent all events of the request.</summary>
    /// <exception cref="DamagedJournalException">The last events are missing.</exception>
    public void OnEnd()
    {
        var (events, request) = (_events, _requests.Dequeue());
        if (request.From + events.Count <= request.To) throw Missing(request.From + events.Count);
        _events = [];
        if (_requests.TryPeek(out var next)) replay(next.From, next.To);
        request.Then(events);
    }

    private static DamagedJournalException Missing(long sequenceNr) => new(sequenceNr, "it is missing");

    private readonly record struct Request(long From, long To, Action<IReadOnlyList<RaftEvent>> Then);
}
