using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Raft.ReplicatedActors.Workers;

/// <summary>
/// Tells another thread whether a worker's stack has ever been deeper than <see cref="Limit"/>, at no cost to the worker. Linux
/// maps a new stack as zeros, and every call writes its return address, so a look at the memory at that depth is enough.
/// </summary>
internal readonly struct WorkerStack
{
    /// <summary>Twice the stack that an ordinary thread has on Linux.</summary>
    public const int Limit = 16 << 20;

    private const int WindowBytes = 8 << 10;

    private readonly nint _window;

    private WorkerStack(nint window) => _window = window;

    /// <summary>
    /// The size of a stack that takes an endless recursion some hundred milliseconds to fill. Only what is used costs memory.
    /// </summary>
    public static int Size { get; } = OperatingSystem.IsLinux() && Environment.Is64BitProcess
        ? (int)Math.Clamp(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 4, 4L * Limit, 32L * Limit)
        : 0;

    /// <summary>Whether the stack has passed the limit. Ask only while its thread is alive.</summary>
    public bool HasPassedLimit
    {
        get
        {
            if (_window == 0) return false;
            for (var at = 0; at < WindowBytes; at += sizeof(long))
            {
                if (Marshal.ReadInt64(_window, at) != 0) return true;
            }

            return false;
        }
    }

    /// <summary>The stack of this thread, which has just started with a stack of <see cref="Size"/>.</summary>
    public static WorkerStack OfThisThread()
    {
        byte local = 0;
        var top = Unsafe.ByteOffset(ref Unsafe.NullRef<byte>(), ref local) & ~(nint)(sizeof(long) - 1);
        var stack = new WorkerStack(top - Limit - WindowBytes);

        // Memory that was used before proves nothing.
        return stack.HasPassedLimit ? default : stack;
    }
}
