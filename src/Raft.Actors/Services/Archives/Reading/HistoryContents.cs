using System.Globalization;
using Raft.Actors.Archives.Layout;
using Raft.Actors.Protocol;
using Raft.Actors.Serialization;
using Raft.Actors.Serialization.Proto;

namespace Raft.Actors.Archives.Reading;

/// <summary>What one history can restore, by its newest header and the objects that are there.</summary>
/// <param name="history">The history.</param>
/// <param name="parent">The one from which its service was restored; null if that is not at the address.</param>
internal sealed class HistoryContents(StoredHistory history, HistoryContents? parent = null)
{
    /// <summary>The generations as far as their objects are there.</summary>
    private readonly List<ArchiveGeneration> _whole = [];

    /// <summary>The groups that have a base in the last of them.</summary>
    private HashSet<string> _based = [];
    private SegmentHeader _header = new();
    private string? _problem = history.WhyUnreadable;
    private RestorePlan? _origin;
    private bool _hasDamagedEnd;
    private long _bytes;

    public StoredHistory History => history;

    /// <summary>Whether it is known never to have had a point.</summary>
    public bool IsEmpty => _problem is null && _whole.Count == 0;

    public IEnumerable<NodeId> Voters => (_header.Groups.FirstOrDefault() ?? history.Mark.FirstGroup)?.Voters
        .Select(voter => RaftCodec.Incarnation(voter).Node) ?? [];

    public bool HasOrigin => _origin is not null;

    /// <summary>The number of its newest segment, whether that can be read or not.</summary>
    public long LastSegment { get; set; }

    public long To => _header.Generations.LastOrDefault()?.To ?? history.Mark.Began;

    /// <inheritdoc cref="BackupHistory.Problem"/>
    public string? Problem => _problem;

    /// <summary>Why the storage has not given its objects, as a sentence; null if it has.</summary>
    public string? Failure { get; init => _problem = field = value; }

    public static async Task<HistoryContents> ReadAsync(StoredHistory history, HistoryContents? parent, CancellationToken stop)
    {
        var (contents, last) = (new HistoryContents(history, parent), 0L);
        if (history.WhyUnreadable is null) (contents._header, last) = await history.ReadEndAsync(stop).ConfigureAwait(false);
        var bases = await history.BasesAsync(stop).ConfigureAwait(false);
        var segments = await history.SegmentsAsync(stop).ToDictionaryAsync(cancellationToken: stop).ConfigureAwait(false);
        contents.LastSegment = segments.Keys.DefaultIfEmpty().Max();
        contents._bytes = bases.Values.Sum() + segments.Values.Sum();
        foreach (var generation in contents._header.Generations)
            await contents.AddAsync(generation, segments, bases, stop).ConfigureAwait(false);
        if (contents._hasDamagedEnd = contents._header.Number < last) contents.OnLost(ObjectNames.Segment(history.Number, last));

        // A segment precedes the first base.
        if (bases.Count > 0 && segments.Count == 0) contents.OnLost(ObjectNames.Log(history.Number));
        return contents;
    }

    public static string TextOf(long date) =>
        DateTimeOffset.FromUnixTimeMilliseconds(date).ToString("yyyy-MM-dd HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    /// <summary>Returns the error for a segment that can't be read, with the newest point before it.</summary>
    public static async Task<InvalidDataException> DamageAsync(
        StoredHistory history, IReadOnlyList<ArchiveGeneration> generations, long segment, CancellationToken stop)
    {
        var (number, header) = (segment, default(SegmentHeader));
        while (header is null && generations.LastOrDefault(one => one.FirstSegment < number) is { } before)
        {
            number = Math.Min(number - 1, before.LastSegment);
            header = await history.TryReadHeaderAsync(number, stop).ConfigureAwait(false);
        }

        return new InvalidDataException(
            $"The object {ObjectNames.Segment(history.Number, segment)} is missing or damaged, and " + (header is null
                ? "there is no point before it."
                : $"the newest point before it is --at \"{TextOf(header.Generations[^1].To)}\"."));
    }

    /// <summary>Whether it had begun at a date. Any of its generations may have the earliest one.</summary>
    public bool HadBegun(long date) =>
        _header.Generations.Count == 0 ? history.Mark.Began <= date : _header.Generations.Any(one => one.From <= date);

    /// <summary>Whether a date lies between two of its points.</summary>
    public bool Surrounds(long date) => HadBegun(date) && _header.Generations.Any(one => one.To >= date);

    /// <summary>Whether another history has taken its place, and it has not gone on. A mark of 0.5 has only a date.</summary>
    public bool IsReplacedBy(StoredHistory other) => other.Succeeds(history) && (other.EndOf(history.Name) is { } seen
        ? LastSegment <= seen
        : Failure is null && other.Mark.Began >= To);

    public BackupHistory Describe()
    {
        var at = DateTimeOffset.FromUnixTimeMilliseconds;
        var spans = Periods().GroupBy(one => one.Span, (_, all) => new BackupSpan(at(all.First().From), at(all.Last().To)));
        var cluster = new ClusterId(history.Mark.FirstGroup?.Cluster ?? "");
        return new BackupHistory(history.Number, cluster, at(history.Mark.Began), [.. spans], _bytes, _problem);
    }

    /// <summary>Returns the last point that is not after a date. It never takes an older one for one that is lost.</summary>
    /// <param name="date">The date.</param>
    /// <param name="span">The number of the span, from 1; null if only one can be meant.</param>
    /// <param name="stop">Stops reading.</param>
    /// <exception cref="InvalidDataException">The date is in no span, or in several.</exception>
    public async Task<RestorePlan> FindAsync(long date, int? span, CancellationToken stop)
    {
        var spans = Describe().Spans;
        if (span > spans.Count) throw new InvalidDataException($"History {history.Number} has no span {span}.");
        if (span is { } named && date == long.MaxValue) date = spans[named - 1].To.ToUnixTimeMilliseconds();
        var periods = Periods();
        var at = periods.FindLastIndex(one => one.From <= date && one.Span == (span ?? one.Span));
        var (found, next) = (periods.ElementAtOrDefault(at), periods.ElementAtOrDefault(at + 1));
        var endsEarly = next is not null ? next.Span != found?.Span : _hasDamagedEnd || found?.To != To;
        var plan = found is null || (date > found.To && endsEarly && next?.Generation != found.Generation)
            ? null
            : await FindInAsync(found.Generation, date, stop).ConfigureAwait(false);

        if (span is null && date != long.MaxValue && found is not null)
            RefuseIfAmbiguous([.. spans.Take(found.Span)], date, reached: plan?.Point.Date ?? found.To);

        // Holes that have become one may have points between them.
        var known = found is null ? (long?)null : Math.Max(found.To, plan?.Point.Date ?? 0);
        if (date != long.MaxValue && date - known > SegmentHeaders.MaxUnknown.TotalMilliseconds)
            plan?.Warnings.Add($"History {history.Number} ends at {TextOf(To)}, and lacks any later writes.");
        if (plan is not null && (date <= known || !endsEarly)) return plan;
        string[] nearest = [.. new[] { known, next?.From }.OfType<long>().Select(TextOf)];
        var advice = nearest.Length > 0 ? $"The nearest time for --at is {string.Join(" or ", nearest)}." : "";
        var wanted = date == long.MaxValue ? "its newest point" : TextOf(date);
        throw new InvalidDataException($"{_problem} History {history.Number} can't restore {wanted}. {advice}".Trim());
    }

    /// <summary>Returns the last point of a generation that is not after a date.</summary>
    /// <exception cref="InvalidDataException">A segment is damaged.</exception>
    public async Task<RestorePlan> FindInAsync(ArchiveGeneration found, long date, CancellationToken stop)
    {
        // Each header knows the newest point up to its segment, so this finds the first segment that reaches the date.
        var (low, high) = (date >= found.To ? found.LastSegment : found.FirstSegment, found.LastSegment);
        while (low < high)
        {
            var middle = (low + high) / 2;
            var isEarlier = (await history.TryReadHeaderAsync(middle, stop).ConfigureAwait(false))?.Generations[^1].To < date;
            (low, high) = isEarlier ? (middle + 1, high) : (low, middle);
        }

        while (true)
        {
            var header = await history.TryReadHeaderAsync(low, stop).ConfigureAwait(false)
                ?? throw await DamageAsync(history, _whole, low, stop).ConfigureAwait(false);
            if (header.Points.LastOrDefault(one => one.Date <= date) is { } point)
                return new RestorePlan(history, header, point) { Generations = _whole, Parent = _origin };
            low = Math.Min(low - 1, header.Generations[^1].LastSegment);
        }
    }

    /// <summary>The clock has gone back if an earlier span has later dates than the last one has reached.</summary>
    private void RefuseIfAmbiguous(BackupSpan[] spans, long date, long reached)
    {
        var rivals = spans.Select(one => (From: one.From.ToUnixTimeMilliseconds(), To: one.To.ToUnixTimeMilliseconds())).Index()
            .Where(one => one.Index == spans.Length - 1 || (one.Item.From <= date && one.Item.To >= reached))
            .Select(one => $"--span {one.Index + 1} from {TextOf(one.Item.From)} to {TextOf(one.Item.To)}")
            .ToList();
        if (rivals.Count > 1)
            throw new InvalidDataException(
                $"A clock was wrong, so {TextOf(date)} can mean several points of history {history.Number}. Choose one of these, "
                + $"which were written in this order: {string.Join("; ", rivals)}.");
    }

    /// <summary>Divides the generations at their holes. A hole may begin before its generation's first point.</summary>
    private List<Period> Periods()
    {
        var (periods, span) = (new List<Period>(), 0);
        foreach (var generation in _whole)
        {
            var from = generation.From;
            if (generation.FollowsGap) span++;
            foreach (var hole in generation.Holes)
            {
                if (hole.To > from) periods.Add(new Period(generation, span++, from, hole.From));
                else if (!generation.FollowsGap) (periods[^1], span) = (periods[^1] with { To = hole.From }, span + 1);
                from = hole.To;
            }

            periods.Add(new Period(generation, span, from, generation.To));
        }

        return periods;
    }

    /// <returns>Null if its objects are not all there.</returns>
    private async Task<RestorePlan?> FindOriginAsync(RestoreOriginMessage origin, CancellationToken stop)
    {
        var generation = _whole.Find(one => one.FirstSegment <= origin.Segment && origin.Segment <= one.LastSegment);
        var header = generation is null ? null : await history.TryReadHeaderAsync(origin.Segment, stop).ConfigureAwait(false);
        return header?.Points.FirstOrDefault(one => one.Date == origin.Date) is { } point
            ? new RestorePlan(history, header, point) { Generations = _whole, Parent = _origin }
            : null;
    }

    /// <summary>A former history may be deleted once the service has bases of its own.</summary>
    private async Task<bool> HasOriginAsync(ArchiveGeneration generation, CancellationToken stop)
    {
        if (parent is not null) _origin ??= await parent.FindOriginAsync(history.Mark.Parent, stop).ConfigureAwait(false);
        if (_origin is null && generation == _header.Generations[^1])
            _problem = $"History {history.Number} builds on a point of history {history.Mark.Parent?.History.Number}, which is "
                + "missing or can't be read. Choose what is left of that with --history.";
        return _origin is not null;
    }

    private async Task AddAsync(
        ArchiveGeneration generation, Dictionary<long, long> segments, Dictionary<string, long> bases, CancellationToken stop)
    {
        var missing = generation.Number;
        while (missing <= generation.LastSegment && segments.GetValueOrDefault(missing) > 0) missing++;
        if (missing <= generation.LastSegment) OnLost(ObjectNames.Segment(history.Number, missing));
        for (var last = missing - 1; last >= generation.FirstSegment; last--)
        {
            try
            {
                var header = await history.ReadHeaderAsync(last, stop).ConfigureAwait(false);
                var before = _header.Generations.LastOrDefault(one => one.Number < generation.Number);
                var hasGap = generation.FollowsGap || _whole.Count == 0 || _whole[^1].LastSegment != before!.LastSegment;
                if (header.Current.Inherits() && !await HasOriginAsync(generation, stop).ConfigureAwait(false)) return;
                if (header.Current.FindLost(bases) is { } lost) OnLost(lost);

                // A restore replaces a lost base by the one before it.
                var lacking = header.Current.Bases.Where(one => bases.GetValueOrDefault(one.Name) != one.Length);
                if (lacking.Any(one => hasGap || !_based.Contains(one.Group))) return;
                var to = last == generation.LastSegment ? generation.To : header.Generations[^1].To;
                _whole.Add(new ArchiveGeneration(header.Generations[^1]) { FollowsGap = hasGap, To = to });
                _based = [.. header.Current.Bases.Select(one => one.Group)];
                return;
            }
            catch (InvalidDataException e)
            {
                _problem = e.Message;
            }
        }
    }

    private void OnLost(string name) => _problem = $"The object {name} is missing or damaged.";

    /// <summary>The times of a generation that are in one span.</summary>
    private sealed record Period(ArchiveGeneration Generation, int Span, long From, long To);
}
