using System.CommandLine;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Formatting;
using Raft.Actors.Protocol;
using Raft.Host.Client;
using Raft.Host.Rendering;

namespace Raft.Host.Commands;

/// <summary><c>raft drain</c>: moves all replicas off a process of a service, or lets it take its share again.</summary>
internal sealed class DrainCommand(ClientCall call, NodeId node)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    /// <summary>How long the command waits while nothing moves.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var node = new Argument<string>("NODE") { Description = "The process." }.Refusing(Checks.Parses(NodeId.Parse));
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
        command.Does((call, cancellationToken) =>
        {
            var drain = new DrainCommand(call, NodeId.Parse(call.Parsed.GetRequiredValue(node)));
            return call.Parsed.GetValue(dryRun) ? drain.PlanAsync(cancellationToken)
                : call.Parsed.GetValue(undo) ? drain.UndoAsync(cancellationToken)
                : drain.RunAsync(waits: !call.Parsed.GetValue(noWait), cancellationToken);
        }, PlacementCommand.NoRoute);
        return command;
    }

    private async Task PlanAsync(CancellationToken cancellationToken)
    {
        var plan = await PlacementCommand.ShowPlanAsync(call, [node], cancellationToken).ConfigureAwait(false);
        if (plan.Problems.Count > 0) throw new CommandFailedException("the plan does not complete the drain.");
    }

    private async Task UndoAsync(CancellationToken cancellationToken)
    {
        await SendAsync(HttpMethod.Delete, cancellationToken).ConfigureAwait(false);
        await ConcludeAsync($"{node} is not drained, and takes its share of the replicas.", cancellationToken)
            .ConfigureAwait(false);
    }

    private async Task RunAsync(bool waits, CancellationToken cancellationToken)
    {
        await SendAsync(HttpMethod.Put, cancellationToken).ConfigureAwait(false);
        if (waits) await WaitAsync(cancellationToken).ConfigureAwait(false);
        await ConcludeAsync(
            waits ? $"{node} is drained, and can be stopped." : $"{node} is draining: see raft placement.", cancellationToken)
            .ConfigureAwait(false);
    }

    private async Task SendAsync(HttpMethod method, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(method, $"{PlacementCommand.Path}/drained/{Uri.EscapeDataString(node.Value)}");
        await PlacementCommand.ChangeAsync(call, request, timeout: null, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Moves of other processes count as progress, because repairs come before a drain.</summary>
    private async Task WaitAsync(CancellationToken cancellationToken)
    {
        var (told, since) = ("", TimeProvider.System.GetTimestamp());
        IReadOnlyList<MoveAnswer> moves = [];
        while (true)
        {
            if (await LookAsync(cancellationToken).ConfigureAwait(false) is { } placement)
            {
                // A process that is gone for good is forgotten as soon as it is empty.
                var process = placement.Processes.FirstOrDefault(process => process.NodeId == node.Value);
                if (process is null or { State: PlacedProcessAnswer.Drained }) return;
                if (process.State != PlacedProcessAnswer.Draining)
                    throw new CommandFailedException($"{node} is no longer draining: another request has undone the drain.");
                var progress = PlacementText.Progress(placement, process);
                if (progress != told) Terminal.WriteLine(call.Error, progress, Tone.Faint);
                if (progress != told || !placement.Moves.SequenceEqual(moves)) since = TimeProvider.System.GetTimestamp();
                (told, moves) = (progress, placement.Moves);
            }

            if (TimeProvider.System.GetElapsedTime(since) >= Timeout)
                throw new CommandFailedException(
                    $"the drain has begun, but made no progress for {Readable.Duration(Timeout)}. It continues as soon as the "
                    + "processes can: see raft placement and raft placement plan.",
                    ExitCode.OutcomeUnknown);
            await Task.Delay(Interval, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>The process that responds may be restarting. The drain continues meanwhile.</summary>
    private async Task<PlacementAnswer?> LookAsync(CancellationToken cancellationToken)
    {
        try
        {
            return (await GetAsync(cancellationToken).ConfigureAwait(false)).Answer;
        }
        catch (CommandFailedException e) when (e.ExitCode is ExitCode.NotReachable or ExitCode.NotNow)
        {
            return null;
        }
    }

    private async Task ConcludeAsync(string sentence, CancellationToken cancellationToken)
    {
        if (!call.IsJson) Terminal.WriteLine(call.Out, sentence, Tone.Good);
        else await call.Out.WriteLineAsync((await GetAsync(cancellationToken).ConfigureAwait(false)).Text).ConfigureAwait(false);
    }

    private Task<(PlacementAnswer Answer, string Text)> GetAsync(CancellationToken cancellationToken) =>
        call.Api.GetAsync<PlacementAnswer>(PlacementCommand.Path, cancellationToken);
}
