using System.Text.RegularExpressions;

namespace Raft.Actors.Configuration;

/// <summary>The rules that a service's settings and the variables of <c>raft node</c> share for automatic backups.</summary>
internal static partial class BackupText
{
    public const string DurationRule = "a duration with a unit (s, min, h or d) from 1s to 36500d, such as 30min or 90d";

    /// <summary>Reads a duration.</summary>
    /// <exception cref="FormatException">The text breaks <see cref="DurationRule"/>.</exception>
    public static TimeSpan Duration(string text) =>
        DurationText.ParseOrNull(text) is { TotalSeconds: >= 1, TotalDays: <= 36_500 } time && !Months().IsMatch(text)
            ? time
            : throw new FormatException($"'{text}' is not {DurationRule}.");

    /// <summary>Returns whether an address says that a service has no backups any more.</summary>
    public static bool IsOff(string? address) => "off".Equals(address, StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns whether an address is meant as a folder. A misspelled one such as <c>s3:/shop</c> is not.</summary>
    public static bool IsFolder(string address) => !IsOff(address) && (Path.IsPathRooted(address)
        || !(address.AsSpan().ContainsAny(":;=") || address.Contains("//", StringComparison.Ordinal)));

    /// <summary>Returns why a folder can't take the backups, as the rest of a sentence; null if it can.</summary>
    public static string? WhyNotIn(string folder, string data) =>
        Path.GetRelativePath(data, folder) is var way && (Path.IsPathRooted(way) || way.Split('/', '\\')[0] == "..")
            ? null
            : $"is inside the data folder {Path.GetFullPath(data)}, and would be lost with it. Name a folder on another disk.";

    /// <summary>Other backup tools take 3m for three months. Beside another unit, as in 1h30m, the letter is clear.</summary>
    [GeneratedRegex(@"\A[0-9.\s]+[mM]\s*\z")]
    private static partial Regex Months();
}
