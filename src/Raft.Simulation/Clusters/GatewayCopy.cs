using Raft.Actors.Protocol;
using Raft.Actors.Watching;
using Raft.Simulation.Engine;

namespace Raft.Simulation.Clusters;

/// <summary>
/// A gateway's copy of the changes. It asks any node for the next page, also one that lags or has dropped changes. Pages end
/// anywhere, arrive late or get lost, and the gateway restarts.
/// </summary>
/// <param name="group">The group.</param>
internal sealed class GatewayCopy(SimulatedGroup group)
{
    private const double Stepping = 0.2;
    private const double Losing = 0.1;
    private const double Restarting = 0.005;

    /// <summary>Less than most changes, so that pages end inside of them.</summary>
    private const int SmallPageBytes = 64;
    private const int LargePageBytes = 4096;

    private readonly SeededRandom _random = group.Random("gateway");
    private ChangePages? _pages;
    private ChangesPage? _inFlight;

    /// <summary>The copy; null until the gateway has started.</summary>
    public ChangeLog? Changes { get; private set; }

    /// <summary>Now and then, requests a page or receives the one that is on its way.</summary>
    public void Step()
    {
        if (!_random.Chance(Stepping)) return;
        var node = group.Nodes[_random.Next(group.Nodes.Count)];
        var pages = _pages is null || _random.Chance(Restarting) ? Restart(node) : _pages;
        if (_inFlight is not null && !_random.Chance(Losing)) pages.Add(_inFlight);
        var maxBytes = 1 + _random.Next(_random.Chance(0.5) ? SmallPageBytes : LargePageBytes);
        _inFlight = node.Changes is { } changes ? ChangePages.Read(changes, pages.After, pages.Offset, maxBytes) : null;
    }

    /// <summary>Requests pages of a node until they bring nothing new.</summary>
    public void CatchUp(SimulatedNode node)
    {
        var pages = _pages ?? Restart(node);
        _inFlight = null;
        while (node.Changes is { } changes)
        {
            var before = (pages.After, pages.Offset);
            pages.Add(ChangePages.Read(changes, pages.After, pages.Offset, LargePageBytes));
            if ((pages.After, pages.Offset) == before) return;
        }
    }

    private ChangePages Restart(SimulatedNode node)
    {
        (Changes, _inFlight) = (new ChangeLog(node.Settings.WatchBufferBytes), null);
        return _pages = new ChangePages(Changes);
    }
}
