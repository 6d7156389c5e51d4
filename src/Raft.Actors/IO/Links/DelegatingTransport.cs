using Akka.Actor;
using Akka.Remote.Transport;

namespace Raft.Actors.Links;

/// <summary>Leaves everything to the real transport, except how a connection is opened.</summary>
internal abstract class DelegatingTransport : Transport
{
    protected DelegatingTransport(Transport real) => (Real, Config, System, SchemeIdentifier, MaximumPayloadBytes) =
        (real, real.Config, real.System, real.SchemeIdentifier, real.MaximumPayloadBytes);

    protected Transport Real { get; }

    public override Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen() => Real.Listen();

    public override bool IsResponsibleFor(Address remote) => Real.IsResponsibleFor(remote);

    public override Task<bool> Shutdown() => Real.Shutdown();

    public override Task<bool> ManagementCommand(object message) => Real.ManagementCommand(message);
}
