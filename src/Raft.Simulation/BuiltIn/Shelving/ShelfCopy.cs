using Raft.ReplicatedActors.Projections;
using Raft.Simulation.Clusters;
using Raft.Simulation.Engine;

namespace Raft.Simulation.Shelving;

/// <summary>The database into which the shelves are projected. It is slow, fails, and may lose all its rows.</summary>
/// <param name="random">Draws its faults.</param>
/// <param name="tellsVersion">Whether it tells its version; only then can it get back what it has lost.</param>
internal sealed class ShelfCopy(SeededRandom random, bool tellsVersion)
{
    private static readonly TimeSpan LongestDelay = TimeSpan.FromMilliseconds(300);

    private readonly SortedDictionary<string, (long Version, ShelfMark Mark)> _rows = new(StringComparer.Ordinal);
    private long _version;

    public bool HasFaults { get; set; }

    /// <summary>Learns of each state that replaces another, with that one first.</summary>
    public Action<string, ShelfMark, ShelfMark> OnReplaced { get; init; } = (_, _, _) => { };

    public IEnumerable<(string Name, ShelfMark Mark)> Rows => _rows.Select(row => (row.Key, row.Value.Mark));

    /// <summary>Returns a database with the same rows. If a clock has been ahead, a restored service needs its version.</summary>
    public ShelfCopy Clone(DateTimeOffset now)
    {
        var isAhead = _version >= (now - DateTimeOffset.UnixEpoch).TotalMicroseconds;
        var clone = new ShelfCopy(random, tellsVersion || isAhead) { _version = _version };
        foreach (var (name, row) in _rows) clone._rows[name] = row;
        return clone;
    }

    public IProjection<TState> For<TState>(HostProcess process)
        where TState : ShelfState => new Connection<TState>(this, process);

    private long? ReadVersion()
    {
        if (!tellsVersion) return null;
        if (!HasFaults || !random.Chance(0.01)) return _version;
        _rows.Clear();
        return _version = 0;
    }

    private async Task WriteAsync(HostProcess process, Action write)
    {
        if (HasFaults && random.Chance(0.3))
            await process.Tasks.PauseAsync(random.Between(TimeSpan.Zero, LongestDelay)).ConfigureAwait(false);
        var fails = HasFaults && random.Chance(0.05);
        if (!fails || random.Chance(0.5)) write();
        if (fails) throw new IOException("The database has not answered.");
    }

    private void Apply(IEnumerable<(string Name, ShelfState? State)> changes, long version)
    {
        if (version <= _version) return;
        _version = version;
        foreach (var (name, state) in changes)
        {
            var hadRow = _rows.Remove(name, out var former);
            if (state is null) continue;
            _rows[name] = (version, ShelfMark.Of(state));
            if (hadRow) OnReplaced(name, former.Mark, _rows[name].Mark);
        }
    }

    private void RemoveOlder(long version)
    {
        _version = Math.Max(_version, version);
        foreach (var (name, _) in _rows.Where(row => row.Value.Version < version).ToArray()) _rows.Remove(name);
    }

    private sealed class Connection<TState>(ShelfCopy copy, HostProcess process) : IProjection<TState>
        where TState : ShelfState
    {
        public Task ApplyAsync(IReadOnlyList<StateChange<TState>> changes, long version, CancellationToken cancellationToken) =>
            copy.WriteAsync(process, () => copy.Apply(changes.Select(one => (one.Name, (ShelfState?)one.State)), version));

        public Task RemoveOlderAsync(long version, CancellationToken cancellationToken) =>
            copy.WriteAsync(process, () => copy.RemoveOlder(version));

        public Task<long?> GetVersionAsync(CancellationToken cancellationToken) => Task.FromResult(copy.ReadVersion());
    }
}
