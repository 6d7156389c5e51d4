namespace Raft.Actors.Configuration;

/// <summary>Reads a flag as people write it, in a key or in a variable.</summary>
internal static class FlagText
{
    /// <exception cref="FormatException">The text is not a flag.</exception>
    public static bool Parse(string text) => text.ToLowerInvariant() switch
    {
        "1" or "on" or "true" or "yes" => true,
        "0" or "off" or "false" or "no" => false,
        _ => throw new FormatException($"'{text}' is neither 1 nor 0."),
    };
}
