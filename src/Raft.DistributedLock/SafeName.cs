using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Raft.DistributedLock;

/// <summary>
/// Turns any text into a name that the store takes. The rule must never change: two releases would otherwise take different locks
/// for the same text.
/// </summary>
internal static class SafeName
{
    private const int MaxBytes = 1002;

    /// <summary>So many characters stay, to recognise the lock and to match the prefix of a token.</summary>
    private const int Kept = 300;

    public static string Of(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        return name is not ("" or "." or "..") && Encoding.UTF8.GetByteCount(name) <= MaxBytes && Valid(name) == name
            ? name
            : $"{Valid(name[..Math.Min(name.Length, Kept)])}~{HashOf(name)}";
    }

    /// <summary>UTF-8 has no lone surrogates, and a URL no null character. Nor can its segment be just dots.</summary>
    private static string Valid(string text) => Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text)).Replace('\0', '\uFFFD');

    /// <summary>An encoding would make all lone surrogates the same.</summary>
    private static string HashOf(string name)
    {
        var units = new byte[name.Length * sizeof(char)];
        for (var i = 0; i < name.Length; i++) BinaryPrimitives.WriteUInt16LittleEndian(units.AsSpan(i * sizeof(char)), name[i]);
        return Convert.ToHexStringLower(SHA256.HashData(units));
    }
}
