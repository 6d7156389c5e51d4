using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.Formatting;
using Raft.Host.Client;

namespace Raft.Host.Commands.Operating;

/// <summary>Reads the input of <c>raft import</c> as lines of UTF-8, with little more than one of them in memory.</summary>
internal static class ImportInput
{
    private const int BufferBytes = 64 * 1024;

    private static readonly Encoding[] Marked =
    [
        Encoding.UTF8,
        new UTF32Encoding(bigEndian: false, byteOrderMark: true, throwOnInvalidCharacters: true),
        new UnicodeEncoding(bigEndian: false, byteOrderMark: true, throwOnInvalidBytes: true),
        new UnicodeEncoding(bigEndian: true, byteOrderMark: true, throwOnInvalidBytes: true),
    ];

    /// <summary>Copies a pipe, which can be read only once, to a private file that ends with this process.</summary>
    public static async Task<Stream> SpoolAsync(Stream pipe, CancellationToken cancellationToken)
    {
        var path = Path.GetTempFileName();
        var file = new FileStream(path, FileMode.Open, FileAccess.ReadWrite, FileShare.Delete);
        try
        {
            File.Delete(path);

            // A read of the console ignores its token.
            await pipe.CopyToAsync(file, cancellationToken).WaitAsync(cancellationToken).ConfigureAwait(false);
            return file;
        }
        catch
        {
            await file.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Returns the lines from the start, with their line breaks. The bytes of one last until the next.</summary>
    /// <exception cref="CommandFailedException">A line is too long.</exception>
    /// <exception cref="DecoderFallbackException">The input is not in the encoding that its byte order mark names.</exception>
    public static async IAsyncEnumerable<(long Number, ReadOnlyMemory<byte> Bytes)> LinesAsync(
        Stream input, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using var recoded = Rewind(input) is not UTF8Encoding and var other
            ? Encoding.CreateTranscodingStream(input, other, Encoding.UTF8, leaveOpen: true)
            : null;
        var (buffer, line, number) = (new byte[BufferBytes], new ArrayBufferWriter<byte>(), 1L);
        while (await (recoded ?? input).ReadAsync(buffer, cancellationToken).ConfigureAwait(false) is > 0 and var read)
        {
            for (var rest = buffer.AsMemory(0, read); !rest.IsEmpty;)
            {
                var end = rest.Span.IndexOf((byte)'\n') + 1;
                line.Write(end > 0 ? rest.Span[..end] : rest.Span);
                if (line.WrittenCount > ApiLimits.MaxImportBytes)
                    throw new CommandFailedException(
                        $"line {number} exceeds {Readable.Bytes(ApiLimits.MaxImportBytes)}. Give each actor a line of its own.");
                if (end == 0) break;
                yield return (number++, line.WrittenMemory);
                line.ResetWrittenCount();
                rest = rest[end..];
            }
        }

        if (line.WrittenCount > 0) yield return (number, line.WrittenMemory);
    }

    /// <summary>Goes to the first character, and returns the encoding of the byte order mark before it; UTF-8 for none.</summary>
    private static Encoding Rewind(Stream input)
    {
        var start = new byte[4];
        input.Position = 0;
        var read = input.ReadAtLeast(start, start.Length, throwOnEndOfStream: false);
        var marked = Array.Find(Marked, encoding => start.AsSpan(0, read).StartsWith(encoding.Preamble));
        input.Position = marked?.Preamble.Length ?? 0;
        return marked ?? Encoding.UTF8;
    }
}
