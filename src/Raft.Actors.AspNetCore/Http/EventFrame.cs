using System.Net.ServerSentEvents;
using Raft.Actors.Protocol;

namespace Raft.Actors.AspNetCore.Http;

/// <summary>The bytes of a server-sent event, which any number of streams may write. Thread-safe.</summary>
internal sealed class EventFrame
{
    private readonly Lock _lock = new();
    private IDisposable? _held;
    private int _writers;

    /// <summary>A stream in memory never waits.</summary>
    public EventFrame(SseItem<string> item)
    {
        using var stream = new MemoryStream(item.Data.Length + 64);
        SseFormatter.WriteAsync(new[] { item }.ToAsyncEnumerable(), stream).GetAwaiter().GetResult();
        Bytes = stream.GetBuffer().AsMemory(0, (int)stream.Length);
    }

    public ReadOnlyMemory<byte> Bytes { get; }

    /// <summary>A stream begins to write it.</summary>
    /// <returns>False if slow clients hold too many others.</returns>
    public bool TryBegin()
    {
        if (Bytes.Length <= LargeWrites.PartBytes) return true;
        lock (_lock)
        {
            if ((_held ??= HeapBudget.OfProcess.TryHold(HeapHolder.Pages, 2L * Bytes.Length)) is not null) _writers++;
            return _held is not null;
        }
    }

    public void End()
    {
        lock (_lock)
        {
            if (_held is null || --_writers > 0) return;
            _held.Dispose();
            _held = null;
        }
    }
}
