using Raft.Actors.Events;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;
using Xunit;

namespace Raft.Actors.Tests.Storage;

public sealed class JournalReaderTests
{
    private static readonly TermStarted Event = new(new Term(1), null);

    private readonly List<(long, long)> _reads = [];
    private readonly JournalReader _reader;

    public JournalReaderTests() => _reader = new JournalReader((from, to) => _reads.Add((from, to)));

    [Fact]
    public void Requests_are_served_one_after_the_other()
    {
        var served = new List<int>();
        _reader.Read(5, 6, events => served.Add(events.Count));
        _reader.Read(9, 9, events => served.Add(events.Count));
        Assert.Equal([(5, 6)], _reads);

        _reader.OnReplayed(Event, 5);
        _reader.OnReplayed(Event, 6);
        _reader.OnEnd();
        Assert.Equal([2], served);
        Assert.Equal((9, 9), _reads[^1]);

        _reader.OnReplayed(Event, 9);
        _reader.OnEnd();
        Assert.Equal([2, 1], served);
        Assert.False(_reader.IsReading);
    }

    [Fact]
    public void A_missing_or_damaged_event_is_named()
    {
        _reader.Read(5, 6, _ => Assert.Fail("An event is missing."));

        Assert.Equal(5, Assert.Throws<DamagedJournalException>(() => _reader.OnReplayed(Event, 6)).SequenceNr);
        _reader.OnReplayed(Event, 5);
        Assert.Equal(6, Assert.Throws<DamagedJournalException>(() => _reader.OnReplayed(new DamagedEvent("x"), 6)).SequenceNr);
        Assert.Equal(6, Assert.Throws<DamagedJournalException>(_reader.OnEnd).SequenceNr);
    }
}
