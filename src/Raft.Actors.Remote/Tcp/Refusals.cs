using System.Diagnostics;
using Akka.Actor;
using Akka.Event;
using Raft.Actors.Configuration;

namespace Raft.Actors.Remote.Tcp;

/// <summary>Counts and logs what the transport of an ActorSystem refuses. Thread-safe.</summary>
internal sealed class Refusals(ILoggingAdapter log) : IExtension
{
    private const int MaxRemembered = 100;
    private static readonly TimeSpan Silence = TimeSpan.FromMinutes(10);

    private readonly Dictionary<string, long> _warnedAt = [];
    private long _connections;
    private long _messages;

    /// <summary>How many connections the transport has refused or closed because of their peers.</summary>
    public long Connections => Interlocked.Read(ref _connections);

    /// <summary>How many messages it has dropped.</summary>
    public long Messages => Interlocked.Read(ref _messages);

    /// <summary>The refusals of an ActorSystem.</summary>
    public static Refusals Of(ActorSystem system) =>
        system.GetOrAdd(own => new Refusals(Akka.Event.Logging.GetLogger(own, typeof(TcpTransport))));

    /// <summary>The transport refuses a connection.</summary>
    public void OnConnection(string warning)
    {
        Interlocked.Increment(ref _connections);
        Warn(warning);
    }

    /// <summary>The transport drops a message.</summary>
    /// <param name="warning">What to log; null for nothing.</param>
    public void OnMessage(string? warning)
    {
        Interlocked.Increment(ref _messages);
        if (warning is not null) Warn(warning);
    }

    /// <summary>A peer that is refused tries again several times a second.</summary>
    private void Warn(string warning)
    {
        lock (_warnedAt)
        {
            if (_warnedAt.TryGetValue(warning, out var at) && Stopwatch.GetElapsedTime(at) < Silence) return;
            if (_warnedAt.Count >= MaxRemembered) _warnedAt.Clear();
            _warnedAt[warning] = Stopwatch.GetTimestamp();
        }

        log.Warning("{Warning}", warning);
    }
}
