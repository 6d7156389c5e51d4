using Raft.Simulation.Network;

namespace Raft.Simulation.Scenarios;

/// <summary>A scenario's control of the network: cut links, lost and held messages, and everything that was sent.</summary>
internal sealed class ScenarioNetwork
{
    private readonly SimulatedNetwork _network;
    private readonly List<(Func<Packet, bool> Filter, Verdict Verdict)> _rules = [];
    private readonly List<Link> _cuts = [];
    private readonly List<Packet> _sent = [];
    private readonly List<Packet> _lost = [];

    public ScenarioNetwork(SimulatedNetwork network)
    {
        _network = network;
        _network.Rule = Judge;
    }

    public IReadOnlyList<Packet> Held => _network.Kept;

    public void Cut(IEnumerable<Machine> from, IEnumerable<Machine> to)
    {
        foreach (var link in from.SelectMany(one => to.Select(other => _network[one, other])))
        {
            link.Cuts++;
            _cuts.Add(link);
        }
    }

    /// <summary>If several rules match a message, the latest one applies.</summary>
    public void Add(Func<Packet, bool> filter, Verdict verdict) => _rules.Insert(0, (filter, verdict));

    public void Heal()
    {
        foreach (var link in _cuts) link.Cuts--;
        _cuts.Clear();
        _rules.Clear();
    }

    /// <summary>Delivers the held messages that match.</summary>
    /// <returns>The number of delivered messages.</returns>
    public int Deliver(Func<Packet, bool> filter, int times, bool keep, bool reversed)
    {
        var packets = _network.Kept.Where(filter).ToArray();
        if (!keep) _network.Kept.RemoveAll(packets.Contains);
        if (reversed) Array.Reverse(packets);
        foreach (var packet in packets)
        {
            for (var i = 0; i < times; i++) _network.Transmit(packet);
        }

        return packets.Length;
    }

    public IReadOnlyList<T> Sent<T>(Func<Packet, bool> filter) => [.. _sent.Where(filter).Select(p => (T)p.Message)];

    public bool HasLost(Func<Packet, bool> filter) => _lost.Any(filter);

    public void ForgetSent()
    {
        _sent.Clear();
        _lost.Clear();
    }

    private Verdict Judge(Packet packet)
    {
        _sent.Add(packet);
        var verdict = _rules.Where(rule => rule.Filter(packet)).Select(rule => rule.Verdict).FirstOrDefault(Verdict.Pass);
        if (verdict == Verdict.Drop || (verdict == Verdict.Pass && _network[packet.From.Machine, packet.To.Machine].Cuts > 0))
            _lost.Add(packet);
        return verdict;
    }
}
