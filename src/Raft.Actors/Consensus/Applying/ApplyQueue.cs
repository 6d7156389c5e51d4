using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;

namespace Raft.Actors.Applying;

/// <summary>
/// What waits for the state machine, in order. The state machine gets only a few batches of entries at a time and the next one
/// when it has applied one of them, so that a slow state machine does not fill its mailbox. The others wait here. Pure.
/// </summary>
/// <param name="maxEntries">Maximum number of entries in a batch.</param>
/// <param name="maxBytes">Maximum encoded size of a batch in bytes; a single entry may be larger.</param>
/// <param name="maxUnappliedBytes">When committed entries of this encoded size are not applied, the state machine lags.</param>
internal sealed class ApplyQueue(int maxEntries, int maxBytes, long maxUnappliedBytes)
{
    /// <summary>
    /// Batches that the state machine may have at the same time: it applies one while the confirmation of another is under way.
    /// </summary>
    public const int MaxBatches = 4;

    private readonly Queue<(object Message, Batch Batch)> _waiting = new();
    private readonly Queue<Batch> _handedOut = new();
    private int _entries;
    private long _bytes;

    /// <summary>Encoded size of the committed entries that are not applied, in bytes.</summary>
    public long UnappliedBytes { get; private set; }

    /// <summary>Whether so much is not applied that the node takes no more.</summary>
    public bool IsLagging => UnappliedBytes >= maxUnappliedBytes;

    /// <summary>The newest committed entry when the state machine began to lag.</summary>
    public LogIndex LagsAt { get; private set; } = LogIndex.Zero;

    public bool IsEmpty => _waiting.Count == 0;

    private bool IsFull => _entries >= MaxBatches * maxEntries || _bytes >= MaxBatches * (long)maxBytes;

    /// <summary>Adds committed entries, in batches within the limits.</summary>
    public void Add(ApplyCommitted apply)
    {
        var wasLagging = IsLagging;
        var (start, bytes, clients) = (0, 0L, 0);
        for (var i = 0; i < apply.Entries.Count; i++)
        {
            var next = apply.Entries[i].EncodedBytes;
            if (i > start && (i - start == maxEntries || bytes + next > maxBytes))
            {
                clients = Add(apply, start, i, bytes, clients);
                (start, bytes) = (i, 0);
            }

            bytes += next;
        }

        if (apply.Entries.Count > 0) Add(apply, start, apply.Entries.Count, bytes, clients);
        if (!wasLagging && IsLagging) LagsAt = apply.Entries[^1].Index;
    }

    /// <summary>Adds another message, which the state machine gets after all entries before it.</summary>
    public void Add(object message) => _waiting.Enqueue((message, default));

    /// <summary>Removes and returns the next message for the state machine.</summary>
    /// <param name="takesEntries">False while the state machine waits for its store.</param>
    /// <returns>Null if nothing waits, or if entries wait and the state machine has enough of them.</returns>
    public object? Next(bool takesEntries = true)
    {
        if (!_waiting.TryPeek(out var next) || (next.Batch.Entries > 0 && (IsFull || !takesEntries))) return null;
        _waiting.Dequeue();
        if (next.Batch.Entries == 0) return next.Message;
        _handedOut.Enqueue(next.Batch);
        _entries += next.Batch.Entries;
        _bytes += next.Batch.Bytes;
        return next.Message;
    }

    /// <summary>The state machine has applied everything up to <paramref name="last"/>.</summary>
    public void OnApplied(LogIndex last)
    {
        while (_handedOut.TryPeek(out var batch) && batch.Last <= last)
        {
            _handedOut.Dequeue();
            _entries -= batch.Entries;
            _bytes -= batch.Bytes;
            UnappliedBytes -= batch.Bytes;
        }
    }

    /// <summary>Adds the entries from <paramref name="start"/> up to before <paramref name="end"/> as a batch.</summary>
    /// <returns>The number of clients that wait for this batch or an earlier one.</returns>
    private int Add(ApplyCommitted apply, int start, int end, long bytes, int clients)
    {
        var last = apply.Entries[end - 1].Index;
        var afterClients = clients;
        while (afterClients < apply.Waiting.Count && apply.Waiting[afterClients].Index <= last) afterClients++;
        var batch = end - start == apply.Entries.Count
            ? apply
            : apply with
            {
                Entries = [.. apply.Entries.Skip(start).Take(end - start)],
                Waiting = [.. apply.Waiting.Skip(clients).Take(afterClients - clients)],
            };
        _waiting.Enqueue((batch, new Batch(last, end - start, bytes)));
        UnappliedBytes += bytes;
        return afterClients;
    }

    /// <param name="Last">Index of the last entry.</param>
    /// <param name="Entries">The number of entries; 0 for another message.</param>
    /// <param name="Bytes">Their encoded size.</param>
    private readonly record struct Batch(LogIndex Last, int Entries, long Bytes);
}
