using Raft.Actors.Backups;
using Raft.Actors.Doctor;
using Raft.Actors.Groups;
using Raft.Actors.Membership;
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
        return (await ServiceDiagnosis.RunAsync(groups.All, cancellationToken).ConfigureAwait(false)).Findings;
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
    /// already, so repeat the call after a failure.
    /// </summary>
    /// <param name="groups">The groups.</param>
    /// <param name="change">The change, such as <see cref="MembersChange.Add"/>.</param>
    /// <param name="cancellationToken">Stops before the next group; a change that has begun continues.</param>
    /// <returns>The names of the groups that needed the change.</returns>
    /// <exception cref="MembersRefusedException">A group refused the change, or the service uses placement.</exception>
    /// <exception cref="NoAnswerException">A group has no leader, or made no progress for a minute.</exception>
    /// <exception cref="GroupRefusedException">This process can't run one of the groups.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public static async Task<IReadOnlyList<string>> ChangeMembersAsync(
        this RaftGroups groups, MembersChange change, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(groups);
        ArgumentNullException.ThrowIfNull(change);
        if (groups.Placement is not null) throw new MembersRefusedException(MembersRefusal.Invalid, MembersPolicy.LeftToPlanner);
        var changed = new List<string>();

        // A new node learns of the created groups from the system group, whose voters are also those of the next one.
        if (groups.Catalog is { } system && await ChangeAsync(system, change, cancellationToken).ConfigureAwait(false))
            changed.Add(RaftGroups.SystemGroup);
        foreach (var served in groups.All.Where(served => served.Group is null || served.Group != groups.Catalog))
        {
            if (await ChangeAsync((RaftGroup)served.Require(), change, cancellationToken).ConfigureAwait(false))
                changed.Add(served.Name);
        }

        return changed;
    }

    private static async Task<bool> ChangeAsync(RaftGroup group, MembersChange change, CancellationToken cancellationToken)
    {
        try
        {
            return await new MembersCompletion(group, change).RunAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (RaftGroupException e)
        {
            var why = $"Group {group.Settings.Group}: {e.Message}";
            throw e is MembersRefusedException no ? new MembersRefusedException(no.Refusal, why) : new NoAnswerException(why);
        }
    }
}
