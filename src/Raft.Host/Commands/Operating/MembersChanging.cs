using Raft.Actors.AspNetCore.Answers;
using Raft.Actors.AspNetCore.Api;
using Raft.Actors.Formatting;
using Raft.Actors.Protocol;
using Raft.Host.Client;
using Raft.Host.Commands.Shared;
using Raft.Host.Rendering;

namespace Raft.Host.Commands.Operating;

/// <summary>A change of the members, as the API expects it.</summary>
internal sealed record MembersRequest(MembersChange Change)
{
    /// <summary>The node that gets or loses its membership.</summary>
    public string Node => Change.Node.Value;

    /// <summary>The voter that <see cref="Node"/> replaces; null if there is none.</summary>
    public string? Replaced => Change.Replaced?.Value;

    /// <summary>What the node is once the change is done, one of <see cref="MembershipName"/>.</summary>
    public string Goal => Change.Kind == MembersChangeKind.Remove ? MembershipName.None
        : Change.Kind == MembersChangeKind.AddLearner ? MembershipName.Learner
        : MembershipName.Voter;

    /// <summary>Whether <see cref="Node"/> may be a node that is not yet a member.</summary>
    public bool IsOfNewNode => Change.Kind is MembersChangeKind.Add or MembersChangeKind.AddLearner;

    /// <summary>Creates the request.</summary>
    /// <param name="awaitsNode">Whether the API waits until the new node has contacted the leader.</param>
    public HttpRequestMessage ToMessage(bool awaitsNode)
    {
        (string Path, JsonContent? Body) to = Change.Kind switch
        {
            MembersChangeKind.Remove => ($"/{Node}", null),
            MembersChangeKind.Promote => ($"/{Node}/promote", JsonContent.Create(new { })),
            MembersChangeKind.Replace => ($"/{Replaced}/replace", JsonContent.Create(new { by = Node })),
            _ => (With("", "learner", Goal == MembershipName.Learner), JsonContent.Create(new { node = Node })),
        };
        var url = With(With($"/api/members{to.Path}", "force", Change.IsForced), "wait", awaitsNode);
        return new(to.Body is null ? HttpMethod.Delete : HttpMethod.Post, url) { Content = to.Body };
    }

    private static string With(string path, string flag, bool isSet) =>
        isSet ? $"{path}{(path.Contains('?', StringComparison.Ordinal) ? '&' : '?')}{flag}=true" : path;
}

/// <summary>Requests a change of the members and follows it until it is done.</summary>
/// <param name="call">The invocation.</param>
/// <param name="request">The change.</param>
internal sealed class MembersChanging(ClientCall call, MembersRequest request)
{
    private const string Path = "/api/members";
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    /// <summary>How long a request may take that waits for the new node, then for the leader, then for its commit.</summary>
    private static readonly TimeSpan WaitingRequest = ApiLimits.ArrivalTimeout + (2 * ApiLimits.MembersTimeout);

    /// <summary>How long a group may take to have a leader again that accepts changes.</summary>
    private static readonly TimeSpan ElectionTimeout = TimeSpan.FromSeconds(15);

    /// <summary>How long the change may make no progress before the command stops waiting.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>Makes the change in one of several groups, unless it is made already, and joins it if it is under way.</summary>
    /// <returns>Whether the group needed it.</returns>
    /// <exception cref="CommandFailedException">The change was refused or cancelled, or makes no progress.</exception>
    public async Task<bool> EnsureAsync(bool waits, CancellationToken cancellationToken)
    {
        var members = await AwaitLeaderAsync(TimeProvider.System.GetTimestamp(), cancellationToken).ConfigureAwait(false)
            ?? (await call.Api.GetAsync<MembersAnswer>(Path, cancellationToken).ConfigureAwait(false)).Answer;
        if (members.Changing is false && IsMade(members)) return false;
        if (!IsUnderWay(members) && !IsMade(members)) await BeginAsync(waits, cancellationToken).ConfigureAwait(false);
        if (waits) await FollowAsync(cancellationToken).ConfigureAwait(false);
        return true;
    }

    /// <summary>Runs the command.</summary>
    /// <param name="waits">Whether to wait until the change is done.</param>
    /// <param name="cancellationToken">Stops waiting, not the change.</param>
    /// <exception cref="CommandFailedException">The change was refused or cancelled, or makes no progress.</exception>
    public async Task RunAsync(bool waits, CancellationToken cancellationToken)
    {
        await BeginAsync(waits, cancellationToken).ConfigureAwait(false);
        var (members, text) = waits
            ? await FollowAsync(cancellationToken).ConfigureAwait(false)
            : await call.Api.GetAsync<MembersAnswer>(Path, cancellationToken).ConfigureAwait(false);
        await call.PrintAsync(members, text, (output, now) => Terminal.WriteLine(
            output,
            waits ? MembersText.Done(now, request.Node) : "The change has begun. raft members shows its progress.",
            Tone.Good)).ConfigureAwait(false);
    }

    /// <summary>
    /// Requests the change, again if a change of leader has prevented it. A leader that stepped down may have passed the change
    /// on, so the next one's refusal counts only if its members don't show the change. The pauses grow, because each request is
    /// a record of the audit trail.
    /// </summary>
    private async Task BeginAsync(bool waits, CancellationToken cancellationToken)
    {
        long? since = null;
        var mayHaveBegun = false;
        for (var pause = Interval; ; pause *= 2)
        {
            try
            {
                await RequestAsync(waits, cancellationToken).ConfigureAwait(false);
                return;
            }
            catch (CommandFailedException e) when (waits && (mayHaveBegun || MayPass(e)))
            {
                mayHaveBegun |= e.ExitCode == ExitCode.OutcomeUnknown;
                since ??= TimeProvider.System.GetTimestamp();
                await Task.Delay(pause, cancellationToken).ConfigureAwait(false);
                var members = await AwaitLeaderAsync(since.Value, cancellationToken).ConfigureAwait(false);
                if (members is not null && mayHaveBegun && (IsUnderWay(members) || IsMade(members))) return;
                if (members is { Changing: false } && MayPass(e) && !IsLate(since.Value)) continue;
                if (!mayHaveBegun || members is not null || e.ExitCode == ExitCode.OutcomeUnknown) throw;
                throw new CommandFailedException(
                    $"{e.Message} An earlier attempt may have begun the change: see raft members.", ExitCode.OutcomeUnknown);
            }
        }
    }

    private static bool MayPass(CommandFailedException failure) =>
        failure.IsUnavailable || failure.IsBusy || failure.ExitCode == ExitCode.OutcomeUnknown;

    private bool IsLate(long since) =>
        TimeProvider.System.GetElapsedTime(since) is var waited && (waited >= ElectionTimeout || waited >= Timeout);

    /// <summary>Returns the members as a leader has them; null if there is none in time.</summary>
    private async Task<MembersAnswer?> AwaitLeaderAsync(long since, CancellationToken cancellationToken)
    {
        while (true)
        {
            var (members, _) = await LookAsync(cancellationToken).ConfigureAwait(false);
            if (members?.Changing is not null) return members;
            if (IsLate(since)) return null;
            await Task.Delay(Interval, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Requests the change, and once more if the node to add has yet to contact the leader.</summary>
    private async Task RequestAsync(bool waits, CancellationToken cancellationToken)
    {
        try
        {
            using var message = request.ToMessage(awaitsNode: false);
            (await call.Api.SendAsync(message, cancellationToken).ConfigureAwait(false)).Dispose();
        }
        catch (CommandFailedException e) when (waits && e.IsNotFound)
        {
            if (!await IsAwaitedAsync(cancellationToken).ConfigureAwait(false)) throw;
            Terminal.WriteLine(call.Error, $"{request.Node} has not contacted the leader yet.", Tone.Faint);
            using var message = request.ToMessage(awaitsNode: true);
            (await call.Api.SendAsync(message, cancellationToken, WaitingRequest).ConfigureAwait(false)).Dispose();
        }
    }

    /// <summary>Returns whether the node that is missing is the one to add, and not the one to remove or to replace.</summary>
    private async Task<bool> IsAwaitedAsync(CancellationToken cancellationToken)
    {
        if (request.Replaced is not { } replaced) return request.IsOfNewNode;
        var (members, _) = await call.Api.GetAsync<MembersAnswer>(Path, cancellationToken).ConfigureAwait(false);
        return members.Nodes.Any(n => n.NodeId == replaced && n.Membership == MembershipName.Voter);
    }

    private async Task<(MembersAnswer Members, string Text)> FollowAsync(CancellationToken cancellationToken)
    {
        var told = "";
        var since = TimeProvider.System.GetTimestamp();
        while (true)
        {
            var (members, text) = await LookAsync(cancellationToken).ConfigureAwait(false);

            // A leader that has removed itself leads until its work has ended.
            var isLeaving = members?.Nodes.Any(n => n.NodeId == members.LeaderId && n.Membership != MembershipName.Voter) == true;
            if (members is { Changing: false } && !isLeaving) return IsDone(members) ? (members, text) : throw Cancelled();
            var progress = members is null ? "" : MembersText.Progress(members, request.Node);
            if (progress.Length > 0 && progress != told)
            {
                Terminal.WriteLine(call.Error, progress, Tone.Faint);
                (told, since) = (progress, TimeProvider.System.GetTimestamp());
            }

            if (TimeProvider.System.GetElapsedTime(since) >= Timeout) throw Stuck();
            await Task.Delay(Interval, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>The node that responds may be the one that goes, or wait for a leader. The change continues meanwhile.</summary>
    private async Task<(MembersAnswer? Members, string Text)> LookAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await call.Api.GetAsync<MembersAnswer>(Path, cancellationToken).ConfigureAwait(false);
        }
        catch (CommandFailedException e) when (e.ExitCode is ExitCode.NotReachable or ExitCode.NotNow)
        {
            return (null, "");
        }
    }

    private bool IsUnderWay(MembersAnswer members)
    {
        var node = members.Nodes.FirstOrDefault(n => n.NodeId == request.Node);
        return request.Goal == MembershipName.None
            ? node?.Membership == MembershipName.Leaving
            : node is { Membership: MembershipName.Joining } or { Learner.WillVote: true };
    }

    private bool IsMade(MembersAnswer members) => IsDone(members) && !members.Nodes.Any(IsReplaced);

    private bool IsReplaced(MemberViewAnswer node) => node.NodeId == request.Replaced && node.Membership == MembershipName.Voter;

    private bool IsDone(MembersAnswer members)
    {
        var membership = members.Nodes.FirstOrDefault(n => n.NodeId == request.Node)?.Membership ?? MembershipName.None;
        return request.Goal == MembershipName.None
            ? membership is MembershipName.None or MembershipName.Removed or MembershipName.Waiting
            : membership == request.Goal;
    }

    private CommandFailedException Cancelled() => new(
        $"the members are no longer changing, but {request.Node} is not in the requested state: another request cancelled the "
        + "change. See raft members.");

    private CommandFailedException Stuck() => new(
        $"the change has begun, but made no progress for {Readable.Duration(Timeout)}. It continues as soon as the nodes can: "
        + "see raft members and raft doctor.",
        ExitCode.OutcomeUnknown);
}
