using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Configuration;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;

namespace Raft.Actors.Configuration;

/// <summary>The library's default configuration, a fallback of the application's.</summary>
public static class RaftConfig
{
    /// <summary>
    /// <c>reference.conf</c>: every key with its default, and the binding of Raft's messages to their serializer. Akka's settings
    /// for DistributedPubSub are included, because an ActorSystem ignores serializers that are configured after its start.
    /// </summary>
    /// <example>
    /// <code>var system = ActorSystem.Create("raft", application.WithFallback(RaftConfig.Reference));</code>
    /// </example>
    public static Config Reference { get; } =
        ConfigurationFactory.FromResource("Raft.Actors.reference.conf", typeof(RaftConfig).Assembly)
            .WithFallback(DistributedPubSub.DefaultConfig());

    /// <summary>The part of <see cref="Reference"/> that an ActorSystem must have when it starts.</summary>
    internal static Config Serialization { get; } = Reference.GetValue("akka").AtKey("akka");

    /// <summary><c>hosting.conf</c>: settings of Akka.NET that Raft needs, unless the application overrides them.</summary>
    internal static Config Hosting { get; } =
        ConfigurationFactory.FromResource("Raft.Actors.hosting.conf", typeof(RaftConfig).Assembly);

    /// <summary>
    /// The configuration of one of several groups: <c>raft.groups.NAME</c> overrides <c>raft</c>, and <c>raft.group</c> is the
    /// group's name.
    /// </summary>
    /// <param name="config">The configuration of the ActorSystem.</param>
    /// <param name="group">The group.</param>
    /// <returns>A configuration for <see cref="RaftSettings(Config)"/>.</returns>
    public static Config ForGroup(Config config, GroupId group)
    {
        var named = ConfigurationFactory.ParseString($"raft.group = {HoconText.Quoted(group.Value)}").WithFallback(config);
        return config.GetConfig(PathOf(group)) is { } section
            ? section.Root.AtKey("raft").WithFallback(named)
            : named;
    }

    /// <summary>Returns the <c>raft.node-id</c> of each group's section, and then the common one.</summary>
    internal static IEnumerable<string> NodeIdsIn(Config config) => GroupsIn(config)
        .Select(group => ForGroup(config, new GroupId(group))).Append(config).Select(own => own.GetString("raft.node-id"));

    /// <summary>Returns whether a group has <c>raft.placement</c> on.</summary>
    /// <exception cref="RaftConfigurationException">The value is wrong.</exception>
    internal static bool IsPlaced(Config config, GroupId group)
    {
        var own = $"{PathOf(group)}.placement";
        return new SettingsReader(config).Flag(config.HasPath(own) ? own : "raft.placement");
    }

    /// <summary>The configuration of the system group with placement. Processes join it, and the planner does the rest.</summary>
    /// <param name="config">The configuration of the ActorSystem.</param>
    /// <param name="system">The system group.</param>
    /// <param name="like">The group whose section it has below its own.</param>
    internal static Config ForPlanning(Config config, GroupId system, GroupId like) => Above(
        $"raft {{ group = {HoconText.Quoted(system.Value)}, placement = on, join = on, dead-node-timeout = 0s }}",
        config.GetConfig(PathOf(system)),
        Above("raft { max-state-bytes = 0, skip-commands = \"\" }", section: null, ForGroup(config, like)));

    /// <summary>The configuration of a replica of a group in the catalogue.</summary>
    /// <param name="config">The configuration of the ActorSystem.</param>
    /// <param name="ofKind">The configuration below the group's own section.</param>
    /// <param name="name">The group's name.</param>
    /// <param name="id">The group's id.</param>
    /// <param name="first">The members that bootstrap the group; empty for a node that only joins it.</param>
    /// <param name="kind">The settings that follow from <paramref name="ofKind"/>.</param>
    internal static Config ForCataloged(
        Config config, Config ofKind, string name, GroupId id, IReadOnlyList<RaftMember> first, RaftSettings kind) => Above(
        $$"""
        raft.group = {{HoconText.Quoted(id.Value)}}
        raft.members = [{{string.Join(", ", first.Select(member => HoconText.Quoted(member.ToString())))}}]
        {{(first.Count > 0 ? "raft.bootstrap-expect = 0" : "raft { bootstrap-expect = 9, cluster-id = \"\" }")}}
        {{(kind.IsPlacementOn
            ? "raft { placement = on, join = off, dead-node-timeout = 0s }"
            : $"raft.journal-cluster = {HoconText.Quoted(kind.JournalCluster?.Value ?? "")}")}}
        """,
        config.GetConfig(PathOf(new GroupId(name))),
        ofKind);

    /// <summary>The names in <c>raft.groups</c>.</summary>
    internal static IEnumerable<string> GroupsIn(Config config) =>
        config.GetConfig("raft.groups")?.Root.GetObject()?.Items.Keys ?? Enumerable.Empty<string>();

    internal static Config SectionOf(GroupId group, string keys) => ConfigurationFactory.ParseString($"{PathOf(group)} {keys}");

    private static Config Above(string own, Config? section, Config below) =>
        ConfigurationFactory.ParseString(own)
            .WithFallback(section is null ? below : section.Root.AtKey("raft").WithFallback(below));

    private static string PathOf(GroupId group) => $"raft.groups.{HoconText.Quoted(group.Value)}";
}
