using System.CommandLine;
using Raft.Actors.Protocol;
using Raft.Host.Client;
using Raft.Host.Commands.Shared;
using Raft.Host.Rendering;

namespace Raft.Host.Commands.Operating;

/// <summary><c>raft drain</c>: moves all replicas off a process of a service, or lets it take its share again.</summary>
internal sealed class DrainCommand(ClientCall call, NodeId node)
{
    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var node = MembersCommand.Node("NODE", "The process.");
        var dryRun = new Option<bool>("--dry-run") { Description = "Show the moves, and change nothing." };
        var noWait = new Option<bool>("--no-wait") { Description = "Return as soon as the drain is recorded." };
        var undo = new Option<bool>("--undo") { Description = "Let the process take its share again." };
        var command = new ClientCommand(
            "drain",
            "Move all replicas off a process of a service with placement, and wait until it can be stopped.",
            "the placement at the end, or the plan,")
        {
            node, dryRun, noWait, undo,
        };
        command.Validators.Add(result =>
        {
            if (result.GetValue(dryRun) && result.GetValue(undo)) result.AddError("Use either --dry-run or --undo.");
        });
        return command.Does((call, cancellationToken) =>
        {
            var drain = new DrainCommand(call, new NodeId(call.Parsed.GetRequiredValue(node)));
            return call.Parsed.GetValue(dryRun) ? drain.PlanAsync(cancellationToken)
                : call.Parsed.GetValue(undo) ? drain.UndoAsync(cancellationToken)
                : drain.RunAsync(waits: !call.Parsed.GetValue(noWait), cancellationToken);
        });
    }

    private async Task PlanAsync(CancellationToken cancellationToken)
    {
        var plan = await PlacementCommand.ShowPlanAsync(call, [node], cancellationToken).ConfigureAwait(false);
        if (plan.Problems.Count > 0) throw new CommandFailedException("the plan does not complete the drain.");
    }

    private async Task UndoAsync(CancellationToken cancellationToken)
    {
        await new RemoteMembers(call, waits: false).SetDrainedAsync(node, isDrained: false, cancellationToken)
            .ConfigureAwait(false);
        await ConcludeAsync($"{node} is not drained, and takes its share of the replicas.", cancellationToken)
            .ConfigureAwait(false);
    }

    private async Task RunAsync(bool waits, CancellationToken cancellationToken)
    {
        await new RemoteMembers(call, waits).DrainAsync(node, cancellationToken).ConfigureAwait(false);
        await ConcludeAsync(
            waits ? $"{node} is drained, and can be stopped." : $"{node} is draining: see raft placement.", cancellationToken)
            .ConfigureAwait(false);
    }

    private async Task ConcludeAsync(string sentence, CancellationToken cancellationToken)
    {
        if (!call.IsJson) Terminal.WriteLine(call.Out, sentence, Tone.Good);
        else
            await call.Out.WriteLineAsync(
                await call.Api.SendAsync(HttpMethod.Get, PlacementCommand.Path, cancellationToken), CancellationToken.None);
    }
}
