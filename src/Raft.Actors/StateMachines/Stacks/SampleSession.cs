using System.Diagnostics;
using System.Globalization;
using System.IO.Pipes;
using System.Text;

namespace Raft.Actors.Stacks;

/// <summary>
/// An EventPipe session of the sample profiler, over the diagnostic port of this very process (the IPC protocol of
/// dotnet/diagnostics). Microsoft's client does the same, but the reader that goes with it is larger than this library.
/// </summary>
internal static class SampleSession
{
    private const int HeaderBytes = 20;
    private const int MaxTraceBytes = 256 << 20;
    private const int NetTraceFormat = 1;
    private const byte EventPipeCommands = 2;
    private const byte StopTracing = 1;
    private const byte CollectTracing4 = 5;

    /// <summary>
    /// The runtime keeps the whole list of methods here before it sends any, and drops what does not fit; their frames have no
    /// names then. It allocates only what it needs. A method takes some 500 bytes.
    /// </summary>
    private const int BufferMegabytes = 256;

    /// <summary>At its end the session lists the methods that have code, compiled at run time or ahead of it.</summary>
    private const long MethodsAtEnd = 0x10 | 0x20 | 0x100;

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Records until the first samples have arrived, which takes about 100 ms.</summary>
    /// <returns>The trace, at its start.</returns>
    /// <exception cref="IOException">The runtime has no port, or refuses.</exception>
    public static async Task<MemoryStream> RecordAsync(CancellationToken cancellationToken)
    {
        // If this fails, the runtime ends the session with its connection.
        using var events = await SendAsync(CollectTracing4, StartRequest(), cancellationToken).ConfigureAwait(false);
        var session = await ReadAnswerAsync(events, cancellationToken).ConfigureAwait(false);
        var trace = new MemoryStream();
        var buffer = new byte[1 << 16];
        while (trace.GetBuffer().AsSpan().IndexOf("EventBlock"u8) < 0)
        {
            if (!await CopyAsync(events, buffer, trace, cancellationToken).ConfigureAwait(false))
                throw new IOException("The runtime has ended the session.");
        }

        // The runtime answers this only after it has written the rest of the trace.
        using var stop = await SendAsync(StopTracing, session, cancellationToken).ConfigureAwait(false);
        for (var isOpen = true; isOpen;) isOpen = await CopyAsync(events, buffer, trace, cancellationToken).ConfigureAwait(false);
        await ReadAnswerAsync(stop, cancellationToken).ConfigureAwait(false);
        trace.Position = 0;
        return trace;
    }

    private static async Task<bool> CopyAsync(Stream from, byte[] buffer, MemoryStream to, CancellationToken cancellationToken)
    {
        var count = await from.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
        if (to.Length + count > MaxTraceBytes) throw new IOException($"The trace has more than {MaxTraceBytes} bytes.");
        to.Write(buffer, 0, count);
        return count > 0;
    }

    private static byte[] StartRequest()
    {
        const string Provider = $"{SampleTrace.Profiler}\0";
        const int Providers = 1, Informational = 4, ArgumentsLength = 0;
        const long Keywords = 0;
        const bool WithStacks = true;
        using var request = new MemoryStream();
        using var writer = new BinaryWriter(request);
        writer.Write(BufferMegabytes);
        writer.Write(NetTraceFormat);
        writer.Write(MethodsAtEnd);
        writer.Write(WithStacks);
        writer.Write(Providers);
        writer.Write(Keywords);
        writer.Write(Informational);
        writer.Write(Provider.Length);
        writer.Write(Encoding.Unicode.GetBytes(Provider));
        writer.Write(ArgumentsLength);
        return request.ToArray();
    }

    /// <summary>Each command has a connection of its own.</summary>
    private static async Task<Stream> SendAsync(byte command, byte[] payload, CancellationToken cancellationToken)
    {
        byte[] message =
            [.. "DOTNET_IPC_V1\0"u8, (byte)(HeaderBytes + payload.Length), 0, EventPipeCommands, command, 0, 0, .. payload];
        var port = new NamedPipeClientStream(".", PortName(), PipeDirection.InOut, PipeOptions.Asynchronous);
        try
        {
            await port.ConnectAsync(ConnectTimeout, cancellationToken).ConfigureAwait(false);
            await port.WriteAsync(message, cancellationToken).ConfigureAwait(false);
            return port;
        }
        catch
        {
            await port.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <returns>The id of the session.</returns>
    private static async Task<byte[]> ReadAnswerAsync(Stream port, CancellationToken cancellationToken)
    {
        const int Outcome = 17;
        var (header, session) = (new byte[HeaderBytes], new byte[sizeof(long)]);
        await port.ReadExactlyAsync(header, cancellationToken).ConfigureAwait(false);
        if (header[Outcome] != 0) throw new IOException("The runtime refuses the session.");
        await port.ReadExactlyAsync(session, cancellationToken).ConfigureAwait(false);
        return session;
    }

    /// <summary>Containers that share a temporary folder have equal process ids, so the name includes the start time.</summary>
    private static string PortName()
    {
        var name = string.Create(CultureInfo.InvariantCulture, $"dotnet-diagnostic-{Environment.ProcessId}");
        if (OperatingSystem.IsWindows()) return name;
        var path = Path.Combine(Path.GetTempPath(), $"{name}-{StartTime()}-socket");
        return File.Exists(path)
            ? path
            : throw new IOException("The process has no diagnostic port, which needs a temporary folder that it may write.");
    }

    private static string StartTime()
    {
        if (OperatingSystem.IsLinux())
        {
            // The 22nd field of proc_pid_stat(5). The second one is a name in parentheses, which may have spaces.
            var status = File.ReadAllText("/proc/self/stat");
            return status[(status.LastIndexOf(')') + 2)..].Split(' ')[22 - 3];
        }

        using var self = Process.GetCurrentProcess();
        return new DateTimeOffset(self.StartTime).ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture);
    }
}
