using Raft.Actors.Protocol;
using Raft.Actors.Watching;
using Raft.Simulation.Engine;

namespace Raft.Simulation.Clusters;

/// <summary>
/// Those who watch the changes of the group. They read when a command is applied anywhere, so they have no influence on the run.
/// Now and then, and when their process has died, they go on at another node; one of them mostly at a gateway.
/// </summary>
internal sealed class Watchers
{
    /// <summary>How often a watcher reads, and how often it then moves to another process.</summary>
    private const double Reading = 0.3;
    private const double Moving = 0.05;
    private const double ChoosingGateway = 0.8;

    private readonly SimulatedGroup _group;
    private readonly SeededRandom _random;
    private readonly Watcher[] _atNodes;
    private readonly Watcher _atGateway;
    private readonly GatewayCopy _copy;
    private readonly Source _gateway;

    /// <param name="group">The group.</param>
    public Watchers(SimulatedGroup group)
    {
        (_group, _random, _copy) = (group, group.Random("watchers"), new GatewayCopy(group));
        (_atNodes, _atGateway) = ([new(group, ""), new(group, ""), new(group, "k1")], new(group, ""));
        _gateway = new Source("the gateway", () => _copy.Changes);
    }

    public void OnApplied()
    {
        foreach (var watcher in _atNodes) Step(watcher, toGateway: 0);
        _copy.Step();
        Step(_atGateway, ChoosingGateway);
    }

    /// <summary>At the end, each one reads all that the nodes have applied.</summary>
    public void End()
    {
        foreach (var node in _group.Nodes)
        {
            if (node.Changes is not { } changes) continue;
            foreach (var watcher in _atNodes) watcher.ReadAll(SourceOf(node), changes.Applied);
            _copy.CatchUp(node);
            _atGateway.ReadAll(_gateway, changes.Applied);
        }
    }

    private static Source SourceOf(SimulatedNode node) => new(node.Settings.NodeId.Value, () => node.Changes);

    private void Step(Watcher watcher, double toGateway)
    {
        if (!_random.Chance(Reading)) return;
        if (watcher.HasLostItsSource || _random.Chance(Moving))
            watcher.MoveTo(_random.Chance(toGateway) ? _gateway : SourceOf(_group.Nodes[_random.Next(_group.Nodes.Count)]));
        watcher.Read();
    }

    /// <summary>A process that serves watches. A restart replaces its changes.</summary>
    private sealed record Source(string Name, Func<ChangeLog?> Changes);

    private sealed class Watcher(SimulatedGroup group, string prefix)
    {
        private Source _source = new("", () => null);
        private ChangeLog? _changes;
        private ChangeWatch? _watch;
        private ChangePosition _position = new(LogIndex.Zero);

        public bool HasLostItsSource => _watch is null || _changes != _source.Changes();

        public void MoveTo(Source source)
        {
            (_source, _changes) = (source, source.Changes());
            _watch = null;
            GoOn(() => _watch = _changes?.WatchPrefix(prefix, _position));
        }

        public void Read() => GoOn(() =>
        {
            while (_watch is not null)
            {
                // If the watcher dies with a change in hand, it goes on before that change.
                var next = _watch.TryNext();
                Report(change: null, _watch.Position);
                if (next is null) return;
                Report(next, next.Position);
            }
        });

        /// <summary>Reads a source that gets no further changes, and must have all up to an entry.</summary>
        public void ReadAll(Source source, LogIndex upTo)
        {
            MoveTo(source);
            if (HasLostItsSource) MoveTo(source);
            Read();
            var end = new ChangePosition(upTo);
            if (end.IsAfter(_position)) Report(change: null, end);
        }

        private void Report(Change? change, ChangePosition upTo)
        {
            group.Observer.OnWatched(_source.Name, prefix, _position, change, upTo);
            _position = upTo;
        }

        /// <summary>A watcher that missed changes reads the state, and goes on from there.</summary>
        private void GoOn(Action watch)
        {
            try
            {
                watch();
            }
            catch (ChangesGoneException gone)
            {
                _position = new ChangePosition(gone.Oldest);
                _watch = null;
            }
        }
    }
}
