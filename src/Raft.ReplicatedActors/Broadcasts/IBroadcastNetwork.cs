using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Broadcasts;

/// <summary>What a <see cref="BroadcastHub"/> needs of its process. Thread-safe.</summary>
internal interface IBroadcastNetwork
{
    /// <summary>A random number, so that the sums of it and small numbers are this process's alone.</summary>
    ulong Id { get; }

    /// <summary>Whether the process is no node.</summary>
    bool IsClient { get; }

    /// <summary>A clock that never goes back.</summary>
    TimeSpan Now { get; }

    /// <summary>How long a client waits for a node.</summary>
    TimeSpan RequestTimeout { get; }

    /// <summary>The names of the other nodes; for a client, of its contacts.</summary>
    IEnumerable<string> Nodes { get; }

    /// <summary>Sends a frame to a node, which may get lost.</summary>
    void Send(string node, BroadcastFrame frame);

    /// <summary>Has <see cref="BroadcastHub.Flush"/> called soon.</summary>
    void RequestFlush();
}
