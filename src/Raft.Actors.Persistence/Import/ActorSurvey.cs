using System.IO.Hashing;
using Akka.Persistence;
using Akka.Persistence.Query;
using Google.Protobuf;
using Raft.Actors.Persistence.Protocol;

namespace Raft.Actors.Persistence.Import;

/// <summary>
/// What the import's check has read of an actor. With the writers and manifests of its events, envelopes suffice for a copy.
/// Without them, each page of the query costs a replay for each actor in it.
/// </summary>
internal sealed class ActorSurvey
{
    /// <summary>About the memory of one <see cref="Run"/> with its texts.</summary>
    public const int BytesPerRun = 200;

    private readonly List<Run> _runs = [];

    /// <summary>The sequence number before its first event.</summary>
    public long DeletedTo { get; private set; }

    /// <summary>The sequence number of its last event.</summary>
    public long Last { get; private set; }

    public long Count { get; private set; }

    public int Runs => _runs.Count;

    /// <summary>Whether the replay began with its first event, and ended with its highest sequence number.</summary>
    public bool IsWhole { get; set; }

    /// <summary>False if the replay has repeated a sequence number.</summary>
    public bool IsAscending { get; private set; } = true;

    public bool HasSnapshot { get; set; }

    /// <summary>Returns a hash of what an envelope and a replayed event both have; null unless the event is as stored.</summary>
    public static ulong? HashOf(object stored, long timestamp) =>
        stored is Payload payload ? XxHash3.HashToUInt64(payload.ToByteArray(), seed: timestamp) : null;

    /// <summary>Notes the next event of the replay.</summary>
    public void Add(IPersistentRepresentation stored)
    {
        if (Count++ == 0) DeletedTo = stored.SequenceNr - 1;
        IsAscending &= stored.SequenceNr > Last;
        if (_runs is [.., var run]
            && (run.To + 1, run.Writer, run.Manifest) == (stored.SequenceNr, stored.WriterGuid, stored.Manifest))
            _runs[^1] = run with { To = stored.SequenceNr };
        else _runs.Add(new Run(stored.SequenceNr, stored.SequenceNr, stored.WriterGuid, stored.Manifest));
        Last = stored.SequenceNr;
    }

    /// <summary>Has the events replayed again when they are copied.</summary>
    public void ForgetRuns()
    {
        _runs.Clear();
        _runs.TrimExcess();
    }

    /// <summary>Completes envelopes to events.</summary>
    /// <returns>Null unless they are exactly the events that the replay had next after <paramref name="after"/>.</returns>
    public List<IPersistentRepresentation>? Complete(IEnumerable<EventEnvelope> envelopes, long after)
    {
        var events = new List<IPersistentRepresentation>();
        foreach (var envelope in envelopes)
        {
            if (RunAfter(after) is not { } run || envelope.Event is not Payload) return null;
            after = Math.Max(after + 1, run.From);
            if (envelope.SequenceNr != after) return null;
            events.Add(new Persistent(
                envelope.Event, after, envelope.PersistenceId, run.Manifest, writerGuid: run.Writer,
                timestamp: envelope.Timestamp));
        }

        return events;
    }

    private Run? RunAfter(long number)
    {
        var found = _runs.BinarySearch(new Run(0, number + 1, "", ""), Run.ByEnd);
        var index = found >= 0 ? found : ~found;
        return index < _runs.Count ? _runs[index] : null;
    }

    /// <summary>Consecutive events with the same writer and manifest.</summary>
    private readonly record struct Run(long From, long To, string Writer, string Manifest)
    {
        public static Comparer<Run> ByEnd { get; } = Comparer<Run>.Create((one, other) => one.To.CompareTo(other.To));
    }
}
