using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Raft.Actors.Configuration;
using Raft.Actors.Inspection;

namespace Raft.Actors.Hosting;

/// <summary>Tells the nodes of an ActorSystem what its journal and its transport know.</summary>
internal sealed class NodeParts : Setup
{
    /// <summary>Reads the settings of a node, and adds the state of the journal and the keys.</summary>
    public required Func<ActorSystem, Config, RaftSettings> ReadSettings { get; init; }

    /// <summary>Returns what measures the disk of the journal.</summary>
    public required Func<ActorSystem, IDiskProbe> Disk { get; init; }
}
