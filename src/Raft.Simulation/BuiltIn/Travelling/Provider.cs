using Raft.ReplicatedActors;
using Raft.Simulation.Engine;

namespace Raft.Simulation.Travelling;

/// <summary>
/// An outside service that charges legs and refunds them, once for each key. It fails before and after it has done so, and may
/// answer too late. A refund has the negated number of its leg.
/// </summary>
internal sealed class Provider(TripRules rules, SeededRandom random)
{
    public static readonly TimeSpan TimeLimit = TimeSpan.FromMilliseconds(600);

    private static readonly TimeSpan LongestWork = TimeSpan.FromMilliseconds(150);

    private readonly Dictionary<int, string> _keys = [];
    private readonly HashSet<int> _done = [];

    public bool HasFaults { get; set; }

    public int Calls { get; private set; }

    public bool HasDone(int leg) => _done.Contains(leg);

    public bool Knows(int leg) => _keys.ContainsKey(leg);

    /// <summary>Some legs fail so often that their trips pause.</summary>
    public bool Fails(int leg) => HasFaults && random.Chance(leg % 5 == 0 ? 0.6 : 0.05);

    /// <summary>Takes over what another provider has done under some keys.</summary>
    public void CopyFrom(Provider other, Predicate<string> isCopied)
    {
        foreach (var (leg, key) in other._keys.Where(one => isCopied(one.Value)))
        {
            _keys[leg] = key;
            if (other.HasDone(leg)) _done.Add(leg);
        }
    }

    public async Task<int> ChargeAsync(int leg, bool isRefused, string key, TimeProvider time, CancellationToken stop)
    {
        Calls++;
        var isOwn = _keys.TryGetValue(leg, out var first) ? first == key : !_keys.ContainsValue(key);
        rules.Keys.Require(isOwn, $"the step of leg {leg} has the key {key}", "it had another one, or another step has that");
        _keys[leg] = key;
        if (Fails(leg)) throw new IOException("The provider is not available.");
        var work = HasFaults && random.Chance(0.1) ? 2 * TimeLimit : random.Between(TimeSpan.FromMilliseconds(1), LongestWork);
#pragma warning disable RS0030 // The time is that of the simulation.
        await Task.Delay(work, time, leg % 2 == 0 ? stop : CancellationToken.None).ConfigureAwait(true);
#pragma warning restore RS0030
        if (isRefused) throw new ActorRefusedException($"The card is declined for leg {leg}.");
        _done.Add(leg);
        return Fails(leg) ? throw new IOException("The provider's answer is lost.") : leg;
    }
}
