using System.CommandLine;
using System.Text.Json;
using Raft.Actors.Archives;
using Raft.Actors.Configuration;
using Raft.Actors.Formatting;
using Raft.Host.Client;
using Raft.Host.Commands.Shared;
using Raft.Host.Hosting;
using Raft.Host.Rendering;
using Raft.Programs.Configuration;

namespace Raft.Host.Commands.Operating;

/// <summary><c>raft backups</c>: lists the times that automatic backups can restore, or checks them.</summary>
internal static class BackupsCommand
{
    private static readonly TimeSpan ClockError = TimeSpan.FromMinutes(1);

    public static Command Create(Variables variables)
    {
        var address = new Argument<string>("ADDRESS")
        {
            Description = "Where the backups are: a folder, s3://BUCKET/PREFIX or azblob://CONTAINER/PREFIX.",
        }.Refusing(text => string.IsNullOrWhiteSpace(text) ? "ADDRESS is empty."
            : File.Exists(text) ? "ADDRESS is a file; name the folder or the bucket of automatic backups."
            : null);
        var json = new Option<bool>("--json") { Description = "Print the histories as JSON." };
        var verify = new Option<bool>("--verify") { Description = "Instead of listing, check the hashes of all objects." };
        var maxAge = new Option<string>("--max-age")
        {
            Description = "Instead of listing, fail if the newest point is older, such as 2h.",
            HelpName = "DURATION",
        }.Refusing(Checks.Parses(BackupText.Duration, "--max-age: "));
        var history = RestoreCommand.HistoryOption();
        var command = new Command(
            "backups",
            "List the times that automatic backups can restore. It needs no node; encrypted backups need RAFT_BACKUP_KEY. Exits "
            + "with 1 if nothing can be restored, or if an object is missing or unreadable.")
        {
            address, json, verify, maxAge, history,
        };
        return command.SetReportingAction(async (parsed, stop) =>
        {
            var console = parsed.InvocationConfiguration;
            var options = BackupEnvironment.ForReading(parsed.GetRequiredValue(address), variables);
            var (progress, only) = (new Progress(console.Error), parsed.GetValue(history));
            if (parsed.GetValue(verify) || parsed.GetValue(maxAge) is not null)
            {
                async Task<DateTimeOffset> FindAsync() => parsed.GetValue(verify)
                    ? await RaftArchive.VerifyAsync(options, only, stop)
                    : (await RaftArchive.FindAsync(options, at: null, only, stop)).Date;
                var newest = await progress.GetAsync("Checking the backups", () => TryAsync("fail the check", FindAsync));
                RequireAge(newest, parsed.GetValue(maxAge) is { } age ? BackupText.Duration(age) : null);
                await console.Output.WriteLineAsync(parsed.GetValue(json)
                    ? JsonSerializer.Serialize(new { newest = BackupsText.Time(newest) }, NodeApi.Json)
                    : $"The backups pass the check. Their newest point is {BackupsText.Time(newest)}.", CancellationToken.None);
                return ExitCode.Done;
            }

            var all = await progress.GetAsync(
                "Listing the backups", () => TryAsync("can't be listed", () => RaftArchive.ListAsync(options, stop)));
            BackupHistory[] histories = [.. all.Where(one => one.Number == (only ?? one.Number))];
            if (parsed.GetValue(json)) await console.Output.WriteLineAsync(JsonOf(histories), CancellationToken.None);
            else BackupsText.Write(console.Output, histories);
            var problems = histories.Where(one => one.Problem is not null).Select(one => $"history {one.Number}: {one.Problem}");
            if (string.Join(' ', problems) is { Length: > 0 } why) throw new CommandFailedException(why);
            return histories.Any(one => one.Spans.Count > 0)
                ? ExitCode.Done
                : throw new CommandFailedException($"{options.To} has nothing that can be restored.");
        });
    }

    public static void RequireAge(DateTimeOffset newest, TimeSpan? maxAge)
    {
        var (age, point) = (DateTimeOffset.UtcNow - newest, $"the newest point, {BackupsText.Time(newest)},");
        if (age > maxAge) throw new CommandFailedException($"{point} is {Readable.Duration(age)} old.");
        if (maxAge is not null && age < -ClockError)
            throw new CommandFailedException($"{point} is in the future, so a clock is wrong and its age is unknown.");
    }

    private static async Task<T> TryAsync<T>(string failure, Func<Task<T>> read)
    {
        try
        {
            return await read();
        }
        catch (Exception e) when (e is IOException or InvalidDataException or UnauthorizedAccessException)
        {
            throw new CommandFailedException($"the backups {failure}: {e.Message}");
        }
    }

    private static string JsonOf(IEnumerable<BackupHistory> all)
    {
        var histories = all.Select(one => new
        {
            number = one.Number,
            clusterId = one.Cluster.Value,
            began = BackupsText.Time(one.Began),
            spans = one.Spans.Select(span => new { from = BackupsText.Time(span.From), to = BackupsText.Time(span.To) }),
            bytes = one.Bytes,
            problem = one.Problem,
        });
        return JsonSerializer.Serialize(new { histories }, NodeApi.Json);
    }
}
