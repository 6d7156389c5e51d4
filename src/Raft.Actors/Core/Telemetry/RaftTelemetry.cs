namespace Raft.Actors.Telemetry;

/// <summary>
/// The names of the library's metrics and traces. Applications listen by these texts (docs/metrics.md), so they must not change.
/// Nothing is measured unless something listens.
/// </summary>
internal static class RaftTelemetry
{
    /// <summary>The name of the ActivitySource and of the Meter.</summary>
    public const string Name = "Raft.Akka";

    /// <summary>Tag of every measurement and span: the Raft group.</summary>
    public const string GroupTag = "raft.group";

    /// <summary>Tag of every measurement and span: the node that reports it.</summary>
    public const string NodeTag = "raft.node";

    /// <summary>Tag of measurements and spans about one peer: the peer's name.</summary>
    public const string PeerTag = "raft.peer";
}
