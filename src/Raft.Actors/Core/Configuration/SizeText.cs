using System.Globalization;
using System.Text.RegularExpressions;

namespace Raft.Actors.Configuration;

/// <summary>Reads a size as HOCON defines it, in any case and with fractions: <c>8gb</c>, <c>1.5GiB</c>.</summary>
internal static partial class SizeText
{
    private const string Prefixes = "kmgtpe";

    /// <exception cref="FormatException">The text is not a size.</exception>
    /// <exception cref="OverflowException">It is too large.</exception>
    public static long Parse(string text)
    {
        if (Size().Match(text.ToLowerInvariant()) is not { Success: true } size) throw new FormatException();
        var number = decimal.Parse(size.Groups["number"].Value, CultureInfo.InvariantCulture);
        var (prefix, step) = size.Groups["decimal"] is { Success: true } si
            ? (si.Value, 1000)
            : (size.Groups["binary"].Value, 1024);
        if (prefix.Length == 0) return decimal.IsInteger(number) ? (long)number : throw new FormatException();
        for (var i = Prefixes.IndexOf(prefix[0], StringComparison.Ordinal); i >= 0; i--) number *= step;
        return (long)number;
    }

    [GeneratedRegex(
        @"\A(?<number>[+-]?[0-9]+(?:\.[0-9]+)?)\s*(?:b|bytes?"
        + "|(?<decimal>[kmgtpe]b|(?:kilo|mega|giga|tera|peta|exa)bytes?)"
        + @"|(?<binary>[kmgtpe](?:ib?)?|(?:kibi|mebi|gibi|tebi|pebi|exbi)bytes?))?\z")]
    private static partial Regex Size();
}
