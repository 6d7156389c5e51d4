using System.CommandLine;
using System.Text;
using System.Text.Json;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Formatting;
using Raft.Actors.Storage;
using Raft.Host.Client;
using Raft.Host.Commands.Shared;
using Raft.Host.Rendering;
using Raft.ReplicatedActors.Inspection;

namespace Raft.Host.Commands.Operating;

/// <summary><c>raft export</c>: writes the states of a kind as JSON lines.</summary>
internal static class ExportCommand
{
    /// <summary>Creates the command.</summary>
    /// <param name="openOutput">Opens standard output, which gets UTF-8 whatever the console's encoding is.</param>
    public static ClientCommand Create(Func<Stream> openOutput)
    {
        var kind = StateApi.Kind();
        var file = new Argument<string>("FILE") { Description = "The file to write, which must not exist; - is standard output." }
            .Refusing(text => text.Length == 0 ? "FILE is empty. Name a new file, or - for standard output." : null);
        var prefix = TextOption.Create("--prefix", "Export only actors whose names start with this text.");
        var after = TextOption.Create("--after", "Begin after the actor of this name.");
        var command = new ClientCommand(
            "export",
            "Write the states of a kind of replicated actors as JSON lines, for raft import or other programs. This is not a "
            + "backup: the states are not of one moment, and reminders, events and messages are left out.",
            "the file and its number of actors")
        {
            kind, file, prefix, after,
        };
        return command.Does((call, cancellationToken) =>
        {
            var pages = new Pages(call, call.Parsed.GetRequiredValue(kind), call.QueryOf(prefix), call.Parsed.GetValue(after)!);
            return call.Parsed.GetRequiredValue(file) is not "-" and var path
                ? ToFileAsync(call, pages, path, cancellationToken)
                : ToOutputAsync(pages, openOutput, cancellationToken);
        });
    }

    private static async Task ToOutputAsync(Pages pages, Func<Stream> openOutput, CancellationToken cancellationToken)
    {
        try
        {
            await using var output = openOutput();
            await pages.CopyAsync(output, cancellationToken).ConfigureAwait(false);
        }
        catch (CommandFailedException e) when (pages.Actors > 0)
        {
            throw new CommandFailedException($"the export is incomplete, and ends with '{pages.Last}': {e.Message}", e.ExitCode);
        }
        catch (IOException e)
        {
            throw new CommandFailedException($"the export is incomplete: {e.Message}");
        }
    }

    private static async Task ToFileAsync(ClientCall call, Pages pages, string path, CancellationToken cancellationToken)
    {
        if (Path.Exists(path)) throw new CommandFailedException($"{path} already exists. Name a new file.", ExitCode.BadUsage);

        // Lines have no end mark, so only the file's name can say that it is whole.
        var part = Path.Join(Path.GetDirectoryName(path), $"raft.export.{Path.GetRandomFileName()}.part");
        try
        {
            await using (var file = PrivateFiles.Create(part))
            {
                await new Progress(call.Error).ShowAsync("Exporting", () => pages.CopyAsync(file, cancellationToken))
                    .ConfigureAwait(false);
                FileSync.Flush(file.SafeFileHandle, part);
            }

            FileSync.Move(part, path, overwrite: false);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or CommandFailedException)
        {
            var why = e is DirectoryNotFoundException ? $"the folder of {path} does not exist." : e.Message;
            var exitCode = (e as CommandFailedException)?.ExitCode ?? ExitCode.Failed;
            throw new CommandFailedException($"no file was written: {why}", exitCode);
        }
        finally
        {
            if (File.Exists(part)) File.Delete(part);
        }

        var json = JsonSerializer.Serialize(new { file = path, actors = pages.Actors }, NodeApi.Json);
        var text = Readable.Printable($"{path} holds {Readable.Count(pages.Actors, "actor")}, without reminders or messages.");
        await call.PrintAsync(text, json, (output, line) => Terminal.WriteLine(output, line, Tone.Good)).ConfigureAwait(false);
    }

    /// <summary>The pages of one export, and how far they are copied.</summary>
    private sealed class Pages(ClientCall call, string kind, string query, string after)
    {
        public long Actors { get; private set; }

        /// <summary>The name after which the next page begins; null at the end.</summary>
        public string? Last { get; private set; } = after;

        public async Task CopyAsync(Stream target, CancellationToken cancellationToken)
        {
            var api = new StateApi(call, kind);
            while (Last is not null)
            {
                var route = $"export?{query}&limit={ActorInspector.MaxPage}&after={Uri.EscapeDataString(Last)}";
                var (page, _) = await api.GetAsync<ExportAnswer>(route, cancellationToken).ConfigureAwait(false);
                if (page.Lines is null || page.Next == Last)
                    throw new CommandFailedException("the response is not the next page of an export.");
                var lines = Encoding.UTF8.GetBytes(string.Join('\n', page.Lines.Append("")));
                await target.WriteAsync(lines, cancellationToken).ConfigureAwait(false);
                (Actors, Last) = (Actors + page.Lines.Count, page.Next);
            }
        }
    }
}
