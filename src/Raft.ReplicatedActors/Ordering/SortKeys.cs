using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Raft.Actors.Tables;

namespace Raft.ReplicatedActors.Ordering;

/// <summary>
/// Turns values into texts whose ordinal order is that of the values. No key is the start of another, so keys can be joined. They
/// are stored, so this never changes.
/// </summary>
internal static class SortKeys
{
    /// <summary>Below all other keys.</summary>
    public const string Null = "0";

    /// <summary>Above <see cref="Null"/>, and below all other keys.</summary>
    public const string AboveNull = "1";

    public const int MaxTextLength = 1000;

    private const char Negative = '2';
    private const string Zero = "3";
    private const char Positive = '4';
    private const char NoExponent = 'P';

    /// <exception cref="ArgumentException">The text is too long, or is not valid Unicode.</exception>
    public static string Of(string text) => AboveNull + RowKey.Of(Checked(text));

    /// <summary>A longer text than a key may be is ordered by its start, and then by a hash.</summary>
    public static string OfAnyLength(string text)
    {
        if (text.Length <= MaxTextLength || !RowKey.IsValidText(text)) return Of(text);
        var start = text[..(MaxTextLength + (char.IsLowSurrogate(text[MaxTextLength]) ? 1 : 0))];
        return AboveNull + RowKey.Of(start + Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(text))));
    }

    /// <summary>Returns what the keys of all texts with a start begin with.</summary>
    public static string OfStart(string start) => Of(start)[..^RowKey.Of("").Length];

    /// <summary>The sign, the exponent and the digits. Those of a negative number are reversed in their order.</summary>
    public static string Of(decimal number)
    {
        if (number == 0) return Zero;
        Span<char> text = stackalloc char[32];
        _ = Math.Abs(number).TryFormat(text, out var length, provider: CultureInfo.InvariantCulture);
        var point = text[..length].IndexOf('.');
        if (point >= 0) text[(point + 1)..length--].CopyTo(text[point..]);
        var exponent = (point < 0 ? length : point) - text.IndexOfAnyExcept('0');
        var digits = text[..length].Trim('0');
        if (number > 0) return $"{Positive}{(char)(NoExponent + exponent)}{digits}!";
        foreach (ref var digit in digits) digit = (char)('0' + '9' - digit);
        return $"{Negative}{(char)(NoExponent - exponent)}{digits}~";
    }

    /// <summary>NaN is neither above nor below anything, and so counts as null.</summary>
    public static string Of(double number)
    {
        if (double.IsNaN(number)) return Null;
        var bits = BitConverter.DoubleToInt64Bits(number == 0 ? 0 : number);
        return $"{AboveNull}{(bits < 0 ? ~bits : bits ^ long.MinValue):x16}";
    }

    /// <summary>Returns the number of a key; 0 for null.</summary>
    public static decimal DecimalOf(ReadOnlySpan<char> key)
    {
        if (key.Length == 1) return 0;
        var (isNegative, digits) = (key[0] == Negative, key[2..^1].ToArray());
        foreach (ref var digit in digits.AsSpan()) digit = isNegative ? (char)('0' + '9' - digit) : digit;
        var exponent = isNegative ? NoExponent - key[1] : key[1] - NoExponent;
        var text = string.Create(CultureInfo.InvariantCulture, $"{(isNegative ? "-" : "")}0.{new string(digits)}e{exponent}");
        return decimal.Parse(text, NumberStyles.Float, CultureInfo.InvariantCulture);
    }

    /// <inheritdoc cref="DecimalOf"/>
    public static double DoubleOf(ReadOnlySpan<char> key) => key.Length == 1
        ? 0
        : BitConverter.Int64BitsToDouble(long.Parse(key[1..], NumberStyles.HexNumber, CultureInfo.InvariantCulture) is var bits
            && bits < 0 ? bits ^ long.MinValue : ~bits);

    public static string Of(long number) => Of((decimal)number);

    public static string Of(Guid id) => $"{AboveNull}{id:N}";

    /// <inheritdoc cref="Of(string)" path="/exception"/>
    public static string Checked(string text) =>
        text.Length > MaxTextLength
            ? throw new ArgumentException($"A text has {text.Length} characters, and a key may have {MaxTextLength}.")
        : RowKey.IsValidText(text) ? text
        : throw new ArgumentException("A text has half of a surrogate pair.");
}
