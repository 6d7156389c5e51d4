using System.Diagnostics.Tracing;
using Microsoft.Diagnostics.NETCore.Client;

namespace Raft.Actors.Stacks;

/// <summary>An EventPipe session of the sample profiler, over the diagnostic port of this very process.</summary>
internal static class SampleSession
{
    private const int MaxTraceBytes = 256 << 20;

    /// <summary>
    /// The runtime keeps the whole list of methods here before it sends any, and drops what does not fit; their frames have no
    /// names then. It allocates only what it needs. A method takes some 500 bytes.
    /// </summary>
    private const int BufferMegabytes = 256;

    /// <summary>At its end the session lists the methods that have code, compiled at run time or ahead of it.</summary>
    private const long MethodsAtEnd = 0x10 | 0x20 | 0x100;

    /// <summary>Records until the first samples have arrived, which takes about 100 ms.</summary>
    /// <returns>The trace, at its start.</returns>
    /// <exception cref="IOException">The runtime has no port.</exception>
    /// <exception cref="DiagnosticsClientException">It refuses.</exception>
    public static async Task<MemoryStream> RecordAsync(CancellationToken cancellationToken)
    {
        var profiler = new EventPipeProvider(SampleTrace.Profiler, EventLevel.Informational, keywords: 0);
        var wanted = new EventPipeSessionConfiguration([profiler], BufferMegabytes, MethodsAtEnd, requestStackwalk: true);
        var client = await ClientAsync(cancellationToken).ConfigureAwait(false);

        // If this fails, the runtime ends the session with its connection.
        using var session = await client.StartEventPipeSessionAsync(wanted, cancellationToken).ConfigureAwait(false);
        var events = session.EventStream;
        var trace = new MemoryStream();
        var buffer = new byte[1 << 16];
        while (trace.GetBuffer().AsSpan().IndexOf("EventBlock"u8) < 0)
        {
            if (!await CopyAsync(events, buffer, trace, cancellationToken).ConfigureAwait(false))
                throw new IOException("The runtime has ended the session.");
        }

        // The runtime answers this only after it has written the rest of the trace.
        var stop = session.StopAsync(cancellationToken);
        for (var isOpen = true; isOpen;) isOpen = await CopyAsync(events, buffer, trace, cancellationToken).ConfigureAwait(false);
        await stop.ConfigureAwait(false);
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

    /// <summary>
    /// Given a process id, the client takes the newest port with that id. Containers that share a temporary folder have equal
    /// ids, so there the port is named with the start time: the 22nd field of proc_pid_stat(5), whose second may have spaces.
    /// </summary>
    private static async Task<DiagnosticsClient> ClientAsync(CancellationToken cancellationToken)
    {
        if (!OperatingSystem.IsLinux()) return new DiagnosticsClient(Environment.ProcessId);
        var status = await File.ReadAllTextAsync("/proc/self/stat", cancellationToken).ConfigureAwait(false);
        var started = status[(status.LastIndexOf(')') + 2)..].Split(' ')[22 - 3];
        var port = Path.Combine(Path.GetTempPath(), $"dotnet-diagnostic-{Environment.ProcessId}-{started}-socket");
        if (!File.Exists(port))
            throw new IOException("The process has no diagnostic port, which needs a temporary folder that it may write.");
        var connector = DiagnosticsClientConnector.FromDiagnosticPort($"{port},connect", cancellationToken);
        return (await connector.ConfigureAwait(false)).Instance;
    }
}
