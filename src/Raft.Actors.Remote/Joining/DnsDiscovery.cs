using System.Net;
using Akka.Discovery;

namespace Raft.Actors.Remote.Joining;

/// <summary>
/// The method <c>raft-dns</c> of Akka.Discovery: a name stands for all its addresses. Akka.Discovery's configuration names a
/// method <c>akka-dns</c>, but the package lacks its class.
/// </summary>
internal sealed class DnsDiscovery : ServiceDiscovery
{
    /// <summary>The name of the method.</summary>
    public const string Method = "raft-dns";

    /// <inheritdoc/>
    public override async Task<Resolved> Lookup(Lookup lookup, TimeSpan resolveTimeout)
    {
        using var timeout = new CancellationTokenSource(resolveTimeout);
        var addresses = await Dns.GetHostAddressesAsync(lookup.ServiceName, timeout.Token).ConfigureAwait(false);
        return new Resolved(lookup.ServiceName, addresses.Select(ip => new ResolvedTarget(ip.ToString(), port: null, ip)));
    }
}
