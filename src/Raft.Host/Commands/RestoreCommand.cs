using System.CommandLine;
using Raft.Actors.Backups;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Host.Client;
using Raft.Host.Hosting;
using Raft.Host.Rendering;
using Raft.Programs.Configuration;

namespace Raft.Host.Commands;

/// <summary><c>raft restore</c>: starts a new cluster from a backup. Writes the data folder of its first node.</summary>
internal static class RestoreCommand
{
    /// <summary>Creates the command.</summary>
    /// <param name="variables">The variables of this process, which should be those of the node.</param>
    public static Command Create(Variables variables)
    {
        var file = new Argument<string>("FILE") { Description = "The file that raft backup wrote." };
        var data = new Option<string>("--data")
        {
            Description = "The data folder of the first node. It must be empty or missing.",
            CustomParser = FolderOption.Parse,
            Required = true,
        };
        var members = NodeNamesOption.Create(
            "--members",
            "All members of the new cluster, such as n1,n2,n3. The first one gets the data folder; start the others with empty "
            + "folders.");
        members.Required = true;
        var trust = new Option<bool>("--trust") { Description = "With RAFT_SIGN_LOG: accept a backup with no valid signature." };
        var group = new Option<string>("--group") { Description = "For a backup of one group of a service: the group's name." };
        var floor = new FloorOptions();
        var command = new Command(
            "restore",
            "Start a new cluster from a backup. Don't use it for a single node of a running cluster: raft members replace does "
            + "that.")
        {
            file,
            data,
            members,
            trust,
            group,
            floor.Index,
            floor.Term,
        };
        command.SetAction((parsed, cancellationToken) =>
        {
            var console = parsed.InvocationConfiguration;
            var request = new RestoreRequest(
                parsed.GetRequiredValue(data), parsed.GetRequiredValue(members), parsed.GetValue(trust), parsed.GetValue(group),
                floor.Of(parsed));
            return ClientCommand.ReportAsync(
                console,
                () => RunAsync(parsed.GetRequiredValue(file), request, variables, console, cancellationToken),
                cancellationToken);
        });
        return command;
    }

    private static async Task<int> RunAsync(
        string file, RestoreRequest request, Variables variables, InvocationConfiguration console,
        CancellationToken cancellationToken)
    {
        var (folder, members, isTrusted, group, floor) = request;
        var progress = new Progress(console.Error);
        if (!RestoreFolder.IsEmpty(folder))
            throw new CommandFailedException(
                $"{folder} is not empty, and nothing was changed. Name a folder for the new cluster.", ExitCode.BadUsage);

        try
        {
            await using var backup = await progress.GetAsync("Opening the backup", () => Task.FromResult(File.OpenRead(file)));
            if (group is not null || (backup.CanSeek && BackupFormat.IsOfService(backup)))
            {
                await ServiceFolderCommands.RestoreAsync(backup, request, variables, console, cancellationToken)
                    .ConfigureAwait(false);
                return ExitCode.Done;
            }

            using var target = new RestoreFolder(folder);
            var unfinished = new OfflineFolder(target.Unfinished, variables);
            var cluster = new NewCluster(unfinished, NewCluster.Plan(members[1..], floor, variables, former: []));
            await progress.ShowAsync(
                "Verifying the backup", () => unfinished.VerifyAsync(members[0], backup, isTrusted, cancellationToken), backup);
            cluster.SetOldJournalsAside(kept: null, console.Output);
            await progress.ShowAsync(
                "Writing the journal", () => unfinished.RestoreAsync(members[0], backup, isTrusted, cancellationToken), backup);
            var node = await cluster.BeginAsync(console, cancellationToken).ConfigureAwait(false);
            target.Finish();
            cluster.WriteDone(console.Output, node, former: []);
            return ExitCode.Done;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new CommandFailedException($"nothing was restored: {e.Message}");
        }
    }
}

/// <summary>The arguments of <c>raft restore</c>.</summary>
/// <param name="Folder">The data folder of the first member.</param>
/// <param name="Members">All members.</param>
/// <param name="IsTrusted">Whether a node that signs its log takes the backup without a valid signature.</param>
/// <param name="Group">The group, if the backup is that of one group of a service; otherwise null.</param>
/// <param name="Floor">The new cluster begins above it.</param>
internal sealed record RestoreRequest(string Folder, NodeId[] Members, bool IsTrusted, string? Group, HistoryFloor Floor);
