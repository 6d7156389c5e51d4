using System.Buffers;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Http;
using Raft.Host.Client;
using Raft.Host.Commands.Shared;

namespace Raft.Host.Commands.Operating;

/// <summary>Sends the lines of an import once, in batches, and adds up the answers.</summary>
/// <param name="api">The routes of the kind.</param>
/// <param name="option">The parameter of each request, such as <c>dryRun=true</c>.</param>
internal sealed class ImportPass(StateApi api, string option)
{
    private const int BatchLines = 2000;

    /// <summary>What nginx accepts by default. A longer line is a batch of its own.</summary>
    private const int BatchBytes = 1024 * 1024;

    /// <summary>The sums of the batches that were answered.</summary>
    public ImportAnswer Done { get; private set; } = new(0, 0, 0);

    /// <summary>The first line after those batches.</summary>
    public long NextLine { get; private set; } = 1;

    /// <param name="input">The input.</param>
    /// <param name="names">Receives each line; null if the names are checked already.</param>
    /// <param name="cancellationToken">Stops sending.</param>
    /// <exception cref="CommandFailedException">A line is wrong, or a request failed.</exception>
    public async Task RunAsync(Stream input, ImportNames? names, CancellationToken cancellationToken)
    {
        var batch = new ArrayBufferWriter<byte>();
        await foreach (var (number, line) in ImportInput.LinesAsync(input, cancellationToken).ConfigureAwait(false))
        {
            if (number - NextLine == BatchLines || batch.WrittenCount + line.Length > BatchBytes)
            {
                await SendAsync(batch.WrittenMemory, cancellationToken).ConfigureAwait(false);
                (batch, NextLine) = (new(), number);
            }

            names?.Add(number, line.Span);
            batch.Write(line.Span);
        }

        await SendAsync(batch.WrittenMemory, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Sends one batch.</summary>
    public async Task SendAsync(ReadOnlyMemory<byte> lines, CancellationToken cancellationToken)
    {
        using var body = new ReadOnlyMemoryContent(lines) { Headers = { ContentType = new(LinesBody.MediaType) } };
        var (actors, stored, skipped) = await api
            .PostAsync<ImportAnswer>($"import?{option}&firstLine={NextLine}", body, cancellationToken).ConfigureAwait(false);
        Done = new ImportAnswer(Done.Actors + actors, Done.Stored + stored, Done.Skipped + skipped);
    }
}
