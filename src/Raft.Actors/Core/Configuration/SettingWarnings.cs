using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;

namespace Raft.Actors.Configuration;

/// <summary>
/// Logs what is doubtful in a configuration that works: each sentence once in an ActorSystem, whose groups share their keys.
/// Thread-safe.
/// </summary>
internal sealed class SettingWarnings(ILoggingAdapter log) : IExtension
{
    private readonly ConcurrentDictionary<string, bool> _logged = new();

    public static void Log(ActorSystem system, IEnumerable<string> warnings) =>
        system.GetOrAdd(own => new SettingWarnings(Logging.GetLogger(own, typeof(SettingWarnings)))).LogNew(warnings);

    private void LogNew(IEnumerable<string> warnings)
    {
        foreach (var warning in warnings.Where(warning => _logged.TryAdd(warning, true))) log.Warning("{Warning}", warning);
    }
}
