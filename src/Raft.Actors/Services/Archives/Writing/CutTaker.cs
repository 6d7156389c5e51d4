using Raft.Actors.Groups;
using Raft.Actors.Protocol;

namespace Raft.Actors.Archives.Writing;

/// <summary>
/// Finds what all groups had committed at one instant (docs/design/archive.md). It reads each commit index before and after that
/// instant. If several groups are busy, their leaders hold commits in between, or the two would never be equal.
/// </summary>
/// <param name="service">The groups.</param>
/// <param name="tags">The polls exchange them.</param>
/// <param name="archivedOf">Returns up to which entry the archive has a group's log.</param>
internal sealed class CutTaker(IArchivedService service, ArchiveTags tags, Func<GroupId, LogIndex> archivedOf)
{
    private const int Attempts = 4;

    private IReadOnlyList<IArchivedGroup>? _groups;
    private Dictionary<GroupId, LogPoint> _previous = [];

    /// <exception cref="RaftGroupException">There is no cut now; the message says why.</exception>
    public async Task<ServiceCut> TakeAsync(CancellationToken stop)
    {
        (var groups, _groups) = (_groups ?? await service.ListAsync(stop).ConfigureAwait(false), null);
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            if (await TryAsync(groups, attempt, stop).ConfigureAwait(false) is not { } cut) continue;
            var listed = groups.Select(group => group.Id);
            if (HasChanged(cut.Groups[0])) groups = await service.ListAsync(stop).ConfigureAwait(false);
            if (!groups.Select(group => group.Id).SequenceEqual(listed)) continue;
            (_groups, _previous) = (groups, cut.Groups.ToDictionary(one => one.Group.Id, one => one.Last));
            return cut;
        }

        throw new NoAnswerException("The leaders of the groups keep changing, or answer too slowly for a common point.");
    }

    private static Task<CommitPosition?[]> HoldAsync(GroupCut[] groups, int hold, CancellationToken stop) => Task.WhenAll(
        groups.Select(one => one.Group.TryAskAsync<CommitPosition>(one.Leader.NodeId, new GetCommitPosition(hold), stop)));

    private bool HasChanged(GroupCut group) => _previous.GetValueOrDefault(group.Group.Id) != group.Last;

    private async Task<ServiceCut?> TryAsync(IReadOnlyList<IArchivedGroup> groups, int attempt, CancellationToken stop)
    {
        var began = service.Now;
        var before = await FindAllAsync(groups, stop).ConfigureAwait(false);
        GroupCut[] busy = [.. before.Where(one => attempt > 1 || HasChanged(one))];
        if (groups.Count == 1 || busy.Length == 0) return new ServiceCut(before, began, service.UtcNow);

        var hold = busy.Length == 1 ? 0 : GetCommitPosition.MaxHold >> (Attempts - 1 - attempt);
        var held = await HoldAsync(busy, hold, stop).ConfigureAwait(false);
        var date = service.UtcNow;
        var released = busy.Length == 1 ? held : await HoldAsync(busy, GetCommitPosition.Release, stop).ConfigureAwait(false);
        if (held.Zip(released).Any(pair => pair.First?.Last is null || pair.First.Last != pair.Second?.Last)) return null;

        var moved = busy.Zip(held, (group, leader) => group with { Leader = leader! }).ToDictionary(one => one.Id);
        GroupCut[] cut = [.. before.Select(one => moved.GetValueOrDefault(one.Id, one))];
        var after = await FindAllAsync(groups, stop).ConfigureAwait(false);
        bool HasStayed(GroupCut then, GroupCut now) => (then.Id, then.Leader.Term) == (now.Id, now.Leader.Term)
            && (moved.ContainsKey(then.Id) || then.Last == now.Last);
        return cut.Length == after.Length && !cut.Zip(after, HasStayed).Contains(false) ? new ServiceCut(cut, began, date) : null;
    }

    private async Task<GroupCut[]> FindAllAsync(IReadOnlyList<IArchivedGroup> groups, CancellationToken stop) =>
        [.. (await Task.WhenAll(groups.Select(group => FindAsync(group, stop))).ConfigureAwait(false)).OfType<GroupCut>()];

    private async Task<List<CommitPosition>> PollAsync(IArchivedGroup group, IReadOnlyList<long> told, CancellationToken stop)
    {
        var get = new GetCommitPosition { Archived = archivedOf(group.Id), Tags = told };
        var answers = await group.PollAsync(get, some => some.ConfirmedLeader() is not null, stop).ConfigureAwait(false);
        tags.Add(answers.SelectMany(one => one.Tags));
        return answers;
    }

    /// <returns>Null if the group has never had a leader.</returns>
    private async Task<GroupCut?> FindAsync(IArchivedGroup group, CancellationToken stop)
    {
        var answers = await PollAsync(group, tags.All, stop).ConfigureAwait(false);
        if (group.Id == service.First.Id && !tags.Writers.Any() && answers.ConfirmedLeader() is not null)
            answers = await PollAsync(group, [service.NewTag()], stop).ConfigureAwait(false);
        var isEmpty = group.MayBeEmpty && !_previous.ContainsKey(group.Id) && !answers.Exists(one => one.HasEntries);
        return answers.ConfirmedLeader() switch
        {
            { AwaitsFormat: true } => throw new NoAnswerException(
                $"Group {group.Id} can't be backed up until each of its members has started with this release."),
            { IsArchived: true } leader => new GroupCut(group, leader),
            { } leader => throw new NoAnswerException(
                $"{leader.NodeId} leads group {group.Id} and has no backup address: give all nodes the same one."),
            _ => isEmpty ? null : throw new NoAnswerException(
                $"Group {group.Id} has no leader, or it and a majority don't yet run this release with a backup address."),
        };
    }
}
