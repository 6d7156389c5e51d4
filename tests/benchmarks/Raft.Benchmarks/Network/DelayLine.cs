using System.Buffers;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;

namespace Raft.Benchmarks.Network;

/// <summary>Gives each packet of a TUN device back to it after a delay. Unlike netem, it also works on small kernels.</summary>
internal static class DelayLine
{
    private const int MaxPacketBytes = 65_536, MaxPackets = 10_000;

    // Linux: O_RDWR | O_NONBLOCK | O_CLOEXEC, TUNSETIFF, IFF_TUN | IFF_NO_PI, POLLIN, and the layout of struct ifreq.
    private const int OpenFlags = 0x80802, AttachRequest = 0x400454CA;
    private const short BarePackets = 0x1001, Readable = 1;
    private const int RequestBytes = 40, FlagsOffset = 16;

    private const int HighestPriority = -20;

    /// <summary>Starts a thread that serves a device until the process ends.</summary>
    /// <exception cref="IOException">The device can't be opened.</exception>
    public static void Start(string device, TimeSpan delay)
    {
        var request = new byte[RequestBytes];
        Encoding.ASCII.GetBytes(device, request);
        BitConverter.GetBytes(BarePackets).CopyTo(request, FlagsOffset);
        var file = Open([.. "/dev/net/tun\0"u8], OpenFlags);
        if (file < 0 || Control(file, AttachRequest, request) < 0)
            throw new IOException($"The TUN device can't be opened: {Marshal.GetLastPInvokeErrorMessage()}");
        new Thread(() => Serve(file, delay)) { IsBackground = true, Name = "delay line" }.Start();
    }

    private static void Serve(int file, TimeSpan delay)
    {
        // A network does not get slower when the processors are busy.
        _ = Nice(HighestPriority);
        var (clock, buffer) = (Stopwatch.StartNew(), new byte[MaxPacketBytes]);
        var packets = new Queue<(TimeSpan Due, byte[] Bytes, int Length)>();
        while (true)
        {
            var wait = packets.TryPeek(out var first) ? first.Due - clock.Elapsed : TimeSpan.FromSeconds(0.5);
            if (wait <= TimeSpan.Zero)
            {
                // TCP sends a packet again if it is lost here, or at the limit below.
                _ = Write(file, first.Bytes, first.Length);
                ArrayPool<byte>.Shared.Return(packets.Dequeue().Bytes);
                continue;
            }

            var polled = new PolledFile(file, Readable, 0);
            if (Poll(ref polled, 1, new Time(0, (nint)wait.TotalNanoseconds), 0) <= 0) continue;
            var length = (int)Read(file, buffer, buffer.Length);
            if (length <= 0 || packets.Count == MaxPackets) continue;
            var bytes = ArrayPool<byte>.Shared.Rent(length);
            Array.Copy(buffer, bytes, length);
            packets.Enqueue((clock.Elapsed + delay, bytes, length));
        }
    }

    [DllImport("libc", EntryPoint = "open", SetLastError = true)]
    private static extern int Open(byte[] path, int flags);

    [DllImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    private static extern int Control(int file, nuint request, byte[] argument);

    [DllImport("libc", EntryPoint = "nice")]
    private static extern int Nice(int increment);

    [DllImport("libc", EntryPoint = "ppoll")]
    private static extern int Poll(ref PolledFile files, nuint count, in Time timeout, nint signals);

    [DllImport("libc", EntryPoint = "read")]
    private static extern nint Read(int file, [Out] byte[] buffer, nint count);

    [DllImport("libc", EntryPoint = "write")]
    private static extern nint Write(int file, byte[] buffer, nint count);

    private readonly record struct PolledFile(int File, short Wanted, short Happened);

    private readonly record struct Time(nint Seconds, nint Nanoseconds);
}
