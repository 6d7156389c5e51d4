using Akka.Pattern;
using Akka.Persistence;

namespace Raft.Actors.Nodes;

/// <summary>
/// Finds what Akka.NET's default replay filter hides (hazard P5): of two writers' events with one number, it passes only one.
/// Their histories part where the replay shows a new writer, so that number is read again before the recovery ends. The filter
/// sees each read alone, so a read of one event returns the first that is stored, and a read of two returns the second.
/// </summary>
/// <param name="replay">Makes the journal send the events with a sequence number, at most so many.</param>
internal sealed class WriterCheck(Action<long, int> replay)
{
    /// <summary>Two for each of the last ten writers, as many as the filter remembers. Earlier starts checked the rest.</summary>
    private const int MaxReads = 20;

    private readonly Queue<(long SequenceNr, string Writer, int Max)> _reads = new();
    private string _writer = "";
    private RecoverySuccess? _end;

    /// <summary>Returns what the recovering actor gets in place of a message; null for nothing.</summary>
    public object? Pass(object message)
    {
        switch (message)
        {
            case ReplayedMessage { Persistent: var e } when _end is null:
                if (e.WriterGuid is { Length: > 0 } writer && writer != _writer) OnNewWriter(e.SequenceNr, writer);
                return message;
            case ReplayedMessage { Persistent: var e }:
                return e.WriterGuid == _reads.Peek().Writer ? null : new ReplayMessagesFailure(
                    new IllegalStateException($"two writers have stored an event with the number {e.SequenceNr}"));
            case RecoverySuccess success:
                if (_end is null) _end = success;
                else _reads.Dequeue();
                if (!_reads.TryPeek(out var next)) return _end;
                replay(next.SequenceNr, next.Max);
                return null;
            default: return message;
        }
    }

    private void OnNewWriter(long sequenceNr, string writer)
    {
        _writer = writer;
        _reads.Enqueue((sequenceNr, writer, Max: 1));
        _reads.Enqueue((sequenceNr, writer, Max: 2));
        while (_reads.Count > MaxReads) _reads.Dequeue();
    }
}
