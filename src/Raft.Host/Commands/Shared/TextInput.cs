using System.Text;

namespace Raft.Host.Commands.Shared;

/// <summary>The text of a file, which Windows PowerShell writes in UTF-16.</summary>
internal static class TextInput
{
    /// <summary>
    /// Returns a seekable input from its start, as UTF-8 without a byte order mark. <see cref="StreamReader"/> only tells the
    /// encoding, because after a mark it would replace invalid bytes silently.
    /// </summary>
    /// <returns>
    /// For UTF-8 the input itself: the server checks it, and names the wrong line. Otherwise a stream that holds no resources,
    /// and throws <see cref="DecoderFallbackException"/> at invalid bytes.
    /// </returns>
    public static Stream AsUtf8(Stream input)
    {
        input.Position = 0;
        using var reader = new StreamReader(input, new UTF8Encoding(encoderShouldEmitUTF8Identifier: false), leaveOpen: true);
        reader.Peek();
        var found = reader.CurrentEncoding;
        input.Position = found.Preamble.Length;
        var strict = Encoding.GetEncoding(found.CodePage, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback);
        return found is UTF8Encoding ? input : Encoding.CreateTranscodingStream(input, strict, Encoding.UTF8, leaveOpen: true);
    }
}
