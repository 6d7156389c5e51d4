namespace Raft.Actors.Configuration;

/// <summary>A value of a setting, which no shell has unquoted.</summary>
internal static class TypedText
{
    /// <summary>Removes what files of variables leave around a value: white space, a carriage return, quotes.</summary>
    public static string Clean(string text) => text.Trim() switch
    {
        ['"', .. var inner, '"'] when !inner.Contains('"', StringComparison.Ordinal) => inner,
        ['\'', .. var inner, '\''] when !inner.Contains('\'', StringComparison.Ordinal) => inner,
        var trimmed => trimmed,
    };
}
