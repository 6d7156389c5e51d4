using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.Telemetry;

namespace Raft.Actors.Links;

/// <summary>
/// Which process is which node, as far as the transport has proof (docs/design/security.md). Without such a transport,
/// a process is what it says. Thread-safe.
/// </summary>
internal sealed class PeerProofs : IExtension
{
    /// <summary>The transport; null if it is one of Akka.NET. It is set before a group starts.</summary>
    public IProvingTransport? Transport { get; set; }

    /// <summary>Whether processes must prove their names.</summary>
    public bool AreRequired => Transport is { HasTls: true };

    /// <summary>The proofs of an ActorSystem.</summary>
    public static PeerProofs Of(ActorSystem system) => system.GetOrAdd(_ => new PeerProofs());

    /// <summary>Returns whether the process at an address may act as a node.</summary>
    public bool Is(Address process, NodeId node) => !AreRequired || Transport!.NodeAt(process) == node.Value;

    /// <summary>Returns whether the process at an address may act as some node.</summary>
    public bool IsNode(Address process) => !AreRequired || Transport!.NodeAt(process) is not null;
}

/// <summary>A transport that, with TLS, delivers a message only if its sender has the address of the proven peer.</summary>
internal interface IProvingTransport
{
    /// <summary>Whether peers show certificates.</summary>
    bool HasTls { get; }

    /// <summary>Returns the name of the node that was last proven at an address; null if none was.</summary>
    string? NodeAt(Address process);

    /// <summary>Finds out who listens at an address now. It does not throw.</summary>
    Task ProveAsync(Address process);

    /// <summary>Describes the transport for operators.</summary>
    TransportDiagnostics Diagnose();

    /// <summary>Adds its figures to the metrics of its process, unless they are there.</summary>
    void Measure(ProcessMetrics metrics, NodeId node);
}
