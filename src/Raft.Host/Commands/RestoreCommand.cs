using System.CommandLine;
using Raft.Actors.Protocol;
using Raft.Host.Client;
using Raft.Host.Hosting;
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
            Required = true,
        };
        var members = NodeNamesOption.Create(
            "--members",
            "All members of the new cluster, such as n1,n2,n3. The first one gets the data folder; start the others with empty "
            + "folders.");
        members.Required = true;
        var trust = new Option<bool>("--trust") { Description = "With RAFT_SIGN_LOG: accept a backup with no valid signature." };
        var command = new Command(
            "restore",
            "Start a new cluster from a backup. Don't use it for a single node of a running cluster: raft members replace does "
            + "that.")
        {
            file,
            data,
            members,
            trust,
        };
        command.SetAction((parsed, cancellationToken) =>
        {
            var console = parsed.InvocationConfiguration;
            return ClientCommand.ReportAsync(
                console,
                () => RunAsync(
                    parsed.GetRequiredValue(file),
                    parsed.GetRequiredValue(data),
                    parsed.GetRequiredValue(members),
                    parsed.GetValue(trust),
                    variables,
                    console,
                    cancellationToken),
                cancellationToken);
        });
        return command;
    }

    private static async Task<int> RunAsync(
        string file, string folder, NodeId[] members, bool isTrusted, Variables variables, InvocationConfiguration console,
        CancellationToken cancellationToken)
    {
        if (Directory.Exists(folder) && Directory.EnumerateFileSystemEntries(folder).Any())
            throw new CommandFailedException(
                $"{folder} is not empty, and nothing was changed. Name a folder for the new cluster.", ExitCode.BadUsage);

        // The folder appears when it is complete, so that nobody starts a node on half of a state.
        var unfinished = $"{folder.TrimEnd('/')}.unfinished";
        try
        {
            if (Directory.Exists(unfinished)) Directory.Delete(unfinished, recursive: true);
            await using (var backup = File.OpenRead(file))
                await OfflineNode.RestoreAsync(unfinished, members[0], variables, backup, isTrusted, cancellationToken)
                    .ConfigureAwait(false);
            var others = members[1..];
            var node = await RecoverCommand.RecoverAsync(unfinished, others, variables, cancellationToken).ConfigureAwait(false);
            if (Directory.Exists(folder)) Directory.Delete(folder);
            Directory.Move(unfinished, folder);
            RecoverCommand.WriteDone(console.Output, folder, node, others, variables);
            return ExitCode.Done;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new CommandFailedException($"nothing was restored: {e.Message}");
        }
    }
}
