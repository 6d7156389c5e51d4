using System.Text;
using Raft.Host.Client;

namespace Raft.Host.Commands.Shared;

/// <summary>Reads what a command sends: an argument, standard input or a file.</summary>
/// <param name="what">What it is, for errors.</param>
/// <param name="maxBytes">Its maximum size.</param>
/// <param name="openInput">Opens standard input.</param>
internal sealed class CommandInput(string what, int maxBytes, Func<Stream> openInput)
{
    /// <param name="argument">The text itself, or <c>-</c> for standard input.</param>
    /// <param name="path">The file that is read instead; null for none.</param>
    /// <param name="cancellationToken">Ends the reading.</param>
    /// <exception cref="CommandFailedException">The file can't be read, or the input is too large.</exception>
    public async Task<byte[]> ReadAsync(string? argument, string? path, CancellationToken cancellationToken)
    {
        if (path is not null) return await FileAsync(path, cancellationToken).ConfigureAwait(false);
        if (argument != "-") return Encoding.UTF8.GetBytes(argument!);
        await using var input = openInput();
        return await ReadAsync(input, cancellationToken).ConfigureAwait(false);
    }

    private async Task<byte[]> FileAsync(string path, CancellationToken cancellationToken)
    {
        try
        {
            await using var file = File.OpenRead(path);
            return await ReadAsync(file, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CommandFailedException($"the file '{path}' can't be read: {e.Message} Nothing was sent.");
        }
    }

    /// <summary>A read of the console ignores its token.</summary>
    private async Task<byte[]> ReadAsync(Stream input, CancellationToken cancellationToken)
    {
        var buffer = new byte[maxBytes + 1];
        var count = await input.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, cancellationToken)
            .AsTask().WaitAsync(cancellationToken).ConfigureAwait(false);
        return count <= maxBytes
            ? buffer[..count]
            : throw new CommandFailedException($"the {what} exceeds the limit of {maxBytes} bytes. Nothing was sent.");
    }
}
