namespace Raft.Programs.Compatibility;

/// <summary>The classes that the configuration files of release 0.1 name, which operators have edited and kept.</summary>
internal static class FormerClasses
{
    private static readonly (string Former, string Current)[] Names =
    [
        ("Raft.Lighthouse.Hosting.ConsoleLogger, raft-lighthouse", "Raft.Programs.Logging.AkkaLogger, Raft.Programs"),
        (
            "Raft.Actors.Serialization.RefusingSerializer, raft-lighthouse",
            "Raft.Programs.Serialization.RefusingSerializer, Raft.Programs"),
    ];

    /// <summary>Returns the text of a file with the current names.</summary>
    public static string Rename(string hocon) =>
        Names.Aggregate(hocon, (text, name) => text.Replace(name.Former, name.Current, StringComparison.Ordinal));
}
