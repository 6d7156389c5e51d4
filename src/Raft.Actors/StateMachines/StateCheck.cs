using System.Buffers;
using System.IO.Hashing;
using Raft.Actors.Protocol;

namespace Raft.Actors.StateMachines;

/// <summary>Hashes the state after one entry, in steps. The object is also the actor's message to itself to go on.</summary>
internal interface IStateCheck
{
    LogIndex Index { get; }

    /// <inheritdoc cref="Fingerprint.IsOfRows"/>
    bool IsOfRows { get; }

    /// <summary>Hashes the next part.</summary>
    /// <returns>The hash of the whole state; null if parts are left.</returns>
    ulong? HashNext();

    /// <summary>The state is hashed, or the state machine needs its one capture for something else.</summary>
    void End();
}

/// <summary>
/// Hashes a snapshot of the state in parts, and keeps none of it. The real snapshots can't be compared, because each node takes
/// them at other indexes (hazard 31).
/// </summary>
/// <param name="index">Last index applied when the state was captured.</param>
/// <param name="state">The state at that moment.</param>
/// <param name="partBytes">Size of a part in bytes.</param>
internal sealed class StateCheck(LogIndex index, IStateCapture state, int partBytes) : IStateCheck
{
    private readonly XxHash3 _hash = new();
    private readonly ArrayBufferWriter<byte> _part = new();

    public LogIndex Index => index;

    public bool IsOfRows => false;

    public ulong? HashNext()
    {
        _part.ResetWrittenCount();
        var hasMore = state.WriteNext(_part, partBytes);
        _hash.Append(_part.WrittenSpan);
        return hasMore ? null : _hash.GetCurrentHashAsUInt64();
    }

    public void End() => state.Dispose();
}
