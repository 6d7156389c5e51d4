namespace Raft.ReplicatedActors.Protocol;

/// <summary>
/// What an actor has in its indexes: texts in ordinal order, each the id of an index and a sort key. The id alone says that the
/// index has seen the state and has no value for it.
/// </summary>
internal static class IndexEntries
{
    public const int IdLength = 8;

    private const int Overhead = 32;

    /// <returns>Null for none.</returns>
    public static string[]? From(ICollection<string> entries) => entries.Count == 0 ? null : entries.ToArray();

    public static long MemoryOf(string[]? entries)
    {
        var bytes = 0L;
        foreach (var entry in entries ?? []) bytes += Overhead + (sizeof(char) * entry.Length);
        return bytes;
    }

    public static bool HasValue(string entry) => entry.Length > IdLength;

    public static IEnumerable<string> IdsOf(string[]? entries) => (entries ?? []).Select(entry => entry[..IdLength]).Distinct();

    public static IEnumerable<string> Of(string[]? entries, string id) =>
        (entries ?? []).Where(entry => entry.StartsWith(id, StringComparison.Ordinal));

    public static bool Contains(string[]? entries, string entry) =>
        entries is not null && Array.BinarySearch(entries, entry, StringComparer.Ordinal) >= 0;
}
