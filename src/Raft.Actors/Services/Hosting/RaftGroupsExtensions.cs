using Raft.Actors.Backups;
using Raft.Actors.Doctor;
using Raft.Actors.Groups;
using Raft.Actors.Placement;
using Raft.Actors.Protocol;

namespace Raft.Actors.Hosting;

/// <summary>An operator's tasks, for all groups of a service at once.</summary>
public static class RaftGroupsExtensions
{
    /// <summary>
    /// Diagnoses all groups and the processes of their nodes, as <c>raft doctor</c> does. It takes a few seconds if nodes are
    /// down, and changes nothing.
    /// </summary>
    /// <param name="groups">The groups.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>The findings, worst first.</returns>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public static async Task<IReadOnlyList<Finding>> DiagnoseAsync(
        this RaftGroups groups, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(groups);
        return (await ServiceDiagnosis.RunAsync(groups.All, groups.LeftOut, cancellationToken).ConfigureAwait(false)).Findings;
    }

    /// <summary>
    /// Opens one backup of all groups, with every command that was acknowledged before the call. While this process takes the
    /// snapshots, the groups serve commands and queries, but effects, messages between actors and reminders wait.
    /// </summary>
    /// <param name="groups">The groups.</param>
    /// <param name="cancellationToken">Stops waiting, not the snapshots.</param>
    /// <exception cref="RaftGroupException">
    /// A group has no leader or took no snapshot, or a handler that calls other actors takes too long; the message says which.
    /// </exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public static Task<RaftServiceBackup> OpenBackupAsync(this RaftGroups groups, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(groups);
        return new ServiceBackupTaking(groups, node: null, isStale: false).OpenAsync(cancellationToken);
    }

    /// <summary>
    /// Changes the members of one group after the other, and waits until each is done. It skips the groups that have the change
    /// already, so repeat the call after a failure. With placement, a process that is removed is drained; one that is added or
    /// promoted is awaited, and its drain is undone.
    /// </summary>
    /// <param name="groups">The groups.</param>
    /// <param name="change">The change, such as <see cref="MembersChange.Add"/>.</param>
    /// <param name="cancellationToken">Stops before the next group; a change that has begun continues.</param>
    /// <returns>The names of the groups that needed the change. The system group stands for all placed ones.</returns>
    /// <exception cref="MembersRefusedException">The change was refused; the message says why.</exception>
    /// <exception cref="NoAnswerException">A group has no leader, or made no progress for a minute.</exception>
    /// <exception cref="GroupRefusedException">This process can't run one of the groups.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public static async Task<IReadOnlyList<string>> ChangeMembersAsync(
        this RaftGroups groups, MembersChange change, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(groups);
        ArgumentNullException.ThrowIfNull(change);
        return await new LocalMembers(groups).ChangeAsync(change, groups.Placement is not null, cancellationToken)
            .ConfigureAwait(false);
    }

    private sealed class LocalMembers(RaftGroups groups) : ServiceMembers(waits: true)
    {
        protected override TimeSpan Now => groups.Catalog!.Inspection.System.Scheduler.MonotonicClock;

        public override Task SetDrainedAsync(NodeId node, bool isDrained, CancellationToken cancellation) =>
            isDrained ? groups.Placement!.DrainAsync(node, cancellation) : groups.Placement!.UndrainAsync(node, cancellation);

        protected override async Task<(ProcessState? State, string Progress)?> LookAsync(
            NodeId node, CancellationToken cancellation)
        {
            var status = await groups.Placement!.GetStatusAsync(cancellation).ConfigureAwait(false);
            var process = status.Processes.FirstOrDefault(one => one.Node == node);
            return (process?.State, $"{process?.Replicas} {string.Concat(status.Moves)}");
        }

        protected override Task<IEnumerable<string>> ListUnplacedAsync(CancellationToken cancellation) =>
            Task.FromResult(groups.All.Where(served => served.Gateway is null).Select(served => served.Name));

        protected override async Task<bool> ChangeGroupAsync(string group, MembersChange change, CancellationToken cancellation)
        {
            // The group may have been dropped meanwhile.
            if (groups.All.FirstOrDefault(served => served.Name == group)?.Require() is not RaftGroup node) return false;
            try
            {
                return await new MembersCompletion(node, change).RunAsync(cancellation).ConfigureAwait(false);
            }
            catch (RaftGroupException e)
            {
                var why = $"Group {node.Settings.Group}: {e.Message}";
                throw e is MembersRefusedException no ? new MembersRefusedException(no.Refusal, why) : new NoAnswerException(why);
            }
        }
    }
}
