using System.Buffers;
using System.Text;
using System.Text.Unicode;

namespace Raft.Host.Launching;

/// <summary>
/// The arguments and variables of this process as they were given. On Unix they are bytes, and .NET replaces those that are not
/// UTF-8. Here each such byte becomes a lone surrogate, as in Python, so that it can be passed on or refused.
/// </summary>
internal static class NativeText
{
    private const int Escape = 0xDC00;
    private const string CommandLine = "/proc/self/cmdline";
    private const string Environ = "/proc/self/environ";

    /// <summary>Whether the original of an invalid argument is known. On macOS it is lost.</summary>
    public static bool IsExact => OperatingSystem.IsWindows() || File.Exists(CommandLine);

    /// <summary>Returns the originals of the arguments of <c>Main</c>.</summary>
    public static string[] Arguments(string[] args) =>
        File.Exists(CommandLine) ? Entries(CommandLine)[^args.Length..]
        : IsExact ? args
        : [.. args.Select(word => word.Replace('\uFFFD', (char)(Escape + byte.MaxValue)))];

    /// <summary>Returns the variables whose name or value is not UTF-8.</summary>
    public static IEnumerable<(string Name, string Value)> InvalidVariables() =>
        from entry in File.Exists(Environ) ? Entries(Environ) : []
        let parts = entry.Split('=', 2)
        where parts.Length == 2 && !IsValid(entry)
        select (parts[0], parts[1]);

    /// <summary>Returns whether a text is valid Unicode.</summary>
    public static bool IsValid(string text) => Readable(text) == text;

    /// <summary>Returns a text with the replacement character for what is invalid, as .NET reads it.</summary>
    public static string Readable(string text) => Encoding.UTF8.GetString(Encode(text));

    /// <summary>Returns the text that stands for some bytes.</summary>
    public static string Decode(ReadOnlySpan<byte> bytes)
    {
        var (text, count) = (new char[bytes.Length], 0);
        while (true)
        {
            var status = Utf8.ToUtf16(bytes, text.AsSpan(count), out var read, out var written, replaceInvalidSequences: false);
            count += written;
            if (status == OperationStatus.Done) return new string(text, 0, count);
            text[count++] = (char)(Escape + bytes[read]);
            bytes = bytes[(read + 1)..];
        }
    }

    /// <summary>Returns the bytes for which a text stands.</summary>
    public static byte[] Encode(ReadOnlySpan<char> text)
    {
        var (bytes, count) = (new byte[Encoding.UTF8.GetMaxByteCount(text.Length)], 0);
        while (true)
        {
            var status = Utf8.FromUtf16(text, bytes.AsSpan(count), out var read, out var written, replaceInvalidSequences: false);
            count += written;
            if (status == OperationStatus.Done) return bytes[..count];
            bytes[count++] = (byte)(text[read] - Escape);
            text = text[(read + 1)..];
        }
    }

    private static string[] Entries(string file) => Decode(File.ReadAllBytes(file)).Split('\0')[..^1];
}
