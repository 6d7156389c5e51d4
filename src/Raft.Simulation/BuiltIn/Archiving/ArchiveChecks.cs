using Raft.Actors.Archives;
using Raft.Actors.Archives.Layout;
using Raft.Actors.Archives.Reading;
using Raft.Simulation.Clusters;

namespace Raft.Simulation.Archiving;

/// <summary>Reads the bucket after each change, with the code of a restore. All its tasks complete at once.</summary>
internal sealed class ArchiveChecks
{
    public const string Source = "docs/design/archive.md";
    public const string Restores = "listed points restore";

    private static readonly TimeSpan Rounding = TimeSpan.FromMilliseconds(1);

    private readonly SimulatedWorld _world;
    private readonly MemoryBucket _objects;
    private readonly Bucket _bucket;
    private readonly TimeSpan _keep;
    private readonly WorkloadRule _restores, _instants, _kept, _single;
    private readonly List<RestoredPoint> _points = [];

    /// <summary>For each group and entry, the step of the run that has committed it, and its true time.</summary>
    private readonly List<(long Step, TimeSpan At)>[] _commits;
    private readonly Dictionary<int, SeenHistory> _histories = [];
    private DateTimeOffset _latestDate = DateTimeOffset.UnixEpoch;

    public ArchiveChecks(SimulatedWorld world, MemoryBucket objects, RaftBackupOptions options)
    {
        WorkloadRule Rule(string name) => new(name, world.Groups[0], Source);
        (_world, _objects, _keep) = (world, objects, options.Keep);
        _bucket = new Bucket(objects, options.Key, (_, _) => Task.CompletedTask);
        (_restores, _instants) = (Rule(Restores), Rule("points are instants"));
        (_kept, _single) = (Rule("recent points are kept"), Rule("a service has one history"));
        _commits = [.. world.Groups.Select(_ => new List<(long, TimeSpan)>())];
        foreach (var group in world.Groups)
            group.Committed.OnAdded = () => _commits[group.Number].Add((world.Loop.Steps, world.Loop.Now));
        objects.OnChanged = () => Examine(rereads: false);
    }

    public IEnumerable<WorkloadRule> Rules => [_restores, _instants, _kept, _single];

    /// <summary>All points that the archive ever had, the oldest first.</summary>
    public IReadOnlyList<RestoredPoint> Points => _points;

    /// <summary>Returns the date of the running process. An archiver can prune only by the dates that it has read.</summary>
    public DateTimeOffset ReadClock(ArchiveFaults faults)
    {
        var now = _world.System.Scheduler.Now + faults.ClockErrorAt(_world.Loop.Now);
        if (now > _latestDate) _latestDate = now;
        return now;
    }

    /// <param name="rereads">Whether it restores all listed points, and not only the new ones.</param>
    public void Examine(bool rereads)
    {
        if (ExamineAsync(rereads).Exception?.InnerException is { } e)
            _restores.Violated($"the archive has had {_points.Count} points", $"a restore fails: {e.Message}");
    }

    private async Task ExamineAsync(bool rereads)
    {
        var all = await StoredHistory.ListAsync(_bucket, default).ConfigureAwait(false);
        var contents = await ArchiveContents.ReadAsync(_bucket, default).ConfigureAwait(false);
        foreach (var history in all)
        {
            // If all processes have restarted after a gap, nothing tells the service from a copy.
            var former = _histories.TryAdd(history.Number, new()) ? _histories.GetValueOrDefault(history.Number - 1) : null;
            var tags = history.Mark.Writers;
            if (!_single.Holds(tags.Count > 0 && former?.Writers?.Intersect(tags).Any() != true))
                _single.Violated("the service knows all writers of its history", $"it begins history {history.Number}");
            if (!_histories[history.Number].IsGivenUp) await ExamineAsync(history, contents, rereads).ConfigureAwait(false);
        }
    }

    private async Task ExamineAsync(StoredHistory stored, ArchiveContents contents, bool rereads)
    {
        var seen = _histories[stored.Number];
        var (known, (newest, _)) = (seen.Points.Count, await stored.ReadEndAsync(default).ConfigureAwait(false));
        foreach (var point in newest.Number > seen.Newest ? newest.Points : [])
            Add(seen, await RestoredPoint.ReadAsync(new RestorePlan(stored, newest, point), _world.Groups).ConfigureAwait(false));
        if ((seen.Newest = newest.Number) > 0) seen.Writers = [.. seen.Writers?.Intersect(newest.Writers) ?? newest.Writers];

        var history = contents.Histories.First(one => one.Number == stored.Number);
        bool IsListed(RestoredPoint point) => seen.DatesRise
            ? history.Spans.Any(span => span.From <= point.Plan.Date && point.Plan.Date <= span.To)
            : newest.Generations.Any(one => one.Number == point.Plan.Header.Current.Generation);
        RequireRecent(seen.Points, IsListed);
        foreach (var former in stored.Mark.Replaces.Where(one => one.IsOwnPast && newest.GivesUpFormer))
        {
            if (!_kept.Holds(seen.Points.Exists(IsOld)))
                _kept.Violated($"no point of history {stored.Number} is old", $"it gives up history {former.Name.Number}");
            _histories[former.Name.Number].IsGivenUp = true;
        }

        if (history.Problem is { } problem) throw new InvalidDataException(problem);
        foreach (var point in seen.Points.Skip(rereads ? 0 : known).Where(IsListed))
        {
            var plan = seen.DatesRise || ReferenceEquals(point, seen.Points[^1])
                ? await contents.FindAsync(seen.DatesRise ? point.Plan.Date : null, stored.Number, default).ConfigureAwait(false)
                : point.Plan;
            var found = await RestoredPoint.ReadAsync(plan, _world.Groups).ConfigureAwait(false);
            if (!_restores.Holds(plan.Point.Equals(point.Plan.Point)))
                _restores.Violated($"{point} is listed", $"a restore to its date takes {found}");
        }
    }

    private void Add(SeenHistory seen, RestoredPoint point)
    {
        if (point.Plan.Header.Current.Bases.FirstOrDefault(one => _objects.Damaged.Contains(one.Name)) is { } damaged)
            _restores.Violated($"{damaged.Name} was damaged as it was written", $"it is a base of {point}");
        seen.DatesRise &= seen.Points.Count == 0 || seen.Points[^1].Plan.Date < point.Plan.Date;
        seen.Points.Add(point);
        _points.Add(point);

        long StepOf(RestoredPart part, int index) =>
            _commits[part.Group.Number] is var steps && index <= steps.Count ? steps[index - 1].Step : long.MaxValue;
        var last = point.Parts.MaxBy(part => StepOf(part, part.End))!;
        var next = point.Parts.MinBy(part => StepOf(part, part.End + 1))!;
        if (_instants.Holds(StepOf(last, last.End) <= StepOf(next, next.End + 1))) return;
        _instants.Violated(
            $"entry {next.End + 1} of {next.Group.Settings.Group} was committed before {last.End} of {last.Group.Settings.Group}",
            $"{point} has only the later one");
    }

    /// <summary>A restore to the oldest time that is promised needs the last point before it, too.</summary>
    private void RequireRecent(List<RestoredPoint> points, Predicate<RestoredPoint> isListed)
    {
        foreach (var point in points.Skip(points.FindLastIndex(IsOld)))
        {
            if (!_kept.Holds(isListed(point)))
                _kept.Violated($"a restore within the last {_keep.TotalSeconds:0} s needs {point}", "it is not listed");
        }
    }

    /// <summary>A wrong date alone makes no point old. Log time may run faster than true time, if a clock drifts.</summary>
    private bool IsOld(RestoredPoint point) => point.Plan.Date <= _latestDate - _keep && point.Parts.Any(part =>
        _world.Loop.Now - _commits[part.Group.Number][part.End - 1].At >= _keep
        || part.Group.Committed.Entries[^1].Time - part.Group.Committed.Entries[part.End - 1].Time + Rounding >= _keep);

    private sealed class SeenHistory
    {
        public bool IsGivenUp { get; set; }

        public List<RestoredPoint> Points { get; } = [];

        public long Newest { get; set; }

        /// <summary>The tags that all its segments have had; null before the first one.</summary>
        public long[]? Writers { get; set; }

        /// <summary>Wrong clocks can end this. A date then no longer names one point.</summary>
        public bool DatesRise { get; set; } = true;
    }
}
