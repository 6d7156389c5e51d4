using Akka.Actor;
using Raft.Actors.Links;
using Raft.Actors.Protocol;
using Raft.Actors.Telemetry;

namespace Raft.Actors.Tests.Fixtures;

/// <summary>A transport with TLS whose proofs the test decides.</summary>
internal sealed class FixedProofs(Func<Address, string?> nodeAt) : IProvingTransport
{
    public bool HasTls => true;

    public string? NodeAt(Address process) => nodeAt(process);

    public Task ProveAsync(Address process) => Task.CompletedTask;

    public TransportDiagnostics Diagnose() => new(null, IsExposed: false, 0, 0);

    public void Measure(ProcessMetrics metrics, NodeId node)
    {
        // It counts nothing.
    }
}
