using Raft.Simulation.Faults;
using Raft.Simulation.Network;

namespace Raft.Simulation.Clusters;

/// <summary>Injects the faults of the network and ends them. All groups use the same links.</summary>
internal sealed class NetworkFaults(SimulatedGroup group)
{
    /// <returns>An action that ends the fault.</returns>
    public Action Begin(Fault fault) => fault.Kind switch
    {
        FaultKind.Loss => On(Touching(fault), (link, sign) => link.Loss += sign * fault.Strength),
        FaultKind.Duplication => On(Touching(fault), (link, sign) => link.Duplication += sign * fault.Strength),
        FaultKind.Delay => On(Touching(fault), (link, sign) => link.Delay += sign * fault.Strength),
        FaultKind.Reordering => On(Touching(fault), (link, sign) => link.Reordering += sign * fault.Strength),
        FaultKind.SlowLink => Slow(fault),
        FaultKind.Flapping => Flap(fault, group.Loop.Now + fault.Duration),
        _ => Cut(CutLinks(fault)),
    };

    /// <summary>Returns the links that a partition cuts.</summary>
    public IReadOnlyList<(Machine From, Machine To)> CutLinks(Fault fault) => fault.Kind switch
    {
        FaultKind.Partition or FaultKind.Flapping => Both(Between(Group(fault.Nodes), Rest(fault.Nodes))),
        FaultKind.OneWayPartition => [.. Between(Group(fault.Nodes), Rest(fault.Nodes))],
        FaultKind.Bridge => Both(Between(Group(fault.Nodes.Skip(1)), Rest(fault.Nodes))),
        _ => [],
    };

    private Action Cut(IReadOnlyList<(Machine From, Machine To)> links) => On(links, (link, sign) => link.Cuts += sign);

    private Action Flap(Fault fault, TimeSpan end)
    {
        var period = TimeSpan.FromMilliseconds(fault.Strength);
        var heal = Cut(CutLinks(fault));
        var isCut = true;
        void Turn()
        {
            if (group.Loop.Now >= end) return;
            if (isCut) heal();
            else heal = Cut(CutLinks(fault));
            isCut = !isCut;
            group.Loop.Schedule(period, Turn);
        }

        group.Loop.Schedule(period, Turn);
        return () =>
        {
            if (isCut) heal();
            isCut = false;
        };
    }

    private Action Slow(Fault fault)
    {
        var slowness = TimeSpan.FromMilliseconds(fault.Strength);
        var ends = Group(fault.Nodes).ToArray();
        return On(Both(Between(ends[..1], ends[1..])), (link, sign) => link.Slowness += sign * slowness);
    }

    private Action On(IReadOnlyList<(Machine From, Machine To)> links, Action<Link, int> add)
    {
        foreach (var (from, to) in links) add(group.Network[from, to], 1);
        return () =>
        {
            foreach (var (from, to) in links) add(group.Network[from, to], -1);
        };
    }

    /// <summary>Returns all links of these nodes, to and from clients too, or all links if no node is named.</summary>
    private IReadOnlyList<(Machine From, Machine To)> Touching(Fault fault)
    {
        var nodes = fault.Nodes.Count == 0 ? group.Nodes : [.. Group(fault.Nodes)];
        return
        [
            .. from one in @group.Machines
               from other in @group.Machines
               where one != other && (nodes.Contains(one) || nodes.Contains(other))
               select (one, other),
        ];
    }

    private IEnumerable<SimulatedNode> Group(IEnumerable<int> nodes) => nodes.Select(n => group.Nodes[n]);

    private IEnumerable<SimulatedNode> Rest(IEnumerable<int> nodes) => group.Nodes.Except(Group(nodes));

    private static IEnumerable<(Machine From, Machine To)> Between(
        IEnumerable<SimulatedNode> group, IEnumerable<SimulatedNode> rest) =>
        from one in @group
        from other in rest
        select ((Machine)one, (Machine)other);

    private static IReadOnlyList<(Machine From, Machine To)> Both(IEnumerable<(Machine From, Machine To)> links) =>
        [.. links.SelectMany(link => new[] { link, (link.To, link.From) })];
}
