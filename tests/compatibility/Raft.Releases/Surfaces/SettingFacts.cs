using Akka.Configuration;
using Akka.Configuration.Hocon;
using Raft.Actors.Configuration;
using Raft.Host.Hosting;
using Raft.Host.Telemetry;
using Raft.Lighthouse;

namespace Raft.Releases.Surfaces;

/// <summary>What operators configure: variables and HOCON.</summary>
internal static class SettingFacts
{
    /// <summary>The variables that the programs know, and those that each of them really asks for.</summary>
    public static IEnumerable<string> Variables =>
    [
        .. KnownVariables.All.Select(name => $"raft knows {name}"),
        .. AskedBy("raft", OtlpOptions.Read),
        .. AskedBy("raft node", NodeEnvironment.Read),
        .. AskedBy("raft gateway", GatewayOptions.Read),
        .. AskedBy("raft-lighthouse", SeedNodeOptions.Read),
    ];

    public static IEnumerable<string> Keys(string root) =>
        from file in Files(root).Append((Name: "reference.conf", Config: RaftConfig.Reference))
        from leaf in Leaves(file.Config.Root, "")
        select $"{file.Name}: {leaf.Key}";

    /// <summary>The classes that the files in hocon/ name, and so the operators' copies of them.</summary>
    public static IEnumerable<string> Classes(string root) =>
        from file in Files(root)
        from leaf in Leaves(file.Config.Root, "")
        from text in leaf.Value.IsArray() ? leaf.Value.GetStringList() : [leaf.Value.GetString()]
        where text?.Split(", ") is [var type, _] && type.Contains('.', StringComparison.Ordinal)
        select text;

    private static IEnumerable<(string Name, Config Config)> Files(string root) =>
        Directory.GetFiles(Path.Combine(root, "hocon"), "*.conf")
            .Select(file => ($"hocon/{Path.GetFileName(file)}", ConfigurationFactory.ParseString(File.ReadAllText(file))));

    private static IEnumerable<(string Key, HoconValue Value)> Leaves(HoconValue value, string path) => value.IsObject()
        ? value.GetObject().Items.SelectMany(item => Leaves(item.Value, $"{path}.{item.Key}"))
        : [(path[1..], value)];

    private static List<string> AskedBy(string program, Func<Func<string, string?>, object> read)
    {
        var facts = new List<string>();
        read(name =>
        {
            facts.Add($"{program} reads {name}");
            return name switch
            {
                "RAFT_MEMBERS" => "n1=127.0.0.1:4053",
                "RAFT_REMOTE" or "RAFT_SEED_NODES" => "127.0.0.1:4053",
                _ => null,
            };
        });
        return facts;
    }
}
