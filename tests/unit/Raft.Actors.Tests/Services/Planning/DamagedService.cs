using Akka.Event;
using Raft.Actors.Catalog;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Membership;
using Raft.Actors.Planning;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Tests.Configuration;
using Raft.Actors.Watching;

namespace Raft.Actors.Tests.Planning;

/// <summary>
/// The process n1 of a service with a real catalogue, and a group on n1 to n5. Only n1 and n2 answer, at once. They vote in the
/// system group with n3. Each loop ends at its first pause.
/// </summary>
internal sealed class DamagedService : IPlacedProcess, IRaftClient
{
    public static readonly RaftSettings Settings = TestSettings.With("raft { placement = on, pre-vote = on, check-quorum = on }");
    public static readonly GroupId Group = new("g");
    public static readonly ClusterId Old = new("old");

    private readonly GroupCatalog _catalog = new();
    private readonly Dictionary<(GroupId, string), object> _nodes = [];
    private long _index;

    public DamagedService()
    {
        Apply(new() { Placement = new() { Begin = Old.Value } });
        Apply(new() { Create = new CreateGroup(Group.Value, "kind", [], Limit: 1) { IsOfProgram = true } });
        Place(Old, "n1", "n2", "n3", "n4", "n5");
        foreach (var node in Live)
        {
            Put(Replica(node, voters: 5));
            Put(Replica(node, voters: 3) with { GroupId = Settings.Group });
        }
    }

    public List<string> Live { get; } = ["n1", "n2"];

    public List<string> Steps { get; } = [];

    /// <summary>The recovery with which a node was last started.</summary>
    public ClusterRecovery? Recovery { get; private set; }

    /// <summary>What the processes report as recovered.</summary>
    public Dictionary<string, string> Recovered { get; } = [];

    public bool IsOfEarlierRelease { get; set; }

    /// <summary>How often an emptied replica joins its old cluster again, whose members still name it.</summary>
    public int Relapses { get; set; }

    /// <summary>What the process's own copy of the catalogue says; null if that is current.</summary>
    public GroupPlacement? Outdated { get; set; }

    /// <summary>Whether that copy still lacks the placement.</summary>
    public bool IsOutdatedWithoutPlacement { get; set; }

    public GroupPlacement Placement => _catalog.Entries[0].Placement!;

    public bool HasEnded { get; set; }

    public TimeSpan Now { get; private set; }

    public IReadOnlyList<RaftMember> Known => [.. Live.Select(node => RaftMember.Parse($"{node}=localhost:1"))];

    public IReadOnlyList<CatalogEntry> OfProgram => [];

    public static NodeStatus Replica(string node, int voters, long term = 1, long index = 10) => new(
        new(node), Old, Group, RaftRole.Follower, new(term), null, null, new(1), new(1), new(index), new(term), new(0),
        new(index), [.. Enumerable.Range(1, voters).Select(number => new MemberStatus(new($"n{number}"), ""))], new(1));

    public static NodeStatus Leader(string node, ClusterId cluster) => Replica(node, voters: 0, term: 1000) with
    {
        ClusterId = cluster,
        Role = RaftRole.Leader,
        LeaderId = new(node),
        Members = [new(new(node), "")],
    };

    public void Put(NodeStatus status) => _nodes[(status.GroupId, status.NodeId.Value)] = status;

    public void Put(GroupId group, NodeDown down) => _nodes[(group, down.NodeId.Value)] = down;

    public void Place(ClusterId cluster, params string[] voters)
    {
        var entry = _catalog.Entries[0];
        var placement = new GroupPlacement(voters, entry.Placement?.Version ?? 0) { Cluster = cluster.Value };
        Apply(new() { Placement = new() { Place = new Placing(entry.Created, placement) } });
    }

    /// <summary>What the planner does after a restore or an offline recovery.</summary>
    public void VoidPlacements() => Apply(new() { Placement = new() { Begin = "next" } });

    /// <summary>Starts the process anew.</summary>
    public async Task<PlannerContext> ReadCatalogAsync()
    {
        HasEnded = false;
        var follower = new CatalogFollower(this, Settings, this, NoLogger.Instance, _ => { });
        await follower.RunAsync();
        return new PlannerContext(this, Settings, follower, NoLogger.Instance);
    }

    public Task<Answered<ReadOnlyMemory<byte>>> QueryAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, CancellationToken cancellationToken)
    {
        var page = CatalogCodec.Read(((IStateMachine)_catalog).Query(query));
        if ((Outdated is not null || IsOutdatedWithoutPlacement) && consistency == ReadConsistency.Stale)
            page = page with { Entries = [.. page.Entries.Select(entry => entry with { Placement = Outdated })] };
        return Task.FromResult(new Answered<ReadOnlyMemory<byte>>(new(_index), CatalogCodec.Json.Write(page)));
    }

    public Task<Applied<ReadOnlyMemory<byte>>> ProposeAsync(ReadOnlyMemory<byte> command, CancellationToken cancellationToken) =>
        Task.FromResult(new Applied<ReadOnlyMemory<byte>>(
            new(++_index), Term.Zero, ((IStateMachine)_catalog).Apply(new CommandContext(new LogIndex(_index)), command)));

    public Task<Applied<ReadOnlyMemory<byte>>> ProposeAsync(
        ReadOnlyMemory<byte> command, IdempotencyKey key, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public Task<object?> AskNodeAsync(GroupId group, NodeId node, object message, TimeSpan timeout) => Task.FromResult(
        message is ClientQuery
            ? new ClientReplies([new QueryAnswered(1, new(1), default)])
            : _nodes.GetValueOrDefault((group, node.Value)));

    public Task<ProcessReport?> AskProcessAsync(NodeId node, TimeSpan timeout) => Task.FromResult(Live.Contains(node.Value)
        ? new ProcessReport(node.Value, Describe(), [new(Group.Value)])
        {
            NotesRecoveries = !IsOfEarlierRelease,
            Recovered = Recovered,
        }
        : null);

    public Task StartAsync(CatalogEntry entry, IReadOnlyList<RaftMember> first, Func<RaftSettings, RaftSettings> guarded) =>
        Step((Recovery = guarded(Settings).Recovery) is null ? "start" : "recover");

    public Task StopAsync(CatalogEntry entry) => Step("stop");

    public Task DeleteJournalAsync(CatalogEntry entry)
    {
        if (Relapses-- <= 0) Put(entry.Id, new NodeDown(Settings.NodeId, "it has no cluster yet", IsHalted: false));
        return Step("delete");
    }

    public void RequestRecovery(NodeId survivor, RecoverSystemGroup request) => Steps.Add($"ask {survivor}");

    public Task RecoverAsync(ClusterRecovery recovery)
    {
        Recovery = recovery;
        return Step("recover");
    }

    public Task RejoinAsync(ClusterId cluster) => Step("rejoin");

    public Task PauseAsync(TimeSpan time) => Task.FromResult((HasEnded, Now) = (true, Now + TimeSpan.FromHours(1)));

    public IAsyncEnumerable<Change> WatchCatalog(ChangePosition after) => AsyncEnumerable.Empty<Change>();

    public ProcessFacts Describe() => new("", "", []);

    public int ReplicasOf(CatalogEntry entry) => 5;

    public TimeSpan? MissedSince(NodeId node) => null;

    public Task<bool> HasJournalAsync(CatalogEntry entry) => throw new NotSupportedException();

    public Task<ClusterId?> ClusterOfJournalAsync(CatalogEntry entry) =>
        Task.FromResult((_nodes.GetValueOrDefault((entry.Id, Settings.NodeId.Value)) as NodeStatus)?.ClusterId);

    public void Learn(RaftMember process)
    {
    }

    public void Tell(NodeId process, ClusterRecovers news) => Steps.Add($"tell {process}");

    public void Dispose()
    {
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private void Apply(CatalogCommand command) => _ = ProposeAsync(CatalogCodec.Json.Write(command), CancellationToken.None);

    private Task Step(string step)
    {
        Steps.Add(step);
        return Task.CompletedTask;
    }
}
