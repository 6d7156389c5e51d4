using System.Buffers;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.Formatting;
using Raft.Host.Client;
using Raft.Host.Commands.Shared;

namespace Raft.Host.Commands.Operating;

/// <summary>Reads the input of <c>raft import</c> as lines of UTF-8, with little more than one of them in memory.</summary>
internal static class ImportInput
{
    private const int BufferBytes = 64 * 1024;

    private static readonly JsonSerializerOptions Deep = new() { MaxDepth = 1000 };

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
    public static IAsyncEnumerable<(long Number, ReadOnlyMemory<byte> Bytes)> LinesAsync(
        Stream input, CancellationToken cancellationToken)
    {
        var text = TextInput.AsUtf8(input);
        int first;
        do first = text.ReadByte();
        while (first is ' ' or '\t' or '\r' or '\n');
        return first == '['
            ? ElementsAsync(TextInput.AsUtf8(input), cancellationToken)
            : SplitAsync(TextInput.AsUtf8(input), cancellationToken);
    }

    /// <summary>Each element of a JSON array counts as a line.</summary>
    private static async IAsyncEnumerable<(long Number, ReadOnlyMemory<byte> Bytes)> ElementsAsync(
        Stream text, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var number = 1L;
        var elements = JsonSerializer.DeserializeAsyncEnumerable<JsonElement>(text, Deep, cancellationToken);
        await foreach (var element in elements.ConfigureAwait(false))
        {
            byte[] line = [.. JsonMarshal.GetRawUtf8Value(element), (byte)'\n'];
            line.AsSpan(..^1).Replace((byte)'\n', (byte)' ');
            yield return (number++, line);
        }
    }

    private static async IAsyncEnumerable<(long Number, ReadOnlyMemory<byte> Bytes)> SplitAsync(
        Stream text, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var (buffer, line, number) = (new byte[BufferBytes], new ArrayBufferWriter<byte>(), 1L);
        while (await text.ReadAsync(buffer, cancellationToken).ConfigureAwait(false) is > 0 and var read)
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
}
