using System.Runtime.InteropServices;

namespace Raft.Host.Locking;

/// <summary>
/// The signals of a process that contends for a lock. While a command runs they go to it, and otherwise the first one ends the
/// waiting or holding, so that the lock is released. Thread-safe.
/// </summary>
internal sealed class Signals : IDisposable
{
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly List<IDisposable> _registrations = [];
    private Action<int>? _forward;
    private int? _received;

    /// <param name="cancellationToken">Counts as SIGTERM.</param>
    public Signals(CancellationToken cancellationToken)
    {
        (PosixSignal Signal, int Number)[] stopping =
            [(PosixSignal.SIGHUP, 1), (PosixSignal.SIGINT, 2), (PosixSignal.SIGQUIT, 3), (PosixSignal.SIGTERM, Posix.Terminate)];
        foreach (var (signal, number) in stopping)
            _registrations.Add(PosixSignalRegistration.Create(signal, context => context.Cancel = OnStop(number)));
        _registrations.Add(cancellationToken.Register(() => OnStop(Posix.Terminate)));
        if (!OperatingSystem.IsLinux()) return;

        foreach (var number in (int[])[Posix.User1, Posix.User2, Posix.WindowChange])
            _registrations.Add(PosixSignalRegistration.Create((PosixSignal)number, context => context.Cancel = Forward(number)));

        // Ctrl-Z would stop the renewals, but not a command in its own session.
        if (TerminalJob.IsPossible) return;
        _registrations.Add(PosixSignalRegistration.Create(PosixSignal.SIGTSTP, context => context.Cancel = _forward is not null));
    }

    /// <summary>Cancelled by a signal while no command runs.</summary>
    public CancellationToken Stop => _stop.Token;

    /// <summary>Whether a signal has told the command to stop.</summary>
    public bool HasForwardedStop { get; private set; }

    /// <summary>Forwards signals until the result is disposed, also one that came while the command was starting.</summary>
    public IDisposable ForwardTo(Action<int> forward)
    {
        lock (_lock)
        {
            _forward = forward;
            if (_received is { } signal) forward(signal);
        }

        return new Forwarding(this);
    }

    public void Dispose()
    {
        foreach (var registration in _registrations) registration.Dispose();
        lock (_lock) _received ??= Posix.Terminate;
        _stop.Dispose();
    }

    private bool Forward(int signal)
    {
        lock (_lock)
        {
            _forward?.Invoke(signal);
            return _forward is not null;
        }
    }

    /// <returns>False for a second signal, which ends the process without waiting for the release.</returns>
    private bool OnStop(int signal)
    {
        lock (_lock)
        {
            // Many servers take SIGHUP as the order to read their configuration again.
            HasForwardedStop |= signal != Posix.HangUp;
            if (Forward(signal)) return true;
            if (_received is not null) return false;
            _received = signal;
            _ = _stop.CancelAsync();
            return true;
        }
    }

    private sealed class Forwarding(Signals signals) : IDisposable
    {
        public void Dispose()
        {
            lock (signals._lock) signals._forward = null;
        }
    }
}
