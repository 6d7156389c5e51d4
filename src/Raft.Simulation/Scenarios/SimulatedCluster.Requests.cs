using System.Text;
using Raft.Actors.Protocol;
using Raft.Simulation.Clusters;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Scenarios;

/// <summary>The requests of clients and operators.</summary>
public sealed partial class SimulatedCluster
{
    /// <summary>Sends a command.</summary>
    /// <param name="via">
    /// A node, which receives the command directly, or a real client such as <c>c1</c>, which finds the leader. A real client has
    /// one request in flight at a time.
    /// </param>
    /// <param name="command">The command, which the codec of the state machine writes. A string is its raw text.</param>
    /// <exception cref="ScenarioException">The state machine can't read the command.</exception>
    public ScenarioRequest Propose(string via, object command) => ProposeAll(via, command)[0];

    /// <summary>Sends several commands to a node at the same moment, each in its own message.</summary>
    /// <param name="node">The node, such as <c>n1</c>.</param>
    /// <param name="commands">The commands, in order.</param>
    public IReadOnlyList<ScenarioRequest> ProposeAll(string node, params IReadOnlyList<object> commands)
    {
        using var turn = TakeTurn();
        if (commands.Count == 0) throw new ArgumentException("There is no command to propose.");
        var requests = commands.Select(command => Ask(node, Request.Command(command))).ToArray();
        Settle();
        return requests;
    }

    /// <summary>Sends an empty linearizable query (Raft §8). By default the answer is all applied commands.</summary>
    /// <param name="via">A node, or a real client; see <see cref="Propose"/>.</param>
    public ScenarioRequest Read(string via) => Query(via, query: null, RequestType.Query, "read");

    /// <summary>Sends a linearizable query, which the codec of the state machine writes.</summary>
    /// <param name="via">A node, or a real client; see <see cref="Propose"/>.</param>
    /// <param name="query">The query.</param>
    /// <exception cref="ScenarioException">The state machine can't read the query.</exception>
    public ScenarioRequest Read(string via, object query) => Query(via, query, RequestType.Query, "read");

    /// <summary>Sends a linearizable query with this raw text.</summary>
    /// <param name="via">A node, or a real client; see <see cref="Propose"/>.</param>
    /// <param name="query">The text.</param>
    public ScenarioRequest Read(string via, string query) => Read(via, (object)query);

    /// <summary>Sends a query that the node may answer from an old state.</summary>
    /// <param name="via">A node, or a real client; see <see cref="Propose"/>.</param>
    /// <param name="query">The query; a string is its raw text. Null sends no bytes.</param>
    public ScenarioRequest ReadStale(string via, object? query = null) =>
        Query(via, query, RequestType.StaleQuery, "stale read");

    /// <summary>
    /// Sends a query that the leader may answer under its lease (dissertation §6.4.1). The cluster must have <c>raft.lease-reads
    /// = on</c>.
    /// </summary>
    /// <param name="via">A node, or a real client; see <see cref="Propose"/>.</param>
    /// <param name="query">The query; a string is its raw text. Null sends no bytes.</param>
    public ScenarioRequest ReadByLease(string via, object? query = null) =>
        Query(via, query, RequestType.LeaseQuery, "lease read");

    /// <summary>
    /// Sends a query that the node answers from its own state, up to the index that the leader confirms (dissertation §6.4).
    /// </summary>
    /// <param name="via">A node, or a real client; see <see cref="Propose"/>.</param>
    /// <param name="query">The query; a string is its raw text. Null sends no bytes.</param>
    public ScenarioRequest ReadByFollower(string via, object? query = null) =>
        Query(via, query, RequestType.FollowerQuery, "follower read");

    /// <summary>Requests a leadership transfer (dissertation §3.10).</summary>
    /// <param name="via">The node that receives the request, such as <c>n1</c>. A node that does not lead forwards it.</param>
    /// <param name="to">The new leader; null to let the leader choose it.</param>
    public ScenarioTransfer Transfer(string via, string? to = null)
    {
        using var turn = TakeTurn();
        if (Client.AwaitsOperator) throw new InvalidOperationException("Another request of an operator is in progress.");
        var transfer = new ScenarioTransfer(this);
        Client.Operate(
            Node(via).SupervisorEndpoint,
            new TransferLeadership(to is null ? null : new NodeId(to)),
            reply => transfer.Reply = reply);
        Settle();
        return transfer;
    }

    internal void OnEnded(Operation operation) => Group.Observer.OnReturned(operation);

    /// <summary>Sends a request whose bytes are not text.</summary>
    internal ScenarioRequest Send(string via, Request request)
    {
        using var turn = TakeTurn();
        var sent = Ask(via, request);
        Settle();
        return sent;
    }

    /// <summary>Returns the request with its bytes.</summary>
    /// <exception cref="ScenarioException">The state machine can't read them.</exception>
    internal Request Encode(Request request)
    {
        try
        {
            return Codec.Encode(request);
        }
        catch (FormatException e)
        {
            throw new ScenarioException($"{e.Message}.", e);
        }
    }

    internal void RequireReadable(IEnumerable<LogEntry> entries)
    {
        foreach (var entry in entries.Where(entry => entry.Kind == EntryKind.Command))
            Encode(new Request(RequestType.Command, entry.Command, Encoding.UTF8.GetString(entry.Command.Span)));
    }

    /// <summary>Begins a request that goes directly to a node.</summary>
    internal ScenarioRequest Begin(Request request)
    {
        var operation = new Operation(-1, request, Group.Loop.Steps, Group.Loop.Now);
        Group.Observer.OnInvoked(operation);
        return Track(operation);
    }

    internal static object MessageOf(Request request, long id) => request.Kind switch
    {
        RequestType.Command => new Propose(
            [new Proposal(id, request.Payload) { Origin = request.Key is { } key ? new KeyedCommand(key) : null }]),
        _ => new ClientQuery([new Query(id, request.Payload)], SimulatedClient.ConsistencyOf(request.Kind, hasLeases: true)),
    };

    private ScenarioRequest Track(Operation operation)
    {
        _queries.RemoveAll(query => query.Outcome != OperationOutcome.UnderWay);
        if (operation.Request.Kind != RequestType.Command) _queries.Add(operation);
        return new ScenarioRequest(this, operation);
    }

    /// <summary>A state machine sees only the bytes of a query.</summary>
    private void OnQueryThrew(ReadOnlyMemory<byte> bytes, Exception thrown)
    {
        foreach (var query in _queries)
        {
            if (query.Outcome == OperationOutcome.UnderWay && query.Request.Payload.Span.SequenceEqual(bytes.Span))
                query.Thrown = thrown;
        }
    }

    private ScenarioRequest Query(string via, object? query, RequestType type, string text) =>
        Send(via, query is null ? new Request(type, default, text) : Request.Query(query) with { Kind = type });

    private ScenarioRequest Ask(string via, Request request)
    {
        request = Encode(request);
        if (Machine(via) is not SimulatedClient client) return AskNode(Node(via), request);
        if (client.Divert is not null) throw new InvalidOperationException($"An actor plays {via}. Let it send the request.");
        if (client.IsWaiting) throw new InvalidOperationException($"{via} is still waiting for a response.");
        return Track(client.Invoke(request));
    }

    private ScenarioRequest AskNode(SimulatedNode node, Request request)
    {
        var begun = Begin(request);
        Client.Send(node.SupervisorEndpoint, id => MessageOf(request, id), begun.End);
        return begun;
    }
}
