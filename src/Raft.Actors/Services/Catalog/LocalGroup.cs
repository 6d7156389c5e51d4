using Akka.Actor;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Nodes;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;

namespace Raft.Actors.Catalog;

/// <summary>This process's part of a group of the catalogue: a node, or an actor that says why there is none.</summary>
/// <param name="Entry">The group.</param>
/// <param name="Nodes">Reaches the nodes of all processes.</param>
internal sealed record LocalGroup(CatalogEntry Entry, GroupNodes Nodes)
{
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(5);

    private IActorRef? _substitute;

    /// <summary>The node; null if this process can't run one.</summary>
    public RaftGroup? Group { get; private init; }

    /// <summary>The process's client of the group; null if it has no node.</summary>
    public IRaftClient? Client { get; private init; }

    /// <summary>Why the process has no node, as a clause; null if it has one.</summary>
    public string? Problem { get; private init; }

    /// <summary>Returns the group with its node.</summary>
    public LocalGroup With(RaftGroup group) => this with { Group = group, Client = group.CreateClient() };

    /// <summary>Returns the group without a node. Whoever asks for the node gets the reason.</summary>
    /// <param name="system">The ActorSystem.</param>
    /// <param name="self">This process's node id.</param>
    /// <param name="problem">The reason, as a clause.</param>
    public LocalGroup Without(ActorSystem system, NodeId self, string problem) => this with
    {
        Problem = problem,
        _substitute = system.ActorOf(
            ActorProps.Create(() => new Substitute(self, problem)), RaftNodeSupervisor.NameOf(Entry.Id)),
    };

    /// <summary>Stops the node, or what is there in its place.</summary>
    /// <exception cref="OperationCanceledException">An actor did not stop in time; call it again.</exception>
    public async Task StopAsync()
    {
        if (Client is not null) await Client.DisposeAsync().ConfigureAwait(false);
        if (Group is not null) await Group.StopAsync().ConfigureAwait(false);
        if (_substitute is not null) await _substitute.GracefulStop(StopTimeout).ConfigureAwait(false);
    }

    private sealed class Substitute : ReceiveActor
    {
        public Substitute(NodeId self, string problem) =>
            ReceiveAny(message => UnavailableNode.Answer(message, Sender, Self, self, problem, isHalted: true));
    }
}
