using System.IO.Hashing;
using Google.Protobuf;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations.Calls;

/// <summary>
/// The commands that the attempts of one message have awaited. It stays with the message, so a command that has taken effect is
/// not sent again however late the next attempt comes, and one that has failed is. Its owner locks it.
/// </summary>
/// <param name="earlier">What the earlier attempts have left.</param>
internal sealed class CallJournal(IEnumerable<AwaitedCall> earlier)
{
    /// <summary>The journal of a callee travels in commands. Further answers stay in their groups until they expire.</summary>
    private const int MaxOutcomeBytes = 128 << 10;

    private readonly SortedDictionary<ulong, AwaitedCall> _calls =
        new(earlier.ToDictionary(one => one.Position, one => one.Clone()));
    private long _bytes = earlier.Sum(one => (long)one.Outcome.Length);

    public IEnumerable<AwaitedCall> All => _calls.Values;

    /// <summary>Returns the entry of a call. After a failure it has a new id, as the receiver remembers the old one.</summary>
    /// <param name="position">Identifies the call among those of the handler.</param>
    /// <param name="id">Its id if it is new.</param>
    public AwaitedCall Begin(ulong position, ByteString id)
    {
        if (!_calls.TryGetValue(position, out var call))
            return _calls[position] = new AwaitedCall { Position = position, Id = id };
        if (call.HasFailed) (call.Id, call.HasFailed) = (ByteString.CopyFrom(XxHash128.Hash(call.Id.Span)), false);
        return call;
    }

    /// <summary>A call was answered.</summary>
    /// <returns>Whether the next attempt can do without the receiver's memory of it.</returns>
    public bool End(AwaitedCall call, Outcome outcome)
    {
        call.HasFailed = !outcome.IsFinal();
        if (call.HasFailed && outcome.Awaited.Count == 0) return true;
        call.Awaited.Clear();
        call.Awaited.Add(outcome.Awaited);
        if (call.HasFailed) return true;
        if (_bytes + outcome.CalculateSize() > MaxOutcomeBytes) return false;
        call.Outcome = outcome.ToByteString();
        _bytes += call.Outcome.Length;
        return true;
    }
}
