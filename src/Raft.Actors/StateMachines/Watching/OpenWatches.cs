using System.Threading.Channels;

namespace Raft.Actors.Watching;

/// <summary>
/// The watches that somebody enumerates. One task looks for what they wait for, so an announcement costs the same for any number
/// of them.
/// </summary>
internal sealed class OpenWatches
{
    private readonly Lock _lock = new();
    private readonly Channel<bool> _news =
        Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    /// <summary>Replaced when a watch opens or closes, so that it can be read without the lock.</summary>
    private ChangeWatch[] _open = [];
    private bool _isWaking;
    private volatile bool _haveEnded;

    /// <summary>The number of open watches.</summary>
    public int Count => Volatile.Read(ref _open).Length;

    /// <summary>Whether the ActorSystem has terminated.</summary>
    public bool HaveEnded => _haveEnded;

    public void Open(ChangeWatch watch)
    {
        lock (_lock)
        {
            Volatile.Write(ref _open, [.. _open, watch]);
            if (_isWaking) return;
            _isWaking = true;
        }

        _ = WakeAsync();
    }

    public void Close(ChangeWatch watch)
    {
        lock (_lock) Volatile.Write(ref _open, [.. _open.Where(open => open != watch)]);
    }

    /// <summary>There may be something new.</summary>
    public void Announce()
    {
        // A watch opens before it looks for changes. Either it sees those that were added, or it is seen here.
        Interlocked.MemoryBarrier();
        if (Count > 0) _news.Writer.TryWrite(true);
    }

    /// <summary>Ends all watches, because the ActorSystem has terminated.</summary>
    public void End()
    {
        _haveEnded = true;
        _news.Writer.TryComplete();
    }

    private async Task WakeAsync()
    {
        while (await _news.Reader.WaitToReadAsync().ConfigureAwait(false))
        {
            _news.Reader.TryRead(out _);
            WakeThoseWithNews();
        }

        WakeThoseWithNews();
    }

    private void WakeThoseWithNews()
    {
        foreach (var watch in Volatile.Read(ref _open)) watch.WakeIfNews();
    }
}
