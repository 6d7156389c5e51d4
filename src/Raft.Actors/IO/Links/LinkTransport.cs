using Akka.Actor;
using Akka.Configuration;
using Akka.Remote.Transport;

namespace Raft.Actors.Links;

/// <summary>
/// Creates a <see cref="LinkTransport"/>. Akka finds this class by its name in <c>akka.remote.adapters.raft-links</c>.
/// </summary>
internal sealed class LinkTransportProvider : ITransportAdapterProvider
{
    public Transport Create(Transport wrappedTransport, ExtendedActorSystem system) =>
        new LinkTransport(wrappedTransport, OpenLinks.Of(system));
}

/// <summary>
/// Wraps the real transport and records each connection that it opens in <see cref="OpenLinks"/>. It changes neither addresses
/// nor bytes, so processes with and without it can communicate.
/// </summary>
internal sealed class LinkTransport : DelegatingTransport
{
    private readonly OpenLinks _links;

    public LinkTransport(Transport real, OpenLinks links)
        : base(real)
    {
        _links = links;
        links.Know(IsNextToAkka(real.System.Settings.Config) ? real.MaximumPayloadBytes : 0);
    }

    public override async Task<AssociationHandle> Associate(Address remoteAddress)
    {
        var link = new Link(await Real.Associate(remoteAddress).ConfigureAwait(false), _links);
        _links.Opened(link);
        return link;
    }

    /// <summary>Direct frames would bypass an adapter above this one, or might belong to another transport.</summary>
    private static bool IsNextToAkka(Config config) => config.GetStringList("akka.remote.enabled-transports") is [var only]
        && config.GetStringList($"{only}.applied-adapters") is ["raft-links", ..];
}
