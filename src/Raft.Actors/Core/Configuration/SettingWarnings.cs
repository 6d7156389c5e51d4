using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Event;
using Raft.Actors.Compatibility;

namespace Raft.Actors.Configuration;

/// <summary>
/// Logs what is doubtful in a configuration that works: each sentence once in an ActorSystem, whose groups share their keys.
/// Thread-safe.
/// </summary>
internal sealed class SettingWarnings : IExtension
{
    private const string Groups = "groups";

    private static readonly HashSet<string> Known = [.. Setting.All.Select(setting => setting.Key), Former.VolatileKey];

    private readonly ConcurrentDictionary<string, bool> _logged = new();
    private readonly ILoggingAdapter _log;

    private SettingWarnings(ActorSystem system)
    {
        _log = Logging.GetLogger(system, typeof(SettingWarnings));
        LogNew(OfUnknownKeys(system.Settings.Config));
    }

    /// <summary>Logs warnings about values. The first call also logs the unknown keys of the ActorSystem.</summary>
    public static void Log(ActorSystem system, IEnumerable<string> warnings) =>
        system.GetOrAdd(own => new SettingWarnings(own)).LogNew(warnings);

    /// <summary>Returns a warning for each key of Raft that nothing reads.</summary>
    public static IEnumerable<string> OfUnknownKeys(Config config)
    {
        var raft = Items(config.GetValue("raft"));
        return Unknown("raft", raft.Where(item => item.Key != Groups))
            .Concat(Items(config.GetValue($"raft.{Groups}")).SelectMany(g => Unknown($"raft.{Groups}.{g.Key}", Items(g.Value))))
            .Concat(config.HasPath("akka.raft") ? ["Ignoring akka.raft. The section raft belongs beside akka, not in it."] : []);
    }

    private static IEnumerable<string> Unknown(string section, IEnumerable<KeyValuePair<string, HoconValue>> items) =>
        from key in items.SelectMany(item => Leaves(item.Key, item.Value))
        where !Known.Contains($"raft.{key}")
        let nearest = Known.MinBy(known => Spelling.Distance($"raft.{key.ToLowerInvariant()}", known))!
        select $"Ignoring the unknown key {section}.{key}. Did you mean {section}{nearest["raft".Length..]}?";

    private static IEnumerable<string> Leaves(string path, HoconValue value) =>
        value.IsObject() ? Items(value).SelectMany(item => Leaves($"{path}.{item.Key}", item.Value)) : [path];

    private static Dictionary<string, HoconValue> Items(HoconValue? section) => section?.GetObject()?.Items ?? [];

    private void LogNew(IEnumerable<string> warnings)
    {
        foreach (var warning in warnings.Where(warning => _logged.TryAdd(warning, true))) _log.Warning("{Warning}", warning);
    }
}
