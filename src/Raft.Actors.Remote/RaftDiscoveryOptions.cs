namespace Raft.Actors.Remote;

/// <summary>The options of <see cref="RaftDiscoveryExtensions.WithRaftDiscovery"/>.</summary>
public sealed class RaftDiscoveryOptions
{
    /// <summary>
    /// The method of Akka.Discovery, such as <c>kubernetes-api</c> or <c>config</c>. Without it the method is that of
    /// <c>akka.discovery.method</c>, which <c>WithKubernetesDiscovery</c> and its like set, or else DNS (<c>raft-dns</c>).
    /// </summary>
    public string? Method { get; set; }

    /// <summary>
    /// The name of Akka.Remote's port, for a method that knows named ports. A process that is listed without a port is expected
    /// at the same port as this one.
    /// </summary>
    public string? PortName { get; set; }
}
