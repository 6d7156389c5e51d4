using System.Net;
using System.Net.Sockets;

namespace Raft.Testing;

/// <summary>
/// Hands out TCP ports in turn, so that no test gets those of a node that has not started yet, or is down for a moment. Test
/// projects run side by side, so a pool takes its ports from blocks that it holds by listening on their first port. Thread-safe.
/// </summary>
/// <param name="first">The lowest port.</param>
/// <param name="blocks">The number of blocks.</param>
public sealed class PortPool(int first, int blocks) : IDisposable
{
    private const int BlockSize = 200;

    /// <summary>The tests that got the ports of an older block have long ended.</summary>
    private const int MaxHeld = 8;

    private readonly Lock _lock = new();
    private readonly Queue<TcpListener> _held = new();
    private int _block = Random.Shared.Next(blocks);
    private int _taken = BlockSize;

    /// <summary>Returns the first of several consecutive ports that are free.</summary>
    /// <exception cref="InvalidOperationException">All blocks are held.</exception>
    public int Take(int count)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(count, BlockSize);
        lock (_lock)
        {
            while (true)
            {
                if (_taken + count > BlockSize) HoldNextBlock();
                var port = first + (_block * BlockSize) + _taken;
                _taken += count;
                if (Enumerable.Range(port, count).All(IsFree)) return port;
            }
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            while (_held.TryDequeue(out var listener)) listener.Dispose();
        }
    }

    private static bool IsFree(int port)
    {
        using var listener = TryListen(port);
        return listener is not null;
    }

    private static TcpListener? TryListen(int port)
    {
        var listener = new TcpListener(IPAddress.Loopback, port);
        try
        {
            listener.Start();
            return listener;
        }
        catch (SocketException)
        {
            listener.Dispose();
            return null;
        }
    }

    private void HoldNextBlock()
    {
        if (_held.Count == MaxHeld) _held.Dequeue().Dispose();
        foreach (var block in Enumerable.Range(_block + 1, blocks).Select(block => block % blocks))
        {
            if (TryListen(first + (block * BlockSize)) is not { } listener) continue;
            _held.Enqueue(listener);
            (_block, _taken) = (block, 1);
            return;
        }

        throw new InvalidOperationException($"Other tests hold all ports from {first}.");
    }
}
