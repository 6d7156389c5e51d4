namespace Raft.Actors.Tables;

/// <summary>
/// The keys of rows. A key is a text, in the order of its UTF-16 code units. Texts and numbers can be joined into one, which then
/// sorts by its parts.
/// </summary>
internal static class RowKey
{
    /// <summary>The length of a key that is a number.</summary>
    public const int NumberLength = 4;

    private const string EndOfText = "\0\0";
    private const string EscapedZero = "\0\u0001";

    public static string Of(long number) => string.Create(NumberLength, number, Write);

    /// <summary>Returns two numbers, joined.</summary>
    public static string Of(long first, long second) => string.Create(2 * NumberLength, (first, second), static (key, numbers) =>
    {
        Write(key, numbers.first);
        Write(key[NumberLength..], numbers.second);
    });

    /// <summary>Returns a text as a part that others can follow.</summary>
    public static string Of(string text) => text.Replace("\0", EscapedZero, StringComparison.Ordinal) + EndOfText;

    /// <summary>Reads the number with which some characters begin.</summary>
    public static long NumberIn(ReadOnlySpan<char> key)
    {
        var bits = 0L;
        for (var i = 0; i < NumberLength; i++) bits = (bits << 16) | key[i];
        return bits ^ long.MinValue;
    }

    /// <summary>Reads the number with which a key ends.</summary>
    public static long LastNumberIn(string key) => NumberIn(key.AsSpan(^NumberLength));

    /// <summary>Whether a text has no half of a surrogate pair, which a snapshot could not keep.</summary>
    public static bool IsValidText(string text)
    {
        for (var i = 0; i < text.Length; i++)
        {
            if (!char.IsSurrogate(text[i])) continue;
            if (!char.IsHighSurrogate(text[i]) || i + 1 == text.Length || !char.IsLowSurrogate(text[i + 1])) return false;
            i++;
        }

        return true;
    }

    /// <summary>Returns the first key above all with a prefix; null if there is none.</summary>
    public static string? After(string prefix) =>
        prefix.TrimEnd(char.MaxValue) is [.. var start, var last] ? start + (char)(last + 1) : null;

    /// <summary>
    /// Returns the key in a store: the table's number, and each code unit as UTF-8 would write it alone. UTF-8 itself would sort
    /// surrogate pairs after U+FFFF, and can't write half a pair.
    /// </summary>
    public static byte[] Encode(byte table, string key)
    {
        var length = 1;
        foreach (var unit in key) length += unit < 0x80 ? 1 : unit < 0x800 ? 2 : 3;
        var (bytes, at) = (new byte[length], 1);
        bytes[0] = table;
        foreach (var unit in key)
        {
            if (unit >= 0x800) bytes[at++] = (byte)(0xE0 | (unit >> 12));
            if (unit >= 0x80) bytes[at++] = (byte)(unit >= 0x800 ? 0x80 | ((unit >> 6) & 0x3F) : 0xC0 | (unit >> 6));
            bytes[at++] = (byte)(unit >= 0x80 ? 0x80 | (unit & 0x3F) : unit);
        }

        return bytes;
    }

    public static string Decode(byte[] stored)
    {
        var length = 0;
        foreach (var next in stored.AsSpan(1)) length += (next & 0xC0) == 0x80 ? 0 : 1;
        return string.Create(length, stored, static (key, bytes) =>
        {
            for (int i = 0, at = 1; i < key.Length; i++)
            {
                var first = bytes[at++];
                var unit = first < 0x80 ? first : first & (first < 0xE0 ? 0x1F : 0x0F);
                if (first >= 0xE0) unit = (unit << 6) | (bytes[at++] & 0x3F);
                if (first >= 0x80) unit = (unit << 6) | (bytes[at++] & 0x3F);
                key[i] = (char)unit;
            }
        });
    }

    private static void Write(Span<char> key, long number)
    {
        var bits = (ulong)(number ^ long.MinValue);
        for (var i = NumberLength - 1; i >= 0; i--, bits >>= 16) key[i] = (char)bits;
    }
}
