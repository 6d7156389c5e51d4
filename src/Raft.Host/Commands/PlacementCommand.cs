using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Protocol;
using Raft.Host.Client;
using Raft.Host.Rendering;

namespace Raft.Host.Commands;

/// <summary><c>raft placement</c>: shows where the replicas of a service are, and what the planner would do.</summary>
internal static class PlacementCommand
{
    /// <summary>The path of the placement in the API.</summary>
    public const string Path = "/api/placement";

    /// <summary>What to say if the server lacks that path.</summary>
    public const string NoRoute =
        "this address shows no placement: name the URL of MapRaft in a service that sets AllGroups there.";

    /// <summary>Creates the command with its subcommand plan.</summary>
    public static ClientCommand Create()
    {
        var command = new ClientCommand(
            "placement",
            "Show which process of a service holds and leads which groups, with sizes, load and the moves under way.",
            "the response of the API");
        command.Does((call, token) => call.ShowAsync<PlacementAnswer>(Path, PlacementText.Write, token), NoRoute);
        var drain = NodeNamesOption.Create("--drain", "Plan as if these processes were drained, such as n4,n5.");
        var plan = command.AddSubcommand("plan", "Show the moves that the planner would make next, and change nothing.", drain);
        plan.Does((call, token) => ShowPlanAsync(call, call.Parsed.GetValue(drain) ?? [], token), NoRoute);
        return command;
    }

    /// <summary>Prints and returns the plan without some processes.</summary>
    /// <exception cref="CommandFailedException">The request failed.</exception>
    public static Task<PlanAnswer> ShowPlanAsync(ClientCall call, NodeId[] drained, CancellationToken cancellationToken) =>
        call.ShowAsync<PlanAnswer>(
            $"{Path}/plan?drain={Uri.EscapeDataString(string.Join(',', drained))}", PlacementText.WritePlan, cancellationToken);

    /// <summary>Sends a request that changes the placement.</summary>
    /// <exception cref="CommandFailedException">The request failed, or the server has no such route.</exception>
    public static async Task ChangeAsync(
        ClientCall call, HttpRequestMessage request, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        try
        {
            (await call.Api.SendAsync(request, cancellationToken, timeout).ConfigureAwait(false)).Dispose();
        }
        catch (CommandFailedException e) when (e.IsUnknownPath)
        {
            // If there is no placement here at all, this says so.
            await call.Api.GetAsync<PlacementAnswer>(Path, cancellationToken).ConfigureAwait(false);
            throw new CommandFailedException("this address allows no changes: the service must set AllowChanges in MapRaft.");
        }
    }
}
