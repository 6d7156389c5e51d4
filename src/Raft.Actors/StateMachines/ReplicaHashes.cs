using System.IO.Hashing;
using Raft.Actors.Protocol;
using Raft.Actors.Sessions;

namespace Raft.Actors.StateMachines;

/// <summary>
/// The rolling hashes of one replica. The state machine's actor adds to them, and the node reads them on its own thread. They
/// are sums, so that a replica whose snapshot had no hash can adopt that of the others later, by adding the difference.
/// </summary>
/// <param name="version">The node's <c>raft.comparison-version</c>.</param>
internal sealed class ReplicaHashes(int version)
{
    /// <summary>
    /// Replicas are at different indexes, so each remembers its hashes where the log time passes a multiple of this.
    /// </summary>
    public static readonly TimeSpan SampleInterval = TimeSpan.FromMilliseconds(100);

    private const int MaxSamples = 128;

    private readonly Lock _lock = new();
    private readonly Queue<Point> _samples = new();

    // Only the state machine's actor uses these two, so a command takes no lock.
    private ulong _results;
    private ulong _skips;

    private Point _newest;
    private LogIndex _newestSample;
    private LogIndex _origin;
    private ulong _adopted;
    private (LogIndex Index, ulong Hash, bool IsOfRows, ulong Build) _state;
    private (Point Previous, Point Last) _reported;
    private volatile LogIndex[] _skipped = [];
    private volatile bool _isDisputed;

    /// <summary>The node's <c>raft.comparison-version</c>.</summary>
    public int Version => version;

    /// <summary>Whether no replica can be trusted. Snapshots keep that, because a restart mends no state.</summary>
    public bool IsDisputed
    {
        get => _isDisputed;
        set => _isDisputed = value;
    }

    /// <summary>The newest commands that were skipped.</summary>
    public IReadOnlyList<LogIndex> Skipped => _skipped;

    /// <summary>The last applied entry, and the newest one whose hashes every replica remembers for a while.</summary>
    public (LogIndex Applied, LogIndex Sample) Newest
    {
        get
        {
            lock (_lock) return (_newest.Index, _newestSample);
        }
    }

    /// <summary>Whether the log time passes a multiple of an interval between two entries; never if that is zero.</summary>
    public static bool Passes(TimeSpan before, TimeSpan after, TimeSpan interval) =>
        after > before && interval > TimeSpan.Zero && after.Ticks / interval.Ticks > before.Ticks / interval.Ticks;

    public void AddResult(LogIndex index, ReadOnlySpan<byte> result) => _results += ResultHash.Of(result, index);

    public void AddSkip(LogIndex index)
    {
        _skips += XxHash3.HashToUInt64([], index.Value);
        _skipped = [.. _skipped.TakeLast(CommandId.MaxListed - 1), index];
    }

    /// <summary>Remembers the hashes of the entries up to this one, which is the last applied one.</summary>
    public void AddSample(LogIndex last)
    {
        lock (_lock)
        {
            if (_samples.Count == MaxSamples) _samples.Dequeue();
            _samples.Enqueue(new Point(last, _results, _skips));
            _newestSample = last;
        }
    }

    /// <summary>A batch of entries up to this one is applied.</summary>
    public void OnApplied(LogIndex last)
    {
        lock (_lock) _newest = new Point(last, _results, _skips);
    }

    /// <summary>The whole state after an entry is hashed.</summary>
    public void OnStateHashed(LogIndex index, ulong hash, bool isOfRows = false, ulong build = 0)
    {
        lock (_lock) _state = (index, hash, isOfRows, build);
    }

    /// <summary>Returns the hashes after an entry; null if it is not applied yet, or they are not remembered.</summary>
    public Fingerprint? At(LogIndex index)
    {
        lock (_lock) return PointAt(index) is { } point ? FingerprintOf(point) : null;
    }

    /// <summary>Notes that the replica reports at an entry, and returns its results since its previous report.</summary>
    public RecentResults OnReported(LogIndex index)
    {
        lock (_lock)
        {
            if (index > _reported.Last.Index && PointAt(index) is { } point) _reported = (_reported.Last, point);
            var (previous, last) = _reported;
            return index == last.Index ? new RecentResults(previous.Index, last.Results - previous.Results) : default;
        }
    }

    /// <summary>Continues the hash of another replica's results, if that began earlier.</summary>
    public void Adopt(Fingerprint other)
    {
        lock (_lock)
        {
            if (At(other.Index) is not { } own || other.Origin >= own.Origin) return;
            _adopted += other.Results - own.Results;
            _origin = other.Origin;
        }
    }

    /// <summary>What a snapshot keeps. It is taken between two batches.</summary>
    public HashesState State()
    {
        lock (_lock) return new HashesState(FingerprintOf(_newest), _skipped, _isDisputed);
    }

    /// <summary>
    /// Continues the hashes of a snapshot. Those of results and state begin anew if it has none, or of another version.
    /// </summary>
    /// <param name="index">The last entry that the snapshot replaces.</param>
    /// <param name="stored">Its hashes; null if an earlier release wrote it.</param>
    public void Restore(LogIndex index, HashesState? stored)
    {
        var kept = stored?.Fingerprint.Version == version ? stored.Fingerprint : null;
        (_results, _skips) = (kept?.Results ?? 0, stored?.Fingerprint.Skips ?? 0);
        _skipped = [.. stored?.Skipped ?? []];

        // A restore or a recovery renumbers the state, which the operator has thereby chosen to trust.
        _isDisputed = stored is { IsDisputed: true } && kept?.Index == index;
        lock (_lock)
        {
            _samples.Clear();
            (_newest, _newestSample) = (new Point(index, _results, _skips), LogIndex.Zero);
            _reported = (_newest, _newest);
            (_origin, _adopted) = (kept?.Origin ?? index, 0);
            _state = kept is null ? default : (kept.StateIndex, kept.State, kept.IsOfRows, kept.Build);
        }
    }

    private Point? PointAt(LogIndex index)
    {
        if (_newest.Index == index) return _newest;
        foreach (var point in _samples)
        {
            if (point.Index == index) return point;
        }

        return null;
    }

    private Fingerprint FingerprintOf(Point point) =>
        new(point.Index, version, _origin, point.Results + _adopted, point.Skips, _state.Index, _state.Hash)
        {
            IsOfRows = _state.IsOfRows,
            Build = _state.Build,
        };

    private readonly record struct Point(LogIndex Index, ulong Results, ulong Skips);
}
