using System.Runtime.InteropServices;

namespace Raft.Programs.Hosting;

/// <summary>Turns each signal that asks a server to end into a cancellation, so that it stops in order.</summary>
internal sealed class StopSignals : IDisposable
{
#pragma warning disable CA2213 // A handler can run after its registration was disposed of.
    private readonly CancellationTokenSource _stop = new();
#pragma warning restore CA2213
    private readonly CancellationTokenRegistration _other;
    private readonly PosixSignalRegistration[] _registrations;

    /// <param name="other">Stops the server, too.</param>
    public StopSignals(CancellationToken other = default)
    {
        _other = other.Register(_stop.Cancel);

        // .NET leaves a signal alone that the process was started to ignore, as by nohup.
        PosixSignal[] signals = [PosixSignal.SIGHUP, PosixSignal.SIGINT, PosixSignal.SIGQUIT, PosixSignal.SIGTERM];
        _registrations = Array.ConvertAll(signals, signal => PosixSignalRegistration.Create(signal, Stop));
    }

    public CancellationToken Token => _stop.Token;

    public void Dispose()
    {
        foreach (var registration in _registrations) registration.Dispose();
        _other.Dispose();
    }

    private void Stop(PosixSignalContext signal)
    {
        signal.Cancel = true;
        _stop.Cancel();
    }
}
