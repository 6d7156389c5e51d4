using System.Runtime.CompilerServices;
using Raft.Actors.Archives.Layout;
using Raft.Actors.Backups;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization;

namespace Raft.Actors.Archives.Reading;

/// <summary>One point of an archive, and the objects that lead to it.</summary>
/// <param name="History">Its history.</param>
/// <param name="Header">The header of its segment.</param>
/// <param name="Point">The point.</param>
internal sealed record RestorePlan(StoredHistory History, SegmentHeader Header, RestorePoint Point)
{
    /// <summary>A day can have 30,000 small segments, so several are on their way.</summary>
    public const int SegmentsAhead = 12;

    /// <summary>The headers with the earlier bases of the groups whose own are damaged.</summary>
    private readonly Dictionary<string, SegmentHeader> _earlier = [];

    /// <summary>The generations whose objects are there.</summary>
    public IReadOnlyList<ArchiveGeneration> Generations { get; init; } = [];

    /// <summary>The point from which its service was restored; null unless the history has inherited bases.</summary>
    public RestorePlan? Parent { get; init; }

    /// <summary>
    /// What a service that is restored from it builds its backups on. Null if an earlier base has taken the place of one, because
    /// a later restore would then reach another hash chain.
    /// </summary>
    public RestoreOrigin? Origin => HasReplacedBase ? null : new(History.Name, Header.Number, Point.Date);

    /// <summary>Which groups it lacks, and which bases were replaced by earlier ones, as sentences.</summary>
    public List<string> Warnings { get; } = LeftOutGroups.WarningOf(LeftOutOf(Header, Point)) is { } lack ? [lack] : [];

    public DateTimeOffset Date => DateTimeOffset.FromUnixTimeMilliseconds(Point.Date);

    private bool HasReplacedBase => _earlier.Count > 0 || Parent?.HasReplacedBase == true;

    /// <summary>Returns the groups with the headers of their bases, in the order of the point's ends.</summary>
    public async Task<VerifiedGroup[]> ReadGroupsAsync(CancellationToken stop)
    {
        List<VerifiedGroup> groups = [];
        foreach (var id in Point.Ends.Select(end => GroupId.Parse(end.Group)))
        {
            SnapshotBytes? header = null;
            while (header is null)
                header = await TryReadBaseAsync(id, (found, _) => Task.FromResult(found), stop).ConfigureAwait(false);
            groups.Add(new VerifiedGroup(new GroupJournal(id, header.JournalCluster), header, Position: 0));
        }

        groups[0] = groups[0] with { LeftOut = LeftOutOf(Header, Point) };
        return [.. groups];
    }

    /// <summary>Reads a base. If it is damaged, the one before it takes its place, and the result is null.</summary>
    /// <exception cref="InvalidDataException">It is damaged, and no log leads here from an earlier one.</exception>
    public async Task<T?> TryReadBaseAsync<T>(GroupId group, Func<SnapshotBytes, Stream, Task<T>> read, CancellationToken stop)
    {
        if (Inherits(group.Value))
        {
            var found = await Parent!.TryReadBaseAsync(group, read, stop).ConfigureAwait(false);
            Warnings.AddRange([.. Parent.Warnings.Except(Warnings)]);
            return found;
        }

        try
        {
            return await ReadBaseAsync(group, read, stop).ConfigureAwait(false);
        }
        catch (InvalidDataException e)
        {
            if (Generations.Where(one => one.Number <= SetOf(group.Value).Generation).ToArray() is not [.., var before, var own])
                throw;
            var header = own.FollowsGap ? null : await History.TryReadHeaderAsync(before.LastSegment, stop).ConfigureAwait(false);
            if (header?.Current.Bases.Any(one => one.Group == group.Value) != true)
                throw new InvalidDataException(
                    $"{e.Message} The newest point before it is --at \"{HistoryContents.TextOf(before.To)}\".", e);
            _earlier[group.Value] = header;
            Warnings.Add($"{e.Message} The restore reaches the same point from the base before it.");
            return default;
        }
    }

    /// <param name="group">The group.</param>
    /// <param name="read">Gets the header of its base, and the bytes after that.</param>
    /// <param name="stop">Stops reading.</param>
    public Task<T> ReadBaseAsync<T>(GroupId group, Func<SnapshotBytes, Stream, Task<T>> read, CancellationToken stop)
    {
        var stored = BaseOf(group.Value);
        return Inherits(group.Value)
            ? Parent!.ReadBaseAsync(group, read, stop)
            : History.Bucket.ReadAsync(stored.Name, ReadAsync, stop);

        async Task<T> ReadAsync(Stream content)
        {
            var header = await stored.ReadHeaderAsync(content, stop).ConfigureAwait(false);
            return await read(header, content).ConfigureAwait(false);
        }
    }

    /// <summary>Returns each entry between its group's base and the point once, in order.</summary>
    /// <exception cref="InvalidDataException">An object or an entry is missing or damaged.</exception>
    public IAsyncEnumerable<ArchivedRun> ReadLogAsync(CancellationToken stop) =>
        ReadLogAsync([.. Point.Ends.Select(end => end.Group)], stop);

    private async IAsyncEnumerable<ArchivedRun> ReadLogAsync(string[] groups, [EnumeratorCancellation] CancellationToken stop)
    {
        if (Array.FindAll(groups, Inherits) is [_, ..] inherited)
        {
            await foreach (var run in Parent!.ReadLogAsync(inherited, stop).ConfigureAwait(false)) yield return run;
            foreach (var end in Parent.Point.Ends.IntersectBy(inherited, end => end.Group))
            {
                var start = RaftCodec.FromProto(BaseOf(end.Group).Inherited);
                yield return new(new GroupId(end.Group), []) { Restore = (end, start) };
            }
        }

        var ends = Point.Ends.IntersectBy(groups, end => end.Group).ToDictionary(end => end.Group, end => end.Last.Index);
        var reached = ends.Keys.ToDictionary(id => id, id => BaseOf(id).Index);
        var starts = await new LogStarts(History, stop).FindAsync(ends.Keys.Select(RangeOf)).ConfigureAwait(false);
        var ahead = new Queue<Task<(SegmentHeader, SegmentBody)>>();
        for (var next = ends.Keys.Min(id => SetOf(id).Generation); next <= Header.Number || ahead.Count > 0;)
        {
            while (next <= Header.Number && ahead.Count < SegmentsAhead) ahead.Enqueue(ReadSegmentAsync(next++, stop));
            var (header, body) = await ahead.Dequeue().ConfigureAwait(false);
            bool HasLeft(string id) => starts[id] <= header.Number && header.Groups.All(one => one.Id != id);

            // What comes back under the name may be another group than the one of the earlier base.
            if (_earlier.Keys.FirstOrDefault(HasLeft) is { } left)
                throw new InvalidDataException(
                    $"The base of group {left} is damaged, and the service was without that group since the base before it. "
                    + $"The newest point before it is --at \"{HistoryContents.TextOf(_earlier[left].Generations[^1].To)}\".");
            foreach (var run in body.Runs.Where(run => starts.GetValueOrDefault(run.Group) <= header.Number))
            {
                var after = reached.GetValueOrDefault(run.Group);
                var to = Math.Min(ends.GetValueOrDefault(run.Group), run.LastIndex);
                if (to <= after) continue;
                var entries = EntriesCodec.Decode(run.Entries);
                if (entries[0].Index.Value > after + 1) throw Gap(run.Group, after);
                if (entries.Count > to - after)
                    entries = [.. entries.Where(one => one.Index.Value > after && one.Index.Value <= to)];
                reached[run.Group] = to;
                yield return new(new GroupId(run.Group), entries);
            }
        }

        if (ends.FirstOrDefault(end => reached[end.Key] != end.Value).Key is { } group) throw Gap(group, reached[group]);
    }

    private static GroupId[] LeftOutOf(SegmentHeader header, RestorePoint point) =>
        [.. header.LeftOut.Except(point.Ends.Select(end => end.Group)).Select(id => GroupId.Parse(id))];

    private static InvalidDataException Gap(string group, long after) =>
        new($"The archive lacks entry {after + 1} of group {group}.");

    private BaseSet SetOf(string group) => _earlier.GetValueOrDefault(group, Header).Current;

    private ArchivedBase BaseOf(string group) => SetOf(group).Bases.First(one => one.Group == group);

    private bool Inherits(string group) => BaseOf(group).Inherited is not null;

    private (ArchivedBase Base, long First, long Last) RangeOf(string group) =>
        (BaseOf(group), SetOf(group).Generation, _earlier.GetValueOrDefault(group, Header).Number);

    private async Task<(SegmentHeader, SegmentBody)> ReadSegmentAsync(long number, CancellationToken stop)
    {
        try
        {
            return await History.ReadAsync(number, stop).ConfigureAwait(false);
        }
        catch (InvalidDataException)
        {
            throw await HistoryContents.DamageAsync(History, Generations, number, stop).ConfigureAwait(false);
        }
    }
}

/// <summary>Entries of a group that follow each other.</summary>
internal sealed record ArchivedRun(GroupId Group, IReadOnlyList<LogEntry> Entries)
{
    /// <summary>In place of entries: the point that the log has reached was restored, and went on after this entry.</summary>
    public (GroupEnd End, LogPoint Start)? Restore { get; init; }
}
