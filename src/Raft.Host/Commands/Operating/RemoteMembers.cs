using System.Diagnostics;
using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.Formatting;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Placement;
using Raft.Actors.Protocol;
using Raft.Host.Client;
using Raft.Host.Commands.Shared;
using Raft.Host.Rendering;

namespace Raft.Host.Commands.Operating;

/// <summary>Changes the members of all groups that an address serves.</summary>
/// <param name="call">The invocation.</param>
/// <param name="waits">Whether to wait until the change is done.</param>
internal sealed class RemoteMembers(ClientCall call, bool waits) : ServiceMembers(waits)
{
    private string _told = "";

    protected override TimeSpan Now => Stopwatch.GetElapsedTime(0);

    /// <summary>Runs the command.</summary>
    public async Task RunAsync(MembersChange change, CancellationToken cancellation)
    {
        var found = await ServiceGroups.FindAsync(call.Api, cancellation).ConfigureAwait(false);
        ServiceGroups.WarnIfPartial(call, found);
        var all = call.Api.Group is null && found is { AllGroups: true } ? found : null;
        var isPlaced = all is { Placement: true };
        var wasNeeded = (isPlaced || all?.Groups.Count > 1)
            && (await ChangeAsync(change, isPlaced, cancellation).ConfigureAwait(false)).Count > 0;
        var leaving = change.Kind == MembersChangeKind.Remove ? change.Node : change.Replaced;

        // If no group of several needs the change, the service says why: the name may be mistyped.
        if (!wasNeeded && !isPlaced)
        {
            await new MembersChanging(call, new MembersRequest(change)).RunAsync(Waits, cancellation).ConfigureAwait(false);
            return;
        }

        if (!wasNeeded && leaving is { } node) await SetDrainedAsync(node, isDrained: true, cancellation).ConfigureAwait(false);
        string ResultOf(MembersAnswer now) => !Waits ? "All groups are changing."
            : !isPlaced ? $"All groups have the change. {MembersText.Done(now, change.Node.Value)}"
            : leaving is null ? $"{change.Node} has joined, and takes its share of the replicas."
            : $"{leaving} is drained, and can be stopped.";
        await call.ShowAsync<MembersAnswer>(
            "/api/members", (output, now) => Terminal.WriteLine(output, ResultOf(now), Tone.Good), cancellation)
            .ConfigureAwait(false);
    }

    public override async Task SetDrainedAsync(NodeId node, bool isDrained, CancellationToken cancellation)
    {
        try
        {
            var method = isDrained ? HttpMethod.Put : HttpMethod.Delete;
            await call.Api.SendAsync(method, $"{PlacementCommand.Path}/drained/{node}", cancellation).ConfigureAwait(false);
        }
        catch (CommandFailedException e) when (e.IsNotFound && !e.IsUnknownPath)
        {
            throw new MembersRefusedException(MembersRefusal.NoSuchNode, e.Message);
        }
    }

    /// <summary>The process that responds may be restarting. A drain continues meanwhile.</summary>
    protected override async Task<(ProcessState? State, string Progress)?> LookAsync(NodeId node, CancellationToken cancellation)
    {
        try
        {
            var (now, _) = await call.Api.GetAsync<PlacementAnswer>(PlacementCommand.Path, cancellation).ConfigureAwait(false);
            var process = now.Processes.FirstOrDefault(one => one.NodeId == node.Value);
            ProcessState? state = process is null ? null : Enum.Parse<ProcessState>(process.State, ignoreCase: true);
            var progress = state switch
            {
                ProcessState.Draining => PlacementText.Progress(now, process!),
                ProcessState.Up or ProcessState.Drained => _told,
                _ => $"{node} is not running in this service.",
            };
            if (progress != _told) Terminal.WriteLine(call.Error, _told = progress, Tone.Faint);
            return (state, progress + string.Concat(now.Moves));
        }
        catch (CommandFailedException e) when (e.ExitCode is ExitCode.NotReachable or ExitCode.NotNow)
        {
            return null;
        }
    }

    protected override async Task<IEnumerable<string>> ListUnplacedAsync(CancellationToken cancellation) =>
        (await call.Api.GetAsync<GroupsAnswer>("/api/groups", cancellation).ConfigureAwait(false)).Answer.Groups
            .Where(group => !group.Placed).Select(group => group.Name);

    protected override async Task<bool> ChangeGroupAsync(string group, MembersChange change, CancellationToken cancellation)
    {
        var isAwaited = Waits || group == RaftGroups.SystemGroup;
        call.Api.Group = group;
        try
        {
            var wasNeeded = await new MembersChanging(call, new MembersRequest(change)).EnsureAsync(isAwaited, cancellation)
                .ConfigureAwait(false);
            var how = !wasNeeded ? "has the change already" : isAwaited ? "is changed" : "is changing";
            Terminal.WriteLine(call.Error, Readable.Printable($"Group {group} {how}."), Tone.Faint);
            return wasNeeded;
        }
        catch (CommandFailedException e)
        {
            throw new CommandFailedException($"group {group}: {e.Message} The same command continues here.", e.ExitCode);
        }
        finally
        {
            call.Api.Group = null;
        }
    }
}
