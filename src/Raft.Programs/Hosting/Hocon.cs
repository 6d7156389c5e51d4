using System.Text.RegularExpressions;
using Akka.Configuration;
using Raft.Programs.Addresses;
using Raft.Programs.Configuration;

namespace Raft.Programs.Hosting;

/// <summary>
/// Loads configuration from the <c>hocon</c> folder of the program, and derives common settings from variables.
/// </summary>
internal static partial class Hocon
{
    /// <summary>Loads files. Earlier files override later ones.</summary>
    /// <exception cref="StartupException">A file is missing, does not parse, or is empty but needed.</exception>
    public static Config Load(params IEnumerable<string> files) =>
        PetabridgeTools.Configure(files.Aggregate(Config.Empty, Add), new Variables(Environment.GetEnvironmentVariable));

    /// <summary>Parses a text.</summary>
    /// <param name="source">The source of the text, for the error message.</param>
    /// <param name="hocon">The text, which may be empty.</param>
    /// <exception cref="StartupException">The text does not parse.</exception>
    public static Config Parse(string source, string hocon)
    {
        try
        {
            return hocon.Length == 0 ? Config.Empty : ConfigurationFactory.ParseString(hocon);
        }
        catch (Exception e) when (e is ConfigurationException or FormatException)
        {
            throw new BadVariableException($"{source} does not parse: {e.Message}", e);
        }
    }

    /// <summary>Returns HOCON for the addresses on which Akka.Remote listens and which it advertises.</summary>
    public static string Remote(OwnAddress remote) => $$"""
        akka.remote.dot-netty.tcp {
          hostname = "{{remote.Listening.Host.Trim('[', ']')}}"
          port = {{remote.Listening.Port}}
          public-hostname = "{{remote.Advertised.Host}}"
          public-port = {{remote.Advertised.Port}}
        }

        """;

    /// <summary>Returns a warning for each key outside the known sections that no substitution uses.</summary>
    public static IEnumerable<string> Strays(Config config)
    {
        var used = new HashSet<string> { "akka", "raft", "petabridge" };
        for (var layer = config; layer is not null; layer = layer.Fallback)
            used.UnionWith(layer.Substitutions?.Select(substitution => substitution.Path.Split('.')[0]) ?? []);

        // Dispatchers and plugins may stand anywhere.
        return config.Root.GetObject().Items
            .Where(item => !used.Contains(item.Key))
            .Where(item => item.Value.GetChildObject("type") is null && item.Value.GetChildObject("class") is null)
            .Select(item => $"Ignoring '{item.Key}' in hocon/: settings belong to the sections raft and akka.");
    }

    private static Config Add(Config earlier, string file)
    {
        var path = Path.Combine(AppContext.BaseDirectory, "hocon", file);
        if (!File.Exists(path)) throw new StartupException($"{path} is missing. Install the program with its hocon folder.");
        if (HoconFile.Read(path, new Variables(Environment.GetEnvironmentVariable)) is { Length: > 0 } text)
            return earlier.WithFallback(Parse(path, RequireClasses(path, text)));

        // Without these settings the process would find no cluster or journal. An earlier file may have them instead.
        var needed = Path.GetFileName(file) switch
        {
            "common.conf" => "akka.actor.provider",
            "persistence-sqlite.conf" or "persistence-postgres.conf" => "akka.persistence.journal.plugin",
            _ => null,
        };
        return needed is null || earlier.HasPath(needed)
            ? earlier
            : throw new StartupException($"{path} has no settings. Restore the file that came with the program.");
    }

    /// <summary>Operators keep their copies of the files, and Akka looks for some classes only after the start.</summary>
    private static string RequireClasses(string path, string text) =>
        OwnClass().Matches(text).FirstOrDefault(name => Type.GetType(name.Value) is null) is { } missing
            ? throw new StartupException(
                $"{path} names the class '{missing}', which does not exist. Move your edits into the file that came with the "
                + "program.")
            : text;

    [GeneratedRegex("""(?<=")Raft(\.\w+)+, [\w.-]+(?=")""")]
    private static partial Regex OwnClass();
}
