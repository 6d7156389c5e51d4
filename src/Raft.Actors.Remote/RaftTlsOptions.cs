using Raft.Actors.Remote.Tcp;

namespace Raft.Actors.Remote;

/// <summary>The options of <see cref="RaftTlsExtensions.WithRaftTls"/>.</summary>
public sealed class RaftTlsOptions
{
    /// <summary>
    /// For development and tests: the processes share the folder, the first one creates a CA in it, and each issues and renews
    /// its own certificate. Any of them can then act as any node. Where .NET lacks TLS 1.3, as on macOS, such a process runs
    /// without TLS if it listens on loopback and does not sign its log.
    /// </summary>
    public bool CreateCertificates { get; set; }

    /// <summary>
    /// Whether the nodes of all groups sign their logs with the key of the certificate, and require the others to do so. It is
    /// the same in all processes, and can't change once a group has data.
    /// </summary>
    public bool SignLog { get; set; }

    /// <summary>
    /// Whether nodes and gateways may send any message to actors that are not Raft's. Turn it off if the service has no remote
    /// messages of its own: Akka.NET's JSON serializer and remote deployment let whoever steals a key run code in this process.
    /// </summary>
    public bool AcceptOtherMessages { get; set; } = true;

    /// <summary>
    /// For a process that is not a node: its name in a certificate from <c>raft cert client NAME</c>, which allows only
    /// commands and queries, though to all groups and actors. Without it the process needs that of a gateway, which also allows
    /// operations.
    /// </summary>
    public string? ClientName { get; set; }

    /// <summary>Whether .NET has TLS 1.3 here.</summary>
    internal bool HasTls13 { get; set; } = Wire.HasTls13;
}
