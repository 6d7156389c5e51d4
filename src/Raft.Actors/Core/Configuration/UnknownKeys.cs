using Akka.Actor;
using Akka.Configuration;
using Akka.Configuration.Hocon;

namespace Raft.Actors.Configuration;

/// <summary>Refuses a key below <c>raft</c> that nothing reads: the setting that was meant would keep its default.</summary>
internal sealed class UnknownKeys(string? first) : IExtension
{
    private const string Groups = "groups";

    private static readonly HashSet<string> Known = [.. Setting.All.Select(setting => setting.Key)];

    private string? First => first;

    /// <summary>Looks only once in an ActorSystem, which may start thousands of groups.</summary>
    /// <exception cref="RaftConfigurationException">There is such a key.</exception>
    public static void Refuse(ActorSystem system)
    {
        if (system.GetOrAdd(own => new UnknownKeys(In(own.Settings.Config).FirstOrDefault())).First is { } why)
            throw new RaftConfigurationException(why);
    }

    /// <summary>Returns a sentence for each key of Raft that nothing reads.</summary>
    public static IEnumerable<string> In(Config config)
    {
        var raft = Items(config.GetValue("raft"));
        return Unknown("raft", raft.Where(item => item.Key != Groups))
            .Concat(Items(config.GetValue($"raft.{Groups}")).SelectMany(g => Unknown($"raft.{Groups}.{g.Key}", Items(g.Value))))
            .Concat(config.HasPath("akka.raft") ? ["Nothing reads akka.raft. Move the section raft out of akka."] : []);
    }

    private static IEnumerable<string> Unknown(string section, IEnumerable<KeyValuePair<string, HoconValue>> items) =>
        from key in items.SelectMany(item => Leaves(item.Key, item.Value))
        where !Known.Contains($"raft.{key}")
        let nearest = Known.MinBy(known => Spelling.Distance($"raft.{key.ToLowerInvariant()}", known))!
        let guess = $"Did you mean {section}{nearest["raft".Length..]}? Otherwise remove it."
        select $"{section}.{key} {Spelling.NoSetting(key, guess)}";

    private static IEnumerable<string> Leaves(string path, HoconValue value) =>
        value.IsObject() ? Items(value).SelectMany(item => Leaves($"{path}.{item.Key}", item.Value)) : [path];

    private static Dictionary<string, HoconValue> Items(HoconValue? section) => section?.GetObject()?.Items ?? [];
}
