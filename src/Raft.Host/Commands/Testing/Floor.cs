using System.ComponentModel;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Raft.Host.Commands.Testing;

/// <summary>The least that a replicated write can take on this machine: one sync and one round trip over loopback.</summary>
internal static class Floor
{
    private const int Samples = 31;
    private const int PageBytes = 4096;

    /// <summary>Measures the medians of both, and returns their sum.</summary>
    /// <param name="folder">A folder on the disk of the journals. It gets a file for a moment.</param>
    /// <exception cref="IOException">The file can't be written.</exception>
    public static TimeSpan Measure(string folder) => Sync(Path.Combine(folder, "floor")) + RoundTrip();

    /// <summary>The page exists already, as those of a write-ahead log do, so the file system has nothing to record.</summary>
    private static TimeSpan Sync(string path)
    {
        using var file = File.OpenHandle(path, FileMode.CreateNew, FileAccess.Write, options: FileOptions.DeleteOnClose);
        var page = new byte[PageBytes];
        return Median(() =>
        {
            RandomAccess.Write(file, page, fileOffset: 0);
            if (!OperatingSystem.IsLinux()) RandomAccess.FlushToDisk(file);
            else if (SyncData(file) != 0) throw new IOException($"Can't sync {path}: {new Win32Exception().Message}");
        });
    }

    private static TimeSpan RoundTrip()
    {
        using var listener = new TcpListener(IPAddress.Loopback, port: 0);
        listener.Start();
        using var near = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        near.Connect(listener.LocalEndpoint);
        using var far = listener.AcceptSocket();
        far.NoDelay = true;
        var echo = new Thread(() =>
        {
            for (var received = new byte[1]; far.Receive(received) > 0;) far.Send(received);
        });
        echo.Start();
        var message = new byte[1];
        var time = Median(() =>
        {
            near.Send(message);
            near.Receive(message);
        });
        near.Shutdown(SocketShutdown.Send);
        echo.Join();
        return time;
    }

    private static TimeSpan Median(Action action)
    {
        var times = new TimeSpan[Samples];
        for (var i = 0; i < Samples; i++)
        {
            var begun = Stopwatch.GetTimestamp();
            action();
            times[i] = Stopwatch.GetElapsedTime(begun);
        }

        Array.Sort(times);
        return times[Samples / 2];
    }

    [DllImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int SyncData(SafeFileHandle file);
}
