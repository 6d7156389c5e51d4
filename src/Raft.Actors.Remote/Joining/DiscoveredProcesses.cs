using System.Net;
using Akka.Discovery;
using Akka.Event;
using Raft.Actors.Membership;
using Raft.Actors.Remote.Addresses;

namespace Raft.Actors.Remote.Joining;

/// <summary>The processes of a service, as a method of Akka.Discovery lists them. Thread-safe.</summary>
/// <param name="method">The method.</param>
/// <param name="lookup">What to ask it for.</param>
/// <param name="self">The address that this process advertises.</param>
/// <param name="log">Receives the first of several failures in a row.</param>
internal sealed class DiscoveredProcesses(ServiceDiscovery method, Lookup lookup, HostPort self, ILoggingAdapter log)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    private volatile IReadOnlyList<HostPort>? _listed;
    private volatile bool _hasFailed;

    /// <summary>The name that is looked up.</summary>
    public string Name => lookup.ServiceName;

    /// <summary>The last list; null if the look-up failed or lacks this process, and so proves nobody's absence.</summary>
    public IReadOnlyList<HostPort>? Listed => _listed;

    /// <summary>Looks the processes up. It does not throw; after a failure the result is empty.</summary>
    public async Task<IReadOnlyList<Seed>> LookUpAsync()
    {
        try
        {
            // A method may block, or ignore its time limit.
            var resolved = await Task.Run(() => method.Lookup(lookup, Timeout)).WaitAsync(2 * Timeout).ConfigureAwait(false);
            var seeds = await Task.WhenAll(resolved.Addresses.Take(NodeDirectory.MaxNodes).Select(SeedOfAsync))
                .ConfigureAwait(false);
            var addresses = Seed.InOrder(seeds);
            (_listed, _hasFailed) = (addresses.Contains(self) ? addresses : null, false);
            return [.. seeds.Where(seed => seed.Addresses.Count > 0)];
        }
        catch (Exception e)
        {
            // Each method has exceptions of its own.
            if (!_hasFailed) log.Warning("Can't look up the processes of {Name}, and keeps trying: {Reason}", Name, e.Message);
            (_listed, _hasFailed) = (null, true);
            return [];
        }
    }

    /// <summary>
    /// A process accepts only messages for the address that it advertises, and all advertise the same kind of address as this
    /// one: a name, or an IP address of one family.
    /// </summary>
    private async Task<Seed> SeedOfAsync(ServiceDiscovery.ResolvedTarget target)
    {
        var written = new HostPort(target.Host, target.Port ?? self.Port);
        if (!IPAddress.TryParse(self.Host, out var own)) return new Seed(written, [written]);
        if ((target.Address ?? (IPAddress.TryParse(target.Host, out var parsed) ? parsed : null)) is { } ip)
            return Seed.Of(written, ip.AddressFamily == own.AddressFamily ? [ip] : []);
        return (await Seed.LookUpAsync([written], advertised: []).ConfigureAwait(false))[0];
    }
}
