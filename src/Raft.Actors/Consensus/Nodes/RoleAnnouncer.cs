using Akka.Actor;
using Akka.Event;
using Raft.Actors.Log;
using Raft.Actors.Protocol;
using Raft.Actors.Runtime;
using Raft.Actors.State;

namespace Raft.Actors.Nodes;

/// <summary>
/// Announces a node's role, term and leader. It also tells the next leader to the clients that have asked for one, so a client
/// need not ask often.
/// </summary>
internal sealed class RoleAnnouncer(NodeContext node, IRaftState state, EventStream events)
{
    /// <summary>The maximum number of clients that are remembered; the others ask again.</summary>
    private const int MaxClients = 1024;

    private readonly HashSet<IActorRef> _clients = [];
    private RoleChanged? _announced;

    /// <summary>The log time while the node leads a state machine that decides; otherwise null.</summary>
    public LogClock? Clock { get; set; }

    /// <summary>Announces what has changed since the last time, if anything has.</summary>
    public void Publish()
    {
        var changed = new RoleChanged(node.Settings.Group, node.Id, state.Role, state.Term, state.Leader);
        if (changed == _announced) return;
        _announced = changed;
        events.Publish(changed);
        node.Parent.Tell(changed);
        if (state.Leader is null) return;
        var answer = WhoLeads();
        foreach (var client in _clients) client.Tell(answer, node.Parent);
        _clients.Clear();
    }

    public void OnFindLeader()
    {
        if (_clients.Count < MaxClients) _clients.Add(node.Sender);
        node.NoteClient();
        node.Answer(WhoLeads());
    }

    private LeaderIs WhoLeads() => new(state.Leader == node.Id, LeaderPath(), state.Term)
    {
        Cluster = state.Cluster,
        Voters = state.Members.Voters.Length,
        LogTime = Clock?.At(node.Now),
    };

    private string? LeaderPath() =>
        state.Leader is { } leader && leader != node.Id && node.Peers[leader] is var peer && !peer.IsNobody()
            ? peer.Path.ToSerializationFormat()
            : null;
}
