using System.Diagnostics.Metrics;
using Akka.Actor;
using Raft.Actors.Links;
using Raft.Actors.Protocol;

namespace Raft.Actors.Tests.Fixtures;

/// <summary>A transport with TLS whose proofs the test decides.</summary>
internal sealed class FixedProofs(Func<Address, string?> nodeAt) : IProvingTransport
{
    public bool HasTls => true;

    public string? NodeAt(Address process) => nodeAt(process);

    public Task ProveAsync(Address process) => Task.CompletedTask;

    public TransportDiagnostics Diagnose() => new(null, IsExposed: false, 0, 0);

    public void Measure(Meter meter, KeyValuePair<string, object?>[] tags)
    {
        // It counts nothing.
    }
}
