namespace Raft.Releases.Tests;

/// <summary>What <c>tests/compatibility/releases/record</c> wrote.</summary>
internal static class Records
{
    private const string Requires = " requires ";

    public static string[] Releases { get; } = File.ReadAllLines(Repository.PathOf("tests/compatibility/releases/releases.txt"));

    /// <summary>The releases that have all records. The first one has only data of the features that it had.</summary>
    public static string[] Complete => Releases[1..];

    public static string PathOf(string release, string file) =>
        Repository.PathOf($"tests/compatibility/releases/{release}/{file}");

    public static string[] Facts(string release, string surface) => File.ReadAllLines(PathOf(release, $"{surface}.txt"));

    /// <summary>
    /// Returns the facts that are lost, and the new demands on what existed. A fact "SUBJECT requires …" is a demand on the
    /// user, which may go but not come.
    /// </summary>
    public static IEnumerable<string> Breaks(IReadOnlyCollection<string> recorded, IReadOnlyCollection<string> today) =>
    [
        .. recorded.Except(today).Where(fact => !IsDemand(fact)).Select(fact => $"lost: {fact}"),
        .. today.Except(recorded).Where(fact => IsDemand(fact) && Mentions(recorded, fact.Split(Requires)[0]))
            .Select(fact => $"new: {fact}"),
    ];

    private static bool IsDemand(string fact) => fact.Contains(Requires, StringComparison.Ordinal);

    private static bool Mentions(IEnumerable<string> facts, string subject) =>
        facts.Any(fact => $"{fact} ".StartsWith($"{subject} ", StringComparison.Ordinal));
}
