using System.CommandLine;
using Raft.Actors.AspNetCore.Answers;
using Raft.Host.Client;
using Raft.Host.Commands.Shared;
using Raft.Host.Rendering;

namespace Raft.Host.Commands.Operating;

/// <summary><c>raft effects</c>: lists the effects that a service can't deliver, and drops one.</summary>
internal static class EffectsCommand
{
    private const string Path = "/api/effects";

    /// <summary>Creates the command with its subcommand drop.</summary>
    public static Command Create()
    {
        var group = new Option<string>("--group")
        {
            Description = "Another group of the service than the one at the URL.",
            Recursive = true,
        };
        var command = new ClientCommand(
            "effects",
            "Show the effects that a service can't deliver, or drop one. Ask the process of the group's leader.",
            "the response of /api/effects")
        {
            group,
        };
        string Query(ClientCall call) => call.Parsed.GetValue(group) is { } name ? $"?group={Uri.EscapeDataString(name)}" : "";
        command.Does((call, cancellationToken) => ListAsync(call, Query(call), cancellationToken));

        var id = new Argument<string>("ID") { Description = "The effect, as raft effects lists it." };
        var drop = command.AddSubcommand("drop", "Give up an effect, as if it was delivered. This can't be undone.", id);
        drop.Does((call, cancellationToken) => DropAsync(call, call.Parsed.GetRequiredValue(id), Query(call), cancellationToken));
        return command;
    }

    private static async Task ListAsync(ClientCall call, string query, CancellationToken cancellationToken)
    {
        try
        {
            await call.ShowAsync<EffectsAnswer>(Path + query, EffectsText.Write, cancellationToken).ConfigureAwait(false);
        }
        catch (CommandFailedException e) when (e.IsNotFound && query.Length == 0)
        {
            throw new CommandFailedException("this node has no effects. Services that embed Raft can: see docs/embed.md.");
        }
    }

    private static async Task DropAsync(ClientCall call, string id, string query, CancellationToken cancellationToken)
    {
        if (!Guid.TryParse(id, out var effect))
            throw new CommandFailedException($"'{id}' is not the id of an effect. See raft effects.", ExitCode.BadUsage);
        await call.Api.SendAsync(HttpMethod.Delete, $"{Path}/{effect}{query}", cancellationToken).ConfigureAwait(false);
        if (!call.IsJson) Terminal.WriteLine(call.Out, $"Effect {effect} is dropped.", Tone.Good);
    }
}
