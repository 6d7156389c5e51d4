using Raft.Actors.Formatting;
using Raft.Actors.Groups;
using Raft.Actors.Placement;
using Raft.Actors.Protocol;

namespace Raft.Actors.Hosting;

/// <summary>
/// Changes the members of all groups of a service. A subclass reaches the service: from one of its processes, or over HTTP with
/// requests that earlier releases know.
/// </summary>
/// <param name="waits">Whether to wait until the change is done.</param>
internal abstract class ServiceMembers(bool waits)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    /// <summary>How long a process may take to join, and how long a drain may move nothing.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    protected bool Waits => waits;

    /// <summary>The time on a monotonic clock.</summary>
    protected abstract TimeSpan Now { get; }

    /// <summary>
    /// A new node learns of the created groups from the system group, whose voters are also those of the next one. So that change
    /// is done before the groups are listed again.
    /// </summary>
    /// <returns>The groups that needed the change. The system group stands for all placed ones.</returns>
    public async Task<IReadOnlyList<string>> ChangeAsync(MembersChange change, bool hasPlacement, CancellationToken cancellation)
    {
        const string System = RaftGroups.SystemGroup;
        var wasNeeded = hasPlacement
            ? await ChangeProcessesAsync(change, cancellation).ConfigureAwait(false)
            : (await ListUnplacedAsync(cancellation).ConfigureAwait(false)).Contains(System)
                && await ChangeGroupAsync(System, change, cancellation).ConfigureAwait(false);
        List<string> changed = wasNeeded ? [System] : [];

        // A process without data learns of a service's further groups only once the first one has a leader.
        HashSet<string> done = [System];
        while ((await ListUnplacedAsync(cancellation).ConfigureAwait(false)).Where(done.Add).ToArray() is [_, ..] groups)
        {
            foreach (var group in groups)
            {
                if (await ChangeGroupAsync(group, change, cancellation).ConfigureAwait(false)) changed.Add(group);
            }
        }

        return changed;
    }

    /// <summary>Drains a process. Moves of other processes count as progress, because repairs come before a drain.</summary>
    public async Task DrainAsync(NodeId node, CancellationToken cancellation)
    {
        await SetDrainedAsync(node, isDrained: true, cancellation).ConfigureAwait(false);
        for (var (known, since) = ("", Now); waits; await Pause.ForAsync(Interval, cancellation).ConfigureAwait(false))
        {
            // A process that is gone for good is forgotten as soon as it is empty.
            var (state, progress) = await LookAsync(node, cancellation).ConfigureAwait(false) ?? (ProcessState.Draining, known);
            if (state is null or ProcessState.Drained) return;
            if (state != ProcessState.Draining)
                throw Invalid($"{node} is no longer draining: another request has undone the drain.");
            if (progress != known) (known, since) = (progress, Now);
            if (Now - since >= Timeout)
                throw new NoAnswerException(
                    $"The drain has begun, but made no progress for {Readable.Duration(Timeout)}. It continues as soon as the "
                    + "processes can: see raft placement and raft placement plan.");
        }
    }

    /// <summary>Records a drain, or undoes it.</summary>
    /// <exception cref="MembersRefusedException">There is no such process.</exception>
    public abstract Task SetDrainedAsync(NodeId node, bool isDrained, CancellationToken cancellation);

    /// <summary>Returns the state of a process if it is known, and a text that changes while replicas move.</summary>
    /// <returns>Null if the service can't answer now.</returns>
    protected abstract Task<(ProcessState? State, string Progress)?> LookAsync(NodeId node, CancellationToken cancellation);

    /// <summary>Lists the groups that have a replica in every process.</summary>
    protected abstract Task<IEnumerable<string>> ListUnplacedAsync(CancellationToken cancellation);

    /// <summary>Changes one of those groups, and returns whether it needed that.</summary>
    protected abstract Task<bool> ChangeGroupAsync(string group, MembersChange change, CancellationToken cancellation);

    private static MembersRefusedException Invalid(string why) => new(MembersRefusal.Invalid, why);

    /// <summary>The planner chooses the members of placed groups, so only the processes that it may use change.</summary>
    private async Task<bool> ChangeProcessesAsync(MembersChange change, CancellationToken cancellation)
    {
        async Task<ProcessState?> StateOfAsync(NodeId node) =>
            (await LookAsync(node, cancellation).ConfigureAwait(false) ?? (ProcessState.Silent, "")).State;
        if (change.Kind == MembersChangeKind.AddLearner)
            throw Invalid("With placement, the planner gives the votes, so a process can't be added as a learner.");
        if (change.IsForced) throw Invalid("With placement, a change can't be forced: a replica moves only with a quorum.");
        if (change.Replaced == change.Node) throw Invalid($"{change.Node} can't replace itself.");
        var adds = change.Kind != MembersChangeKind.Remove;
        var isMissing = adds && await StateOfAsync(change.Node).ConfigureAwait(false) != ProcessState.Up;
        var leaving = adds ? change.Replaced : change.Node;
        var state = leaving is { } node ? await StateOfAsync(node).ConfigureAwait(false) : ProcessState.Drained;
        if (isMissing && state is null)
            throw new MembersRefusedException(MembersRefusal.NoSuchNode, $"There is no process {leaving} to replace.");
        if (adds) await JoinAsync(change.Node, cancellation).ConfigureAwait(false);
        if (state is null or ProcessState.Drained) return isMissing;
        await DrainAsync(leaving!.Value, cancellation).ConfigureAwait(false);
        return true;
    }

    /// <summary>A process joins by itself. Undoing its drain succeeds once the planner knows it, also if it has none.</summary>
    private async Task JoinAsync(NodeId node, CancellationToken cancellation)
    {
        for (var (isKnown, end) = (false, Now + Timeout); ; await Pause.ForAsync(Interval, cancellation).ConfigureAwait(false))
        {
            var state = (await LookAsync(node, cancellation).ConfigureAwait(false))?.State;
            if (state is null && waits && Now < end) continue;
            try
            {
                if (!isKnown) await SetDrainedAsync(node, isDrained: false, cancellation).ConfigureAwait(false);
                isKnown = true;
            }
            catch (MembersRefusedException e) when (e.Refusal == MembersRefusal.NoSuchNode && waits && Now < end)
            {
                continue;
            }

            if (state == ProcessState.Up || !waits) return;
            if (Now >= end) throw new NoAnswerException($"{node} is not up. It takes its share as soon as you start it.");
        }
    }
}
