using Raft.Actors.Archives.Layout;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization;

namespace Raft.Actors.Archives.Writing;

/// <summary>
/// The next segment while it is being filled. It decides which cuts are points, and when a generation begins. Pure.
/// </summary>
internal sealed class SegmentDraft
{
    /// <summary>A segment is uploaded at this size at the latest.</summary>
    private const int MaxBytes = 4 << 20;

    /// <summary>A log that is longer than this and than the bases gets new ones, which limits the time of a restore.</summary>
    private const long MaxLogBytes = 256 << 20;

    /// <summary>So many generations stay whatever their age, so that a wrong clock can't leave only the newest.</summary>
    private const int MinGenerations = 2;

    /// <summary>So many segments without a point wait for bases that keep failing.</summary>
    private const int MaxWaitingSegments = 256;

    /// <summary>So many empty entries wait at most, because a restart needs the last archived entry in the log.</summary>
    private const int MaxIdleEntries = 500;

    /// <summary>Each header repeats the holes, so beyond so many in a generation the two oldest become one.</summary>
    private const int MaxHoles = 32;

    private Dictionary<string, ArchivedGroup> _groups;
    private int _bytes;

    /// <param name="previous">The header of the segment before.</param>
    public SegmentDraft(SegmentHeader previous)
    {
        Header = new SegmentHeader(previous) { Number = previous.Number + 1 };
        Header.Points.Clear();
        _groups = Header.Groups.ToDictionary(group => group.Id);
    }

    public SegmentHeader Header { get; }

    public SegmentBody Body { get; } = new();

    /// <summary>The cuts whose entries are all in this segment or in earlier ones.</summary>
    public List<ServiceCut> Cuts { get; } = [];

    /// <summary>Whether it is the first of its history, and has no groups yet.</summary>
    public bool IsBlank => Header is { Number: 1, Groups: [] };

    public bool IsFull => _bytes >= MaxBytes;

    /// <summary>Whether it has entries that change a state. Those of an idle group wait for one that does.</summary>
    public bool HasChanges { get; private set; }

    /// <summary>Whether a base, or the first point after one, waits for this segment.</summary>
    public bool IsAwaited
    {
        get => field || (Cuts is [.., var last]
            && (Covers(Header.Next, last) || (Header.IsBehind && !HasChanges && Covers(Header.Current, last))));
        private set;
    }

    public bool HasWaitedTooLong => Header.Number - MaxWaitingSegments
        > Math.Max(Header.Next?.Generation ?? 0, Header.Generations.LastOrDefault()?.LastSegment ?? 0);

    /// <summary>The groups whose archived log begins in this segment.</summary>
    public HashSet<string> Begun { get; } = [];

    public ArchivedGroup this[string group] => _groups[group];

    private long NewestDate => Header.Generations.LastOrDefault(one => one.LastSegment > 0)?.To ?? 0;

    /// <summary>Dates keep rising while a clock is less far behind the newest point.</summary>
    public bool IsFarAheadOf(ServiceCut cut) =>
        NewestDate - cut.Date.ToUnixTimeMilliseconds() > SegmentHeaders.MaxUnknown.TotalMilliseconds;

    /// <summary>
    /// The clock has gone back behind a date at which nothing had changed. No later state may get a date before that, as if the
    /// idle service had stored a point then.
    /// </summary>
    public void KeepUnchangedUntil(DateTimeOffset date)
    {
        if (Header.Generations is [.., { LastSegment: > 0 } newest])
            newest.To = Math.Max(newest.To, date.ToUnixTimeMilliseconds());
    }

    /// <summary>Whether nothing has changed since the newest point, and the last cut is so much later.</summary>
    public bool IsIdleFor(TimeSpan time) => Header is { IsBehind: false, Current: not null } && Cuts is [.., var last]
        && last.Date.ToUnixTimeMilliseconds() - NewestDate >= time.TotalMilliseconds;

    /// <summary>Begins a history whose points need no bases, because its groups were restored from its parent.</summary>
    /// <param name="cut">Has the groups.</param>
    /// <param name="startOf">Returns the entry that stands for the restored state; null for a group that needs a base.</param>
    public void BeginAtParent(ServiceCut cut, Func<GroupCut, LogPoint?> startOf)
    {
        BeginAfterGap(cut);
        foreach (var group in cut.Groups)
        {
            if (startOf(group) is not { } start) continue;
            var last = this[group.Id].Last = RaftCodec.ToProto(start);
            Header.Next.Bases.Add(new ArchivedBase { Group = group.Id, Index = last.Index, Inherited = last });
        }
    }

    /// <summary>Gives up the bases, because entries after them are missing. The next generation begins at a cut.</summary>
    public void BeginAfterGap(ServiceCut cut)
    {
        (_groups, _bytes, Header.Current, Header.Next) = ([], 0, null, null);
        Body.Runs.Clear();
        Cuts.Clear();
        TakeGroupsOf(cut);
        BeginGeneration();
    }

    /// <summary>Adds the groups that are new, and removes those that were dropped.</summary>
    public void TakeGroupsOf(ServiceCut cut)
    {
        var former = _groups;
        Header.Groups.Clear();
        foreach (var now in cut.Groups)
        {
            var (group, known) = (now.Identity(), former.GetValueOrDefault(now.Id));
            group.Last = known?.Last ?? RaftCodec.ToProto(now.Last);
            (group.PointIndex, group.BaseFrom) = (known?.PointIndex ?? 0, known?.BaseFrom ?? group.Last.Index);
            (group.Build, group.BuildFrom) = (known?.Build ?? now.Leader.ApplyBuild, known?.BuildFrom ?? 0);
            group.Elapsed = known?.Elapsed ?? Header.Elapsed;
            if (now.Leader.ApplyBuild is not 0 and var build && build != group.Build) OnNewBuild(group, build, now.Last);
            if (known is null) Begun.Add(now.Id);
            else group.Tail.Add(known.Tail);
            if (known?.Voters.Equals(group.Voters) != true) IsAwaited = true;
            Header.Groups.Add(group);
        }

        _groups = Header.Groups.ToDictionary(group => group.Id);
        Header.IsBehind |= !_groups.Keys.ToHashSet().SetEquals(former.Keys);
        foreach (var set in Header.BaseSets())
        {
            // A group that comes back has a gap after its former base.
            var outdated = set.Bases.Where(one => _groups.ContainsKey(one.Group) && !former.ContainsKey(one.Group));
            foreach (var old in outdated.ToArray()) set.Bases.Remove(old);
        }
    }

    /// <summary>Notes the stored groups that the points lack. Also an idle service needs a point that says so.</summary>
    public void LeaveOut(IReadOnlyList<GroupId> groups)
    {
        if (Header.LeftOut.SequenceEqual(groups.Select(group => group.Value))) return;
        Header.LeftOut.Clear();
        Header.LeftOut.Add(groups.Select(group => group.Value));
        Header.IsBehind = true;
    }

    /// <summary>
    /// Whether a cut can still become a point: it is not before the newest one, and none of its groups is gone.
    /// </summary>
    public bool Accepts(ServiceCut cut) => cut.Groups.All(one =>
        _groups.GetValueOrDefault(one.Id) is { } log && log.Cluster == one.Leader.Cluster.Value
            && log.PointIndex <= one.Last.Index.Value);

    public void Add(string group, IReadOnlyList<LogEntry> entries)
    {
        var run = new EntryRun { Group = group, Entries = EntriesCodec.Encode(entries), LastIndex = entries[^1].Index.Value };
        Body.Runs.Add(run);
        this[group].Elapsed += (long)(entries[^1].Time - RaftCodec.FromProto(this[group].Last).Time).TotalMilliseconds;
        Header.Elapsed = Math.Max(Header.Elapsed, this[group].Elapsed);
        (this[group].Last, _bytes) = (RaftCodec.ToProto(entries[^1].Point), _bytes + run.Entries.Length);
        var tail = this[group].Tail;
        foreach (var entry in entries.TakeLast(GroupCut.TailLength)) tail.Insert(0, GroupCut.HashOf(entry));
        while (tail.Count > GroupCut.TailLength) tail.RemoveAt(GroupCut.TailLength);
        if (entries.Any(entry => entry.Kind != EntryKind.NoOp))
            (HasChanges, Header.IsBehind, Header.LogBytes) = (true, true, Header.LogBytes + run.Entries.Length);
        else if (run.LastIndex - this[group].PointIndex >= MaxIdleEntries) IsAwaited = true;
    }

    public void AddBases(Func<BaseSet, ArchivedGroup, ArchivedBase?> find)
    {
        foreach (var set in Header.BaseSets())
        {
            foreach (var found in Header.LackedBy(set).Select(group => find(set, group)).OfType<ArchivedBase>().ToArray())
            {
                // Earlier points keep the former base. An idle group needs a new point, too.
                Header.IsBehind |= set.Bases.Remove(set.Bases.FirstOrDefault(one => one.Group == found.Group) ?? found);
                set.Bases.Add(found);
                IsAwaited = true;
            }
        }
    }

    /// <summary>Asks for new bases if the current ones are inherited, or a change finds them old or their log long.</summary>
    public void Renew(DateTimeOffset olderThan)
    {
        if (Header is not { Current: { } current, Next: null }) return;
        var isLong = Header.LogBytes > Math.Max(MaxLogBytes, current.Bases.Sum(one => one.Length));
        var isOld = Header.Generations[^1].From <= olderThan.ToUnixTimeMilliseconds();
        if (current.Inherits() || (HasChanges && (isLong || isOld))) BeginGeneration();
    }

    /// <summary>Gives up the generations that no restore within a time needs, both by the date and by the log time.</summary>
    public void Expire(TimeSpan keep, DateTimeOffset now, bool hasParent)
    {
        // A generation is older than those after it, whatever its date.
        bool IsOld(ArchiveGeneration one) =>
            one.From <= (now - keep).ToUnixTimeMilliseconds() && Header.Elapsed - one.Elapsed >= keep.TotalMilliseconds;
        while (Header.Generations.Count > MinGenerations && Header.Generations.Skip(1).Any(IsOld))
            Header.Generations.RemoveAt(0);
        Header.GivesUpFormer |= Header.Generations.Any(IsOld) && !(hasParent && Header.Generations[0].Number == 1);
    }

    /// <summary>Makes points of the cuts that can be restored.</summary>
    /// <param name="unchangedAt">A date at which the service still had the state of the newest point.</param>
    /// <returns>The last of them; null if there is none.</returns>
    public ServiceCut? Seal(DateTimeOffset? unchangedAt)
    {
        // All points of a segment have the same bases, so the next ones take over only if that loses no point.
        var news = Cuts.FindAll(cut => IsNew(cut) || cut == Cuts[^1]);
        if ((news.Find(cut => Covers(Header.Current, cut)) ?? news.LastOrDefault()) is { } first && Covers(Header.Next, first))
        {
            Header.Generations.Add(
                new ArchiveGeneration { Number = Header.Next.Generation, FollowsGap = Header.Current is null });
            (Header.Current, Header.Next) = (Header.Next, null);
        }

        news.RemoveAll(cut => !Covers(Header.Current, cut));
        var known = Cuts.Where(cut => !IsNew(cut)).Select(cut => (DateTimeOffset?)cut.Date).Append(unchangedAt).Max();
        var hasChanged = Header.IsBehind;
        foreach (var cut in news)
        {
            var (from, isChange) = (Math.Max(NewestDate, known?.ToUnixTimeMilliseconds() ?? 0), hasChanged && IsNew(cut));
            var followsGap = Header.Generations[^1] is { FollowsGap: true, FirstSegment: 0 };
            AddPoint(cut);
            if (isChange && !followsGap && NewestDate - from > SegmentHeaders.MaxUnknown.TotalMilliseconds) AddHole(from);
        }

        return news.LastOrDefault();
    }

    private static bool Covers(BaseSet? set, ServiceCut cut) => set?.Bases.ToDictionary(one => one.Group) is { } bases
        && cut.Groups.All(group => bases.GetValueOrDefault(group.Id)?.Index <= group.Last.Index.Value);

    private bool IsNew(ServiceCut cut) => cut.Groups.Any(one => this[one.Id].PointIndex < one.Last.Index.Value);

    private void BeginGeneration()
    {
        (Header.Next, Header.LogBytes, IsAwaited) = (new BaseSet { Generation = Header.Number }, 0, true);
        foreach (var group in Header.Groups) group.BaseFrom = Math.Max(group.Last.Index, group.BuildFrom);
    }

    /// <summary>A restore would apply the former build's commands with the new Apply, so a base must cover them.</summary>
    private void OnNewBuild(ArchivedGroup group, ulong build, LogPoint last)
    {
        (group.Build, group.BuildFrom, IsAwaited) = (build, last.Index.Value, true);
        group.BaseFrom = Math.Max(group.BaseFrom, group.BuildFrom);
    }

    private void AddHole(long from)
    {
        var holes = Header.Generations[^1].Holes;
        holes.Add(new Hole { From = from, To = NewestDate });
        if (holes.Count <= MaxHoles) return;
        holes[1].From = holes[0].From;
        holes.RemoveAt(0);
    }

    private void AddPoint(ServiceCut cut)
    {
        var (point, generation) = (new RestorePoint { Date = cut.Date.ToUnixTimeMilliseconds() + 1 }, Header.Generations[^1]);
        foreach (var one in cut.Groups)
        {
            var (last, receipt) = (RaftCodec.ToProto(one.Last), RaftCodec.ToProto(one.Leader.Receipt));
            point.Ends.Add(new GroupEnd { Group = one.Id, Last = last, Receipt = receipt });
            this[one.Id].PointIndex = last.Index;
        }

        if (generation.FirstSegment > 0 || !IsFarAheadOf(cut)) point.Date = Math.Max(point.Date, NewestDate + 1);
        if (generation.FirstSegment == 0)
            (generation.From, generation.FirstSegment, generation.Elapsed) = (point.Date, Header.Number, Header.Elapsed);
        (generation.To, generation.LastSegment) = (point.Date, Header.Number);
        Header.Points.Add(point);
        Header.IsBehind = Header.Groups.Any(group => group.PointIndex < group.Last.Index);
    }
}
