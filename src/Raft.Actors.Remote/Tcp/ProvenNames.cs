using System.Collections.Concurrent;
using Akka.Actor;
using Raft.Actors.Remote.Security;

namespace Raft.Actors.Remote.Tcp;

/// <summary>The name that was last proven at each address. Thread-safe.</summary>
internal sealed class ProvenNames
{
    /// <summary>The limit is per name, so that a peer with many addresses displaces only its own.</summary>
    public const int MaxAddressesOfName = 1024;

    private readonly ConcurrentDictionary<(string? Host, int? Port), (PeerName Name, long Number)> _proofs = new();
    private long _count;

    /// <summary>Returns the name at an address; null if none is proven.</summary>
    public PeerName? At(Address address) => _proofs.TryGetValue((address.Host, address.Port), out var proof) ? proof.Name : null;

    /// <summary>Records a proof.</summary>
    public void Add(Address address, PeerName name)
    {
        _proofs[(address.Host, address.Port)] = (name, Interlocked.Increment(ref _count));
        var newestFirst = _proofs.Where(proof => proof.Value.Name == name).OrderByDescending(proof => proof.Value.Number);
        foreach (var old in newestFirst.Skip(MaxAddressesOfName)) _proofs.TryRemove(old);
    }
}
