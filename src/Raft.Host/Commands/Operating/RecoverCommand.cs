using System.CommandLine;
using Raft.Actors.Backups;
using Raft.Actors.Configuration;
using Raft.Actors.Membership;
using Raft.Actors.Protocol;
using Raft.Host.Client;
using Raft.Host.Commands.Shared;
using Raft.Host.Hosting;
using Raft.Host.Rendering;
using Raft.Programs.Configuration;

namespace Raft.Host.Commands.Operating;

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
        var data = new FolderOption("--data", "The data folder of the node, which must be stopped. Default: RAFT_DATA, or data.")
        {
            DefaultValueFactory = FolderOption.From(variables, "RAFT_DATA", "data"),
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
        var online = new OnlineRecovery(command, yes, floor);
        return command.SetReportingAction((parsed, cancellationToken) =>
        {
            if (online.IsMeant(parsed)) return online.RunAsync(parsed, cancellationToken);
            var request = new RecoverRequest(parsed.GetRequiredValue(data), parsed.GetValue(members) ?? [], parsed.GetValue(yes))
            {
                Floor = floor.Of(parsed),
                Abandoned = parsed.GetValue(abandon) ?? [],
            };
            return RunAsync(request, variables, parsed.InvocationConfiguration, cancellationToken);
        });
    }

    private static Option<GroupId[]> AbandonOption() => new("--abandon")
    {
        Description = "Groups of a service to give up for good, such as a,b, because no node has a journal of them.",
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
        await using var folder = new OfflineFolder(request.Folder, variables, DataFolder.IsOfService(request.Folder));
        if (request.Abandoned.Count > 0 && !folder.IsOfService)
            throw new CommandFailedException("--abandon needs the folder of a service.", ExitCode.BadUsage);
        var (output, progress) = (console.Output, new Progress(console.Error));
        try
        {
            var groups = await progress.GetAsync("Reading the journal", () => folder.ReadAsync(null, cancellationToken));
            NodeStatus[] usable = [.. groups.Select(group => group.Status).OfType<NodeStatus>()];
            if (folder.IsOfService) RecoverText.WriteGroups(output, folder.Node, groups);
            else if (usable is [var only]) RecoverText.WriteState(output, only);
            if (usable.Length == 0)
                throw new CommandFailedException($"nothing was changed: no group can continue from here: {groups[0].Problem}.");
            var plan = new ClusterRecovery(JournalImport.NewClusterId(), []) { Abandoned = request.Abandoned };
            var loss = await progress.GetAsync(
                "Looking for missing groups", () => folder.WhyIncompleteAsync(plan).WaitAsync(cancellationToken));
            loss ??= usable.Where(group => group is { HasLostState: true, StoreAhead: null }).Select(RecoverText.WithoutState)
                .FirstOrDefault();
            if (request.Members.Count == 0 && loss is null) RecoverText.WriteSteps(output, usable[0], request.Folder);
            else if (request.Members.Count == 0) Terminal.WriteLine(output, $"Nothing was changed. {loss}.", Tone.Warning);
            else if (loss is not null) throw new CommandFailedException($"nothing was changed: {loss}.");
            else await RecoverAsync(request, folder, usable, variables, console, cancellationToken);
            return ExitCode.Done;
        }
        catch (Exception e) when (folder.IsProblem(e))
        {
            throw new CommandFailedException($"nothing was recovered: {e.Message}");
        }
    }

    private static async Task RecoverAsync(
        RecoverRequest request, OfflineFolder folder, NodeStatus[] groups, Variables variables, InvocationConfiguration console,
        CancellationToken cancellationToken)
    {
        var history = new NewHistory(DateTimeOffset.UtcNow, request.Floor);
        if (history.WarningAfter(groups.Max(group => group.LastLogIndex), groups.Max(group => group.Term)) is { } warning)
            Terminal.WriteLine(console.Error, warning, Tone.Warning);
        var plan = NewCluster.Plan(request.Floor, variables, groups) with
        {
            Others = await request.ConfirmAsync(groups, console.Output, cancellationToken),
            Abandoned = request.Abandoned,
        };
        if (folder.IsOfService)
        {
            // The request stays in the folder, so it must say whom it concerns, and expire.
            var now = DateTimeOffset.FromUnixTimeSeconds(DateTimeOffset.UtcNow.ToUnixTimeSeconds());
            plan = plan with { Node = folder.Node, Former = [.. groups.Select(g => g.ClusterId).Distinct()], DecidedAt = now };
            if (plan.WhyUnsafe() is { } why) throw new RaftConfigurationException(why);
        }

        var journals = folder.Groups.IntersectBy(groups.Select(group => group.GroupId), journal => journal.Group);
        var cluster = new NewCluster(folder, [.. journals], plan, console.Output);
        cluster.SetOldJournalsAside(request.Members, kept: folder.Node);
        try
        {
            var leader = await new Progress(console.Error)
                .GetAsync("Saving the state as a new cluster", () => folder.BeginAsync(plan, cancellationToken));
            cluster.WriteDone(leader, groups.SelectMany(group => group.Members).Select(member => member.NodeId));
        }
        catch (IOException e) when (!folder.IsOfService)
        {
            throw new CommandFailedException(
                $"{e.Message} Run the command without --members to see whether it already belongs to cluster {plan.Cluster}. "
                + "Keep its data.",
                ExitCode.OutcomeUnknown);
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
        if (groups.All(group => group.Members is [var only] && only.NodeId == node
            && group is { AwaitsReadmission: false, StoreAhead: null }))
            throw new CommandFailedException($"{node} is already the only voter, so it needs no other node: start it.");
        var others = Members.Where(m => m != node).ToArray();
        RecoverText.WriteConsequences(output, groups[0], others);
        if (Abandoned.Count > 0)
            await output.WriteLineAsync(
                $"Lost, unless {node} has them: {string.Join(", ", Abandoned)}.", CancellationToken.None).ConfigureAwait(false);
        if (!IsConfirmed) await Confirmation.RequireAsync(node.Value, output, cancellationToken).ConfigureAwait(false);
        return others;
    }
}
