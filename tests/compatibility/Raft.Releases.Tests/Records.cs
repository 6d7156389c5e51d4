namespace Raft.Releases.Tests;

/// <summary>What <c>tests/compatibility/releases/record</c> wrote.</summary>
internal static class Records
{
    public static string[] Releases { get; } = File.ReadAllLines(Repository.PathOf("tests/compatibility/releases/releases.txt"));

    /// <summary>The releases that have actors, backups and PostgreSQL, which the first one lacks.</summary>
    public static string[] Complete => Releases[1..];

    public static string PathOf(string release, string file) =>
        Repository.PathOf($"tests/compatibility/releases/{release}/{file}");
}
