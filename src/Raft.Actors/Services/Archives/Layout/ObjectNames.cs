using System.Globalization;

namespace Raft.Actors.Archives.Layout;

/// <summary>The names of the objects at an address (docs/formats.md).</summary>
internal static class ObjectNames
{
    public const string Marks = "histories/";
    public const string Calls = "calls/";

    /// <summary>Exists while there are calls, because stores charge ten times as much for a listing as for a read.</summary>
    public const string Bell = Calls + "bell";

    /// <summary>
    /// Segments count down from here, because stores list only in ascending order, and a new leader needs the newest.
    /// </summary>
    private const long LastSegment = 999_999_999_999;

    public static string Mark(int history) => $"{Marks}{history:d6}";

    public static string Log(int history) => $"{history:d6}/log/";

    public static string Segment(int history, long number) => $"{Log(history)}{LastSegment - number:d12}";

    public static string Bases(int history) => $"{history:d6}/bases/";

    /// <summary>The tag keeps two attempts apart, and groups whose names differ only in case.</summary>
    public static string Base(int history, long generation, string group, long tag) =>
        $"{Bases(history)}{generation:d12}.{group}.{tag:x16}.backup";

    /// <summary>Returns whether it is the bell, a call or an answer, and no object of somebody else's.</summary>
    public static bool IsOfCall(string name) => name == Bell
        || (name[Calls.Length..].Split('.') is ([_] or [_, "data" or "empty", _, ..]) and [{ Length: 16 } tag, ..]
            && tag.All(char.IsAsciiHexDigitLower));

    /// <summary>Like the two below, it returns null for an object of somebody else's.</summary>
    public static int? HistoryOf(string mark) => (int?)NumberIn(Path.GetFileName(mark), digits: 6);

    public static long? NumberOf(string segment) => LastSegment - NumberIn(Path.GetFileName(segment), digits: 12);

    public static long? GenerationOf(string name) =>
        Path.GetFileName(name).Split('.') is [var generation, _, .., "backup"] ? NumberIn(generation, digits: 12) : null;

    private static long? NumberIn(string text, int digits) =>
        text.Length == digits && long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var n) ? n : null;
}
