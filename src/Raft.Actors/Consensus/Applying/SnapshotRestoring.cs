using Akka.Actor;
using Raft.Actors.StateMachines;
using Raft.Actors.Storage;

namespace Raft.Actors.Applying;

/// <summary>
/// Passes a snapshot from the journal to the state machine, a few parts ahead of it, so that disk and state machine work at the
/// same time and no more than these parts are in memory.
/// </summary>
/// <param name="snapshot">The snapshot.</param>
/// <param name="journal">The node's journal.</param>
/// <param name="machine">The state machine's actor.</param>
/// <param name="store">The id of the state store into which it is restored, if it is large.</param>
/// <param name="offset">The number of its bytes that this store has already.</param>
internal sealed class SnapshotRestoring(
    StoredSnapshot snapshot, DurableJournal journal, IActorRef machine, long store, long offset)
{
    private const int PartsPerRead = 8;

    private long _offset = offset;
    private int _unread;
    private bool _isReading;

    /// <summary>The snapshot.</summary>
    public StoredSnapshot Snapshot => snapshot;

    /// <summary>The id of the state store into which it is restored, if it is large.</summary>
    public long Store => store;

    /// <summary>The number of bytes that the state machine was sent.</summary>
    public long Offset => _offset;

    /// <summary>Reads the next parts if the state machine will soon need them.</summary>
    public void Continue()
    {
        if (_isReading || _unread > PartsPerRead / 2 || _offset == snapshot.Length) return;
        _isReading = true;
        snapshot.Read(journal, _offset, PartsPerRead, parts =>
        {
            _isReading = false;
            foreach (var part in parts)
            {
                var isFirst = _offset == 0;
                var bytes = part.Bytes[(int)(_offset - part.Offset)..];
                _offset += bytes.Length;
                machine.Tell(new RestorePart(snapshot.Last.Index, bytes, isFirst, IsLast: _offset == snapshot.Length)
                {
                    Target = new RestoreTarget(snapshot.Last, snapshot.Length, store),
                });
                _unread++;
            }

            Continue();
        });
    }

    /// <summary>The state machine has read a part.</summary>
    public void OnPartRestored()
    {
        _unread--;
        Continue();
    }
}
