using System.Collections.Concurrent;
using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations.Handlers;

/// <summary>
/// Holds bytes that don't fit into one message while they travel in parts: a page on its way to a reader, or a state that is
/// imported. They are not replicated; a client that loses them begins again. Used on the turn.
/// </summary>
internal sealed class Transfers(IStateMachineTurns turns, GroupMemory memory)
{
    private const int MaxBytes = 256 << 20;
    private const int MaxCount = 1024;

    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(15);

    private readonly ConcurrentDictionary<ByteString, Transfer> _all = new();
    private long _bytes;

    /// <summary>Returns the first part of some bytes, and keeps the others; null if there is no room.</summary>
    public TransferPart? Offer(ByteString id, byte[] bytes, int partBytes)
    {
        if (Add(id, bytes.Length, () => bytes) is not { } transfer) return null;
        (transfer.Received, transfer.Readers) = (bytes.Length, transfer.Readers + 1);
        return Answer(new TransferPart { Id = id, MaxBytes = partBytes });
    }

    /// <summary>Returns the part that is asked for, or takes the one that is brought.</summary>
    public TransferPart Answer(TransferPart part)
    {
        var transfer = part.Bytes.IsEmpty
            ? _all.GetValueOrDefault(part.Id)
            : Add(part.Id, part.Length, () => new byte[part.Length]);
        if (transfer is null || part.Offset < 0 || part.Offset > transfer.Received) return new TransferPart();
        var rest = transfer.Bytes.AsMemory(part.Offset);
        transfer.UsedAt = turns.Now;
        if (part.Offset == transfer.Received && part.Bytes.Memory.TryCopyTo(rest)) transfer.Received += part.Bytes.Length;
        var sent = rest[..Math.Clamp(part.MaxBytes, 0, rest.Length)];
        if (sent.Length == rest.Length && --transfer.Readers == 0) Remove(part.Id, transfer);
        return new TransferPart { Id = part.Id, Length = transfer.Bytes.Length, Bytes = UnsafeByteOperations.UnsafeWrap(sent) };
    }

    /// <summary>Returns what a client has brought, once; null if any of it is missing. Thread-safe.</summary>
    public byte[]? Take(ByteString id)
    {
        if (!_all.TryGetValue(id, out var transfer) || Entries.TransferIdOf(transfer.Bytes) != id) return null;
        turns.Post(() => Remove(id, transfer));
        return transfer.Bytes;
    }

    private Transfer? Add(ByteString id, int length, Func<byte[]> create)
    {
        if (_all.TryGetValue(id, out var known)) return known;
        if (length is <= 0 or > MaxBytes || _all.Count == MaxCount || length > memory.Budget.MaxWeight
            || !memory.TryHold(ref _bytes, _bytes + length, isAwaited: false, HeapHolder.Pages))
            return null;
        var transfer = _all[id] = new Transfer(create()) { UsedAt = turns.Now };
        Watch(id, transfer);
        return transfer;
    }

    private void Watch(ByteString id, Transfer transfer) => transfer.Timer = turns.Schedule(IdleTime, () =>
    {
        if (turns.Now - transfer.UsedAt < IdleTime) Watch(id, transfer);
        else Remove(id, transfer);
    });

    private void Remove(ByteString id, Transfer transfer)
    {
        transfer.Timer?.Dispose();
        if (_all.TryRemove(KeyValuePair.Create(id, transfer)))
            memory.Hold(ref _bytes, _bytes - transfer.Bytes.Length, HeapHolder.Pages);
    }

    private sealed class Transfer(byte[] bytes)
    {
        public byte[] Bytes => bytes;

        public int Received { get; set; }

        public int Readers { get; set; }

        public TimeSpan UsedAt { get; set; }

        public IDisposable? Timer { get; set; }
    }
}
