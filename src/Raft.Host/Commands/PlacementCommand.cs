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

    /// <summary>Creates the command with its subcommand plan.</summary>
    public static ClientCommand Create()
    {
        var command = new ClientCommand(
            "placement",
            "Show which process of a service holds and leads which groups, with sizes, load and the moves under way.",
            "the response of the API");
        command.Does(async (call, cancellationToken) =>
        {
            var (placement, text) = await GetAsync<PlacementAnswer>(call, Path, cancellationToken).ConfigureAwait(false);
            await call.PrintAsync(placement, text, PlacementText.Write).ConfigureAwait(false);
        });
        var drain = NodeNamesOption.Create("--drain", "Plan as if these processes were drained, such as n4,n5.");
        var plan = command.AddSubcommand("plan", "Show the moves that the planner would make next, and change nothing.");
        plan.Add(drain);
        plan.Does((call, cancellationToken) => (Task)ShowPlanAsync(call, call.Parsed.GetValue(drain) ?? [], cancellationToken));
        return command;
    }

    /// <summary>Prints and returns the plan without some processes.</summary>
    /// <exception cref="CommandFailedException">The request failed.</exception>
    public static async Task<PlanAnswer> ShowPlanAsync(ClientCall call, NodeId[] drained, CancellationToken cancellationToken)
    {
        var path = $"{Path}/plan?drain={Uri.EscapeDataString(string.Join(',', drained))}";
        var (plan, text) = await GetAsync<PlanAnswer>(call, path, cancellationToken).ConfigureAwait(false);
        await call.PrintAsync(plan, text, PlacementText.WritePlan).ConfigureAwait(false);
        return plan;
    }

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
            await GetAsync<PlacementAnswer>(call, Path, cancellationToken).ConfigureAwait(false);
            throw new CommandFailedException("this address allows no changes: the service must set AllowChanges in MapRaft.");
        }
    }

    /// <summary>Reads a route of the placement.</summary>
    /// <exception cref="CommandFailedException">The request failed, or the server has no such routes.</exception>
    public static async Task<(T Answer, string Text)> GetAsync<T>(
        ClientCall call, string path, CancellationToken cancellationToken)
    {
        try
        {
            return await call.Api.GetAsync<T>(path, cancellationToken).ConfigureAwait(false);
        }
        catch (CommandFailedException e) when (e.IsUnknownPath)
        {
            throw new CommandFailedException(
                "this address shows no placement: name the URL of MapRaft in a service that sets AllGroups there.");
        }
    }
}
