using Raft.Actors.Protocol;
using Raft.Actors.Watching;
using Raft.Simulation.Engine;

namespace Raft.Simulation.Clusters;

/// <summary>
/// Those who watch the changes of the group. They read when a command is applied anywhere, so they have no influence on the run.
/// Now and then, and when their node has died, they go on at another node.
/// </summary>
/// <param name="group">The group.</param>
internal sealed class Watchers(SimulatedGroup group)
{
    /// <summary>How often a watcher reads, and how often it then moves to another node.</summary>
    private const double Reading = 0.3;
    private const double Moving = 0.05;

    private readonly SeededRandom _random = group.Random("watchers");
    private readonly Watcher[] _watchers = [new(group, ""), new(group, ""), new(group, "k1")];

    public void OnApplied()
    {
        foreach (var watcher in _watchers)
        {
            if (!_random.Chance(Reading)) continue;
            if (watcher.HasLostItsNode || _random.Chance(Moving)) watcher.MoveTo(group.Nodes[_random.Next(group.Nodes.Count)]);
            watcher.Read();
        }
    }

    /// <summary>At the end, each one reads all that the nodes have applied.</summary>
    public void End()
    {
        foreach (var watcher in _watchers)
        {
            foreach (var node in group.Nodes)
            {
                watcher.MoveTo(node);
                watcher.Read();
            }
        }
    }

    private sealed class Watcher(SimulatedGroup group, string prefix)
    {
        private SimulatedNode _node = group.Nodes[0];
        private ChangeLog? _changes;
        private ChangeWatch? _watch;
        private ChangePosition _position = new(LogIndex.Zero);

        public bool HasLostItsNode => _watch is null || _changes != _node.Changes;

        public void MoveTo(SimulatedNode node)
        {
            (_node, _changes) = (node, node.Changes);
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

        private void Report(Change? change, ChangePosition upTo)
        {
            group.Observer.OnWatched(_node.View, prefix, _position, change, upTo);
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
