using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Protocol;
using Raft.Host.Client;
using Raft.Host.Commands.Shared;
using Raft.Host.Rendering;

namespace Raft.Host.Commands.Operating;

/// <summary><c>raft placement</c>: shows where the replicas of a service are, and what the planner would do.</summary>
internal static class PlacementCommand
{
    /// <summary>The path of the placement in the API.</summary>
    public const string Path = "/api/placement";

    /// <summary>Creates the command with its subcommand plan.</summary>
    public static ClientCommand Create()
    {
        var command = new ClientCommand(
            "placement",
            "Show which process of a service holds and leads which groups, with sizes, load and the moves under way.",
            "the response of the API");
        command.Does((call, cancellationToken) => call.ShowAsync<PlacementAnswer>(Path, PlacementText.Write, cancellationToken));
        var drain = NodeNamesOption.Create("--drain", "Plan as if these processes were drained, such as n4,n5.");
        var plan = command.AddSubcommand("plan", "Show the moves that the planner would make next, and change nothing.", drain);
        plan.Does((call, cancellationToken) => (Task)ShowPlanAsync(call, call.Parsed.GetValue(drain) ?? [], cancellationToken));
        return command;
    }

    /// <summary>Prints and returns the plan without some processes.</summary>
    /// <exception cref="CommandFailedException">The request failed.</exception>
    public static Task<PlanAnswer> ShowPlanAsync(ClientCall call, NodeId[] drained, CancellationToken cancellationToken) =>
        call.ShowAsync<PlanAnswer>(
            $"{Path}/plan?drain={Uri.EscapeDataString(string.Join(',', drained))}", PlacementText.WritePlan, cancellationToken);
}
