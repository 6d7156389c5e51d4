using Akka.Actor;
using Akka.DependencyInjection;

namespace Raft.Actors.Configuration;

/// <summary>
/// The <see cref="TimeProvider"/> of the application's services, which a test may advance. Replicated actors take the date from
/// it, and count their delays in log time plus its <see cref="Lead"/>. Log time itself must not jump, because that would end the
/// sessions of calls that are under way. Thread-safe.
/// </summary>
internal sealed class ServiceClock
{
    /// <summary>A clock that overrides only its date tells no timer of a change.</summary>
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Two clocks that run alike can differ by this much, because they round.</summary>
    private static readonly TimeSpan Rounding = TimeSpan.FromMilliseconds(1);

    private readonly Lock _lock = new();
    private readonly TimeProvider _time;
    private readonly ITimeProvider _real;
    private (long Stamp, TimeSpan Before) _reading;
    private TimeSpan _lead;
    private (TimeSpan Lead, TimeSpan Offset) _seen;

    /// <param name="time">The application's clock.</param>
    /// <param name="real">The clock of the ActorSystem.</param>
    public ServiceClock(TimeProvider time, ITimeProvider real)
    {
        (_time, _real) = (time, real);
        (_reading.Before, _reading.Stamp) = (real.HighResMonotonicClock, time.GetTimestamp());
        _seen.Offset = UtcNow - real.Now;
    }

    private event Action? Advanced;

    public DateTimeOffset UtcNow => _time.GetUtcNow();

    /// <summary>Returns null if the application registers no clock, or that of the system.</summary>
    public static ServiceClock? Of(ActorSystem system) => system.GetOrAdd(_ => new Found(Find(system))).Clock;

    /// <summary>Returns by how much it has outrun real time so far. That never decreases.</summary>
    public TimeSpan Lead()
    {
        lock (_lock)
        {
            // The real readings enclose the others, so a thread that is interrupted between them gains nothing.
            var (before, stamp, after) = (_real.HighResMonotonicClock, _time.GetTimestamp(), _real.HighResMonotonicClock);
            var gain = _time.GetElapsedTime(_reading.Stamp, stamp) - (after - _reading.Before);
            _reading = (stamp, before);
            return gain > Rounding ? _lead += gain : _lead;
        }
    }

    /// <summary>Calls an action, which must not block, soon after each advance.</summary>
    /// <returns>Ends that.</returns>
    public IDisposable WhenAdvanced(Action action)
    {
        Advanced += action;
        return new Subscription(this, action);
    }

    private static ServiceClock? Find(ActorSystem system)
    {
        if (!system.Settings.Setup.Get<DependencyResolverSetup>().HasValue) return null;

        // A clock with the time zone of a user is registered for each scope.
        var scope = DependencyResolver.For(system).Resolver.CreateScope();
        system.RegisterOnTermination(scope.Dispose);
#pragma warning disable RS0030 // It is only compared.
        if (scope.Resolver.GetService<TimeProvider>() is not { } time || time == TimeProvider.System) return null;
#pragma warning restore RS0030
        var clock = new ServiceClock(time, system.Scheduler);
        system.Scheduler.Advanced.ScheduleRepeatedly(LookInterval, LookInterval, clock.Look);
        return clock;
    }

    private void Look()
    {
        var (before, now) = (_seen, (Lead: Lead(), Offset: UtcNow - _real.Now));
        _seen = now;
        if (now.Lead > before.Lead || now.Offset - before.Offset > LookInterval) Advanced?.Invoke();
    }

    private sealed record Found(ServiceClock? Clock) : IExtension;

    private sealed class Subscription(ServiceClock clock, Action action) : IDisposable
    {
        public void Dispose() => clock.Advanced -= action;
    }
}
