using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Persistence;

namespace Raft.Actors.Configuration;

/// <summary>
/// A default journal that the nodes can't use, such as one that runs on their groups. Its key <c>node-journal</c> names the
/// journal that would be the default without it.
/// </summary>
/// <param name="plugin">The id of its plugin.</param>
internal sealed class DefaultJournal(string plugin) : Setup
{
    public const string Key = "akka.persistence.journal.plugin";

    private string Plugin => plugin;

    /// <summary>Returns the plugin of the nodes; null if it is the default one.</summary>
    public static string? OfNodes(Config config) =>
        config.GetString(Key) is { Length: > 0 } standard ? config.GetString($"{standard}.node-journal") : null;

    /// <summary>Returns whether the replay filter of the nodes' plugin drops events instead of failing or passing them.</summary>
    public static bool DiscardsEvents(Config config) => "repair-by-discard-old".Equals(
        config.GetString($"{OfNodes(config) ?? config.GetString(Key)}.replay-filter.mode")
            ?? config.GetString("akka.persistence.journal-plugin-fallback.replay-filter.mode"),
        StringComparison.OrdinalIgnoreCase);

    /// <summary>If the builder has such a journal, makes it the default, and gives the nodes the present default.</summary>
    public static void Keep(AkkaConfigurationBuilder builder)
    {
        if (builder.Setups.OfType<DefaultJournal>().FirstOrDefault()?.Plugin is not { } own) return;
        var present = builder.Configuration.GetOrElse(Config.Empty).GetString(Key);
        if (present == own) return;
        var nodes = present is { Length: > 0 } ? $"{own}.node-journal = {HoconText.Quoted(present)}" : "";
        builder.AddHocon($"{Key} = {HoconText.Quoted(own)}\n{nodes}", HoconAddMode.Prepend);
    }

    /// <exception cref="RaftConfigurationException">The journal of the nodes is missing, or is in memory.</exception>
    public static void RequireDurable(ActorSystem system, RaftSettings settings)
    {
        const string InMemory = "akka.persistence.journal.inmem";
        const string InMemoryClass = "Akka.Persistence.Journal.MemoryJournal";
        Persistence.Instance.Apply(system);
        var config = system.Settings.Config;
        var named = OfNodes(config) ?? config.GetString(Key);
        var plugin = named is { Length: > 0 } ? named : InMemory;
        if (!config.HasPath($"{plugin}.class"))
            throw new RaftConfigurationException($"{Key} is '{plugin}', but no section of that name has a class.");
        var journal = config.GetString($"{plugin}.class");
        if (!settings.AllowsInMemoryJournal && journal.Contains(InMemoryClass, StringComparison.Ordinal))
            throw new RaftConfigurationException(
                $"{Key} is an in-memory journal, so this node would forget its votes at a restart and "
                + "could lose the group's data. Configure a durable journal, or set raft.allow-in-memory-journal = on to try "
                + "things out.");
    }
}
