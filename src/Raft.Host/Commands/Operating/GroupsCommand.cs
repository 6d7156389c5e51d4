using System.CommandLine;
using Raft.Actors.AspNetCore.Answers;
using Raft.Host.Client;
using Raft.Host.Commands.Shared;
using Raft.Host.Rendering;

namespace Raft.Host.Commands.Operating;

/// <summary><c>raft groups</c>: lists the Raft groups of a service, and creates and drops them.</summary>
internal static class GroupsCommand
{
    private const string Path = "/api/groups";

    /// <summary>Creates the command with its subcommands list, create and drop.</summary>
    public static Command Create()
    {
        var command = new ClientCommand(
            "groups",
            "Show, create or drop the Raft groups of a service. Without a subcommand, raft groups lists them.",
            "the response of /api/groups");
        command.Does(ListAsync);
        command.AddSubcommand("list", "List the groups: kind, leader, members, commit index, and who does not serve them.")
            .Does(ListAsync);
        AddCreate(command);
        AddDrop(command);
        return command;
    }

    private static async Task ListAsync(ClientCall call, CancellationToken cancellationToken)
    {
        try
        {
            await call.ShowAsync<GroupsAnswer>(Path, GroupsText.Write, cancellationToken).ConfigureAwait(false);
        }
        catch (CommandFailedException e) when (e.IsNotFound)
        {
            throw new CommandFailedException(
                "this node serves a single group. Services that embed Raft can have several: see WithRaftGroups in "
                + "docs/embed.md.");
        }
    }

    private static void AddCreate(ClientCommand groups)
    {
        var name = new Argument<string>("NAME") { Description = "The group's name." };
        var kind = new Option<string>("--kind")
        {
            Description = "The kind of its state machine, as the service names it.",
            Required = true,
        };
        var command = groups.AddSubcommand("create", "Create a group on all nodes, and wait until it has a leader.", name, kind);
        command.Does((call, cancellationToken) => call.PostAsync<GroupAnswer>(
            Path,
            new { name = call.Parsed.GetRequiredValue(name), kind = call.Parsed.GetRequiredValue(kind) },
            GroupsText.WriteCreated,
            cancellationToken));
    }

    private static void AddDrop(ClientCommand groups)
    {
        var name = new Argument<string>("NAME") { Description = "The group's name." };
        var yes = new Option<bool>("--yes") { Description = "Don't ask for confirmation." };
        var command = groups.AddSubcommand(
            "drop",
            "Drop a group and delete its data. Without placement, drop a group that has left the code on each node.",
            name,
            yes);
        command.Does(async (call, cancellationToken) =>
        {
            var group = call.Parsed.GetRequiredValue(name);
            if (!call.Parsed.GetValue(yes))
                await Confirmation.RequireAsync(group, call.Error, cancellationToken).ConfigureAwait(false);
            await call.Api.SendAsync(HttpMethod.Delete, $"{Path}/{Uri.EscapeDataString(group)}", cancellationToken)
                .ConfigureAwait(false);
            if (!call.IsJson) Terminal.WriteLine(call.Out, $"{group} is dropped.", Tone.Good);
        });
    }
}
