using System.Runtime.InteropServices;

namespace Raft.Programs.Hosting;

/// <summary>Turns each signal that asks a server to end into a cancellation, so that it stops in order.</summary>
internal sealed class StopSignals : IDisposable
{
    private readonly CancellationTokenSource _stop;
    private readonly PosixSignalRegistration[] _registrations;

    /// <param name="other">Stops the server, too.</param>
    public StopSignals(CancellationToken other = default)
    {
        _stop = CancellationTokenSource.CreateLinkedTokenSource(other);

        // .NET leaves a signal alone that the process was started to ignore, as by nohup.
        PosixSignal[] signals = [PosixSignal.SIGHUP, PosixSignal.SIGINT, PosixSignal.SIGQUIT, PosixSignal.SIGTERM];
        _registrations = Array.ConvertAll(signals, signal => PosixSignalRegistration.Create(signal, Stop));
    }

    public CancellationToken Token => _stop.Token;

    public void Dispose()
    {
        foreach (var registration in _registrations) registration.Dispose();
        _stop.Dispose();
    }

    private void Stop(PosixSignalContext signal)
    {
        signal.Cancel = true;
        _stop.Cancel();
    }
}
