using System.Buffers;
using System.CommandLine;
using System.Text;
using System.Text.Json;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Formatting;
using Raft.Host.Client;
using Raft.Host.Commands.Shared;
using Raft.Host.Rendering;

namespace Raft.Host.Commands.Operating;

/// <summary><c>raft import</c>: checks all of some JSON lines, and then gives actors their states.</summary>
internal static class ImportCommand
{
    private const string DryRun = "dryRun=true";
    private const string Unchanged = " Nothing was changed.";

    /// <summary>Creates the command.</summary>
    /// <param name="openInput">Opens standard input.</param>
    public static ClientCommand Create(Func<Stream> openInput)
    {
        var kind = StateApi.Kind();
        var file = new Argument<string>("FILE") { Description = "The file to read; - is standard input." }
            .Refusing(text => text.Length == 0 || Directory.Exists(text) ? $"'{text}' is not a file." : null);
        var replace = new Option<bool>("--replace") { Description = "Overwrite actors that exist, instead of skipping them." };
        var dryRun = new Option<bool>("--dry-run") { Description = "Only check the lines." };
        var command = new ClientCommand(
            "import",
            """Give replicated actors the states of JSON lines, such as {"name":"o-17","state":{"Total":120}}, without running """
            + "their handlers. All lines are checked before the first is stored.",
            "the numbers of all, stored and skipped actors")
        {
            kind, file, replace, dryRun,
        };
        return command.Does(async (call, stop) =>
        {
            var (api, path) = (new StateApi(call, call.Parsed.GetRequiredValue(kind)), call.Parsed.GetRequiredValue(file));
            var (isDryRun, progress) = (call.Parsed.GetValue(dryRun), new Progress(call.Error));
            await using var input = await BeforeChangesAsync(OpenAsync(path, openInput, stop)).ConfigureAwait(false);
            var done = await BeforeChangesAsync(progress.GetAsync("Checking", () => CheckAsync(api, input, stop), input))
                .ConfigureAwait(false);
            var pass = new ImportPass(api, call.Parsed.GetValue(replace) ? "replace=true" : "replace=false");
            if (!isDryRun)
                done = await progress.GetAsync("Importing", () => StoreAsync(pass, input, stop), input).ConfigureAwait(false);
            var json = JsonSerializer.Serialize(done, NodeApi.Json);
            await call.PrintAsync(TextOf(done, isDryRun), json, (output, text) => output.WriteLine(text)).ConfigureAwait(false);
        });
    }

    private static string TextOf(ImportAnswer done, bool isDryRun) => isDryRun
        ? $"{Readable.Count(done.Actors, "actor")} can be imported.{Unchanged}"
        : $"{Readable.Count(done.Actors, "actor")}: {CountsOf(done)}."
            + (done.Skipped > 0 ? " Actors that exist are overwritten only with --replace." : "");

    private static string CountsOf(ImportAnswer done) =>
        $"{Readable.Number(done.Stored)} stored, {Readable.Number(done.Skipped)} skipped";

    private static async Task<Stream> OpenAsync(string path, Func<Stream> openInput, CancellationToken stop)
    {
        var input = path == "-" ? openInput() : File.OpenRead(path);
        if (path != "-" && input.CanSeek) return input;
        await using (input) return await ImportInput.SpoolAsync(input, stop).ConfigureAwait(false);
    }

    private static async Task<T> BeforeChangesAsync<T>(Task<T> step)
    {
        try
        {
            return await step.ConfigureAwait(false);
        }
        catch (CommandFailedException e) when (e.ExitCode == ExitCode.OutcomeUnknown)
        {
            throw new CommandFailedException($"the check of the lines got no answer.{Unchanged}", ExitCode.NotReachable);
        }
        catch (CommandFailedException e) when (!e.Message.EndsWith(Unchanged, StringComparison.Ordinal))
        {
            throw new CommandFailedException(e.Message + Unchanged, e.ExitCode);
        }
        catch (JsonException e)
        {
            throw new CommandFailedException($"the input begins as a JSON array, but is not one: {e.Message}{Unchanged}");
        }
        catch (DecoderFallbackException)
        {
            throw new CommandFailedException($"the input is not in the encoding that its byte order mark names.{Unchanged}");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CommandFailedException($"the input can't be read: {e.Message}{Unchanged}");
        }
    }

    private static async Task<ImportAnswer> CheckAsync(StateApi api, Stream input, CancellationToken stop)
    {
        var (pass, names) = (new ImportPass(api, DryRun), new ImportNames());

        // A server that refuses a request may close the connection while its body is sent, and the reason would be lost.
        await pass.SendAsync(ReadOnlyMemory<byte>.Empty, stop).ConfigureAwait(false);
        await pass.RunAsync(input, names, stop).ConfigureAwait(false);
        if (names.Alike is var (first, second)) await RequireDistinctAsync(api, input, first, second, stop).ConfigureAwait(false);
        return pass.Done;
    }

    /// <summary>Each of the lines is valid, so the service refuses the two together only if they name one actor.</summary>
    private static async Task RequireDistinctAsync(StateApi api, Stream input, long first, long second, CancellationToken stop)
    {
        var both = new ArrayBufferWriter<byte>();
        await foreach (var (number, line) in ImportInput.LinesAsync(input, stop).ConfigureAwait(false))
        {
            if (number == first || number == second) both.Write(line.Span);
        }

        try
        {
            await new ImportPass(api, DryRun).SendAsync(both.WrittenMemory, stop).ConfigureAwait(false);
        }
        catch (CommandFailedException e) when (e.ExitCode == ExitCode.Failed)
        {
            throw new CommandFailedException($"lines {first} and {second} have the same name in two spellings.");
        }
    }

    private static async Task<ImportAnswer> StoreAsync(ImportPass pass, Stream input, CancellationToken stop)
    {
        try
        {
            await pass.RunAsync(input, names: null, stop).ConfigureAwait(false);
            return pass.Done;
        }
        catch (Exception e) when (e is CommandFailedException or IOException or OperationCanceledException)
        {
            // The request's own exit code, like its text, could say that nothing was done.
            throw new CommandFailedException(
                $"the import is incomplete, and can be repeated. Before line {pass.NextLine}: {CountsOf(pass.Done)}. "
                + $"The next batch failed: {e.Message.Replace(Unchanged, "", StringComparison.Ordinal)}",
                stop.IsCancellationRequested ? ExitCode.Interrupted : ExitCode.OutcomeUnknown);
        }
    }
}
