using System.CommandLine;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Host.Commands.Shared;
using Raft.Host.Rendering;

namespace Raft.Host.Commands.Operating;

/// <summary><c>raft members</c>: shows the members of the group and the other processes, and changes the members.</summary>
internal static class MembersCommand
{
    /// <summary>Creates the command with its subcommands list, add, promote, remove and replace.</summary>
    public static Command Create()
    {
        var command = new ClientCommand(
            "members",
            "Show or change the members of the group. Without a subcommand, raft members lists them.",
            "the response of /api/members");
        command.WithGroupOption("all for a change, else that of the URL").Does(ListAsync);
        var list = command.AddSubcommand(
            "list",
            "List the members: role, replication lag, last contact, and the member's process in the Akka cluster.");
        list.Does(ListAsync);
        AddAdd(command);
        AddChange(
            command, "promote", "Give a learner a vote as soon as it has caught up.", "The learner.", MembersChange.Promote);
        AddChange(command, "remove", "Remove a member, running or not.", "The member to remove.", MembersChange.Remove);
        AddReplace(command);
        return command;
    }

    private static async Task ListAsync(ClientCall call, CancellationToken cancellationToken)
    {
        var (members, text) = await call.Api.GetAsync<MembersAnswer>("/api/members", cancellationToken).ConfigureAwait(false);
        var needsAdvice = !call.IsJson && members.Nodes.Any(node => !node.HasVote);
        var found = needsAdvice ? await ServiceGroups.FindAsync(call.Api, cancellationToken).ConfigureAwait(false) : null;
        var name = call.Api.Group ?? found?.DefaultGroup;
        var isPlaced = found is { Placement: true }
            && (name == RaftGroups.SystemGroup || found.Groups.Any(group => group.Name == name && group.Placed));
        await call.PrintAsync(members, text, (output, now) => MembersText.Write(output, now, isPlaced)).ConfigureAwait(false);
    }

    private static void AddAdd(ClientCommand members)
    {
        var node = Node("NODE", "The node to add. It must be running and have no cluster.");
        var learner = new Option<bool>("--learner")
        {
            Description = "Add it without a vote, until raft members promote gives it one.",
        };
        var command = members.AddSubcommand("add", "Add a node. It gets a vote as soon as it has caught up.", node, learner);
        DoesChange(command, parsed => new(
            parsed.GetValue(learner) ? MembersChangeKind.AddLearner : MembersChangeKind.Add, new(parsed.GetRequiredValue(node))));
    }

    private static void AddReplace(ClientCommand members)
    {
        var old = Node("OLD", "The voter to replace. It may already be gone.");
        var by = Node("NEW", "The node that takes its place: a learner, or a running node without a cluster.");
        var command = members.AddSubcommand(
            "replace", "Replace a voter with another node once that node has caught up.", old, by);
        DoesChange(command, parsed => MembersChange.Replace(new(parsed.GetRequiredValue(old)), new(parsed.GetRequiredValue(by))));
    }

    private static void AddChange(
        ClientCommand members, string name, string description, string ofNode, Func<NodeId, MembersChange> change)
    {
        var node = Node("NODE", ofNode);
        var command = members.AddSubcommand(name, description, node);
        DoesChange(command, parsed => change(new(parsed.GetRequiredValue(node))));
    }

    private static void DoesChange(ClientCommand command, Func<ParseResult, MembersChange> change)
    {
        var force = new Option<bool>("--force")
        {
            Description = "Make the change even if too few of the remaining voters respond. Writes then wait for the others.",
        };
        var noWait = new Option<bool>("--no-wait")
        {
            Description = "Return as soon as the change is certain to be made, instead of showing its progress until it is done.",
        };
        command.Add(force);
        command.Add(noWait);
        command.Does((call, cancellationToken) => new RemoteMembers(call, waits: !call.Parsed.GetValue(noWait))
            .RunAsync(change(call.Parsed) with { IsForced = call.Parsed.GetValue(force) }, cancellationToken));
    }

    /// <summary>Creates an argument that names a node in a URL.</summary>
    public static Argument<string> Node(string name, string description)
    {
        var node = new Argument<string>(name) { Description = description };
        node.CompletionSources.Add(NodeNames.Complete);
        return node.Refusing(Checks.Parses(NodeId.Parse)).Refusing(
            text => text is "." or ".." ? $"A node called '{text}' can't be named over HTTP, because every URL drops it." : null);
    }
}
