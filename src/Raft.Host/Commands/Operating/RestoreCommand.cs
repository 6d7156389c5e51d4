using System.CommandLine;
using Raft.Actors.Backups;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Host.Client;
using Raft.Host.Commands.Shared;
using Raft.Host.Hosting;
using Raft.Host.Rendering;
using Raft.Programs.Configuration;

namespace Raft.Host.Commands.Operating;

/// <summary><c>raft restore</c>: starts a new cluster from a backup. Writes the data folder of its first node.</summary>
internal static class RestoreCommand
{
    /// <summary>Creates the command.</summary>
    /// <param name="variables">The variables of this process, which should be those of the node.</param>
    public static Command Create(Variables variables)
    {
        var file = new Argument<string>("FILE") { Description = "The file that raft backup wrote." };
        var data = new FolderOption("--data", "The data folder of the first node. It must be empty or missing.")
        {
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
        return command.SetReportingAction((parsed, cancellationToken) =>
        {
            var request = new RestoreRequest(
                parsed.GetRequiredValue(data), parsed.GetRequiredValue(members), parsed.GetValue(trust), parsed.GetValue(group),
                floor.Of(parsed));
            return RunAsync(parsed.GetRequiredValue(file), request, variables, parsed.InvocationConfiguration, cancellationToken);
        });
    }

    private static async Task<int> RunAsync(
        string file, RestoreRequest request, Variables variables, InvocationConfiguration console,
        CancellationToken cancellationToken)
    {
        if (!RestoreFolder.IsEmpty(request.Folder))
            throw new CommandFailedException(
                $"{request.Folder} is not empty, and nothing was changed. Name a folder for the new cluster.", ExitCode.BadUsage);
        if (request.Members.Length > ClusterConfiguration.MaxMembers)
            throw new CommandFailedException($"nothing was restored: name up to {ClusterConfiguration.MaxMembers} members.");
        var (self, progress) = (request.Members[0], new Progress(console.Error));
        var plan = NewCluster.Plan(request.Floor, variables, former: []) with { Others = request.Members[1..] };
        void Warn(string warning) => Terminal.WriteLine(console.Error, warning, Tone.Warning);
        OfflineFolder? folder = null;
        try
        {
            await using var given = await progress.GetAsync("Opening the backup", () => Task.FromResult(File.OpenRead(file)));
            using var target = new RestoreFolder(request.Folder);
            NewCluster cluster;
            NodeStatus? leader;
            await using (var backup = await progress.GetAsync("Reading", () => target.SeekableAsync(given, cancellationToken)))
            await using (folder = new(target.Unfinished, variables, request.Group != null || BackupFormat.IsOfService(backup)))
            {
                var groups = await progress.GetAsync(
                    "Verifying the backup", () => VerifyAsync(backup, request, folder, variables, cancellationToken), backup);
                cluster = new NewCluster(folder, [.. groups.Select(group => group.Journal)], plan, console.Output);
                cluster.SetOldJournalsAside(request.Members, kept: null);
                await progress.ShowAsync(
                    "Writing the journal",
                    () => folder.RestoreAsync(self, backup, groups, plan, Warn, cancellationToken),
                    backup);
                leader = await progress.GetAsync("Loading the state", () => folder.BeginAsync(recovery: null, cancellationToken));
            }

            target.Finish();
            cluster.WriteDone(leader, former: []);
            return ExitCode.Done;
        }
        catch (Exception e) when (
            e is IOException or UnauthorizedAccessException or InvalidDataException or FormatException
            || folder?.IsProblem(e) == true)
        {
            throw new CommandFailedException($"nothing was restored: {e.Message}");
        }
    }

    /// <summary>Reads the whole backup, and returns its groups with the names that they will have.</summary>
    private static async Task<VerifiedGroup[]> VerifyAsync(
        Stream backup, RestoreRequest request, OfflineFolder folder, Variables variables, CancellationToken cancellationToken)
    {
        var keys = folder.KeysOf(request.Members[0]) is { } own && !request.IsTrusted ? own : null;
        if (!folder.IsOfService)
        {
            var (header, position) = await RaftBackup.ReadAsync(backup, keys, cancellationToken);
            return [new VerifiedGroup(folder.OwnGroup, header, position)];
        }

        var only = request.Group is null ? null : new GroupJournal(GroupId.Parse(request.Group), JournalCluster: null);
        var groups = await RaftServiceBackup.ReadAsync(backup, only, keys, cancellationToken);
        var (id, journals) = (NewCluster.IdIn(variables, "RAFT_CLUSTER_ID"), NewCluster.IdIn(variables, "RAFT_JOURNAL_CLUSTER"));

        // Whoever names the id of one group replaces that service, and makes no copy for a test. So the others keep theirs, too.
        var keepsIds = groups.Any(group => id?.Covers(group.Header.Cluster) == true);
        return [.. groups.Select(group => group with
        {
            Journal = group.Journal with { JournalCluster = journals ?? group.Journal.JournalCluster },
            ConfiguredId = keepsIds && group.Header.Cluster.IsChosen() ? [group.Header.Cluster] : [],
        })];
    }
}

/// <summary>The arguments of <c>raft restore</c>.</summary>
/// <param name="Folder">The data folder of the first member.</param>
/// <param name="Members">All members.</param>
/// <param name="IsTrusted">Whether a node that signs its log takes the backup without a valid signature.</param>
/// <param name="Group">The group, if the backup is that of one group of a service; otherwise null.</param>
/// <param name="Floor">The new cluster begins above it.</param>
internal sealed record RestoreRequest(string Folder, NodeId[] Members, bool IsTrusted, string? Group, HistoryFloor Floor);
