using System.CommandLine;
using Raft.Actors.Groups;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Host.Client;
using Raft.Host.Hosting;
using Raft.Host.Rendering;
using Raft.Programs.Configuration;

namespace Raft.Host.Commands;

/// <summary>
/// <c>raft recover</c>: continues a cluster without a majority of its voters, which are gone for good. Works on the data folder
/// of a stopped node.
/// </summary>
internal static class RecoverCommand
{
    /// <summary>Creates the command.</summary>
    /// <param name="variables">The variables of this process, which should be those of the node.</param>
    public static Command Create(Variables variables)
    {
        var data = new Option<string>("--data")
        {
            Description = "The data folder of the node, which must be stopped. Default: RAFT_DATA, or data.",
            DefaultValueFactory = FolderOption.From(variables, "RAFT_DATA", "data"),
            CustomParser = FolderOption.Parse,
        };
        var members = NodeNamesOption.Create(
            "--members",
            "The members from now on, such as n1,n4,n5: this node, and nodes that will start with empty folders. Without it the "
            + "command changes nothing and shows what the node has.");
        var yes = new Option<bool>("--yes") { Description = "Don't ask for confirmation." };
        var (floor, abandon) = (new FloorOptions(), AbandonOption());
        var command = new Command(
            "recover",
            "Continue a cluster from one node after a majority of its voters is gone for good. Acknowledged writes can be lost.")
        {
            data,
            members,
            yes,
            floor.Index,
            floor.Term,
            abandon,
        };
        var online = new OnlineRecovery(command, yes);
        command.SetAction((parsed, cancellationToken) =>
        {
            var console = parsed.InvocationConfiguration;
            if (online.IsMeant(parsed))
                return ClientCommand.ReportAsync(
                    console, () => online.RunAsync(parsed, variables, cancellationToken), cancellationToken);
            var request = new RecoverRequest(parsed.GetRequiredValue(data), parsed.GetValue(members) ?? [], parsed.GetValue(yes))
            {
                Floor = floor.Of(parsed),
                Abandoned = parsed.GetValue(abandon) ?? [],
            };
            return ClientCommand.ReportAsync(
                console, () => RunAsync(request, variables, console, cancellationToken), cancellationToken);
        });
        return command;
    }

    private static Option<GroupId[]> AbandonOption() => new("--abandon")
    {
        Description = "Groups of a service to give up for good, such as a,b, because no node has a usable replica of them.",
        HelpName = "GROUPS",
        CustomParser = result =>
        {
            string[] names = [.. result.Tokens.SelectMany(token => token.Value.Split(',', StringSplitOptions.TrimEntries))];
            if (!names.All(name => NameRule.IsValid(name))) result.AddError("--abandon takes the ids of groups, such as a,b.");
            return [.. names.Select(name => new GroupId(name))];
        },
    };

    private static async Task<int> RunAsync(
        RecoverRequest request, Variables variables, InvocationConfiguration console, CancellationToken cancellationToken)
    {
        if (DataFolder.IsOfService(request.Folder))
        {
            await ServiceFolderCommands.RecoverAsync(request, variables, console, cancellationToken)
                .ConfigureAwait(false);
            return ExitCode.Done;
        }

        if (request.Abandoned.Count > 0)
            throw new CommandFailedException("--abandon needs the folder of a service.", ExitCode.BadUsage);
        var folder = new OfflineFolder(request.Folder, variables);
        var before = await new Progress(console.Error).GetAsync("Reading the journal", () => ReadAsync(folder, cancellationToken))
            .ConfigureAwait(false);
        RecoverText.WriteState(console.Output, before);
        if (request.Members.Count == 0)
        {
            RecoverText.WriteSteps(console.Output, before, request.Folder);
            return ExitCode.Done;
        }

        var others = await request.ConfirmAsync([before], console.Output, cancellationToken).ConfigureAwait(false);
        var recovery = NewCluster.Plan(others, request.Floor, variables, [before]);
        var cluster = new NewCluster(folder, recovery);
        cluster.SetOldJournalsAside(kept: before.NodeId, console.Output);
        try
        {
            var node = await cluster.BeginAsync(console, cancellationToken).ConfigureAwait(false);
            cluster.WriteDone(console.Output, node, before.Members.Select(m => m.NodeId));
            return ExitCode.Done;
        }
        catch (IOException e)
        {
            throw new CommandFailedException(
                $"{e.Message} Run the command without --members to see whether it already belongs to cluster "
                + $"{recovery.Cluster}. Keep its data.",
                ExitCode.OutcomeUnknown);
        }
    }

    private static async Task<NodeStatus> ReadAsync(OfflineFolder folder, CancellationToken cancellationToken)
    {
        try
        {
            return await folder.ReadAsync(verifier: null, cancellationToken).ConfigureAwait(false);
        }
        catch (NodeDownException e)
        {
            throw new CommandFailedException($"nothing was changed: {e.Message}");
        }
    }
}

/// <summary>The arguments of <c>raft recover</c>.</summary>
/// <param name="Folder">The data folder.</param>
/// <param name="Members">The members from now on; none to change nothing.</param>
/// <param name="IsConfirmed">Whether the operator has confirmed already.</param>
internal sealed record RecoverRequest(string Folder, IReadOnlyList<NodeId> Members, bool IsConfirmed)
{
    public HistoryFloor Floor { get; init; }

    /// <summary>The groups that the operator gives up.</summary>
    public IReadOnlyList<GroupId> Abandoned { get; init; } = [];

    /// <summary>Checks the request against what the folder has of each group, and asks the operator.</summary>
    /// <returns>The other members.</returns>
    /// <exception cref="CommandFailedException">The request is wrong or needless, or the operator declined.</exception>
    public async Task<NodeId[]> ConfirmAsync(NodeStatus[] groups, TextWriter output, CancellationToken cancellationToken)
    {
        var node = groups[0].NodeId;
        if (!Members.Contains(node))
            throw new CommandFailedException(
                $"--members does not name {node}, whose data continues the cluster.", ExitCode.BadUsage);
        if (groups.All(group => group.Members is [var only] && only.NodeId == node && !group.AwaitsReadmission))
            throw new CommandFailedException($"{node} is already the only voter, so it needs no other node: start it.");
        var others = Members.Where(m => m != node).ToArray();
        RecoverText.WriteConsequences(output, groups[0], others);
        if (Abandoned.Count > 0)
            await output.WriteLineAsync($"Lost, unless {node} has them: {string.Join(", ", Abandoned)}.").ConfigureAwait(false);
        return IsConfirmed || await Confirmation.IsGivenAsync(node.Value, output, cancellationToken).ConfigureAwait(false)
            ? others
            : throw new CommandFailedException("nothing was changed.");
    }
}
