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

/// <summary>Answers at once, also for the system group, and ends at the first pause.</summary>
internal sealed class ScriptedProcess : IPlacedProcess, IRaftClient
{
    private static readonly RaftSettings Settings = TestSettings.With("raft.placement = on");
    private static readonly string[] Others = ["x", "y", "z"];

    private readonly List<string> _steps = [];
    private int _confirmations;

    /// <summary>Whether the group's leader has this node as a voter, after so many confirmations.</summary>
    public Func<int, bool> IsVoter { get; init; } = _ => false;

    public bool IsDeposed { get; init; }

    public ClusterId ClusterOfJournal { get; init; } = new("c");

    /// <summary>Whether the leader of the system group knows of a move back to this process.</summary>
    public bool Returns { get; init; }

    public bool HasEnded { get; private set; }

    /// <summary>Whether its own catalogue knows of that move, too.</summary>
    public bool IsReceiver { get; init; }

    public bool IsSilent { get; init; }

    public string? WhyFull { get; init; }

    public int CaughtUpPercent { get; set; }

    public List<CatalogCommand> Commands { get; } = [];

    public TimeSpan Now { get; set; }

    public IReadOnlyList<RaftMember> Known => [];

    public IReadOnlyList<CatalogEntry> OfProgram => [];

    public async Task<List<string>> StepsAsync()
    {
        await new ReplicaReconciler(this, Settings, this, NoLogger.Instance, _ => { }).RunAsync();
        return _steps;
    }

    public async Task<PlannerContext> FollowAsync()
    {
        var follower = new CatalogFollower(this, Settings, this, NoLogger.Instance, _ => { });
        await follower.RunAsync();
        return new PlannerContext(this, Settings, follower, NoLogger.Instance);
    }

    public Task<Answered<ReadOnlyMemory<byte>>> QueryAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, CancellationToken cancellationToken)
    {
        var self = Settings.NodeId.Value;
        var move = IsReceiver || (Returns && consistency == ReadConsistency.Linearizable)
            ? new ReplicaMove("g", "x", self, "")
            : null;
        var entry = new CatalogEntry("g", "kind", 1, [], [CatalogEntry.FormedMark, self, .. Others])
        {
            Placement = new GroupPlacement(Others) { Cluster = "c", Move = move },
        };
        var page = new CatalogPage(CatalogCodec.Json.Read<CatalogQuery>(new(query)).After == 0 ? [entry] : [])
        {
            Table = new PlacementTable("c", Version: 1, [new ProcessEntry(self, "", "")], []),
        };
        return Task.FromResult(new Answered<ReadOnlyMemory<byte>>(new LogIndex(1), CatalogCodec.Json.Write(page)));
    }

    public Task<Applied<ReadOnlyMemory<byte>>> ProposeAsync(
        ReadOnlyMemory<byte> command, CancellationToken cancellationToken)
    {
        Commands.Add(CatalogCodec.Json.Read<CatalogCommand>(new(command)));
        return Task.FromResult(
            new Applied<ReadOnlyMemory<byte>>(new(2), Term.Zero, CatalogCodec.Json.Write(new CatalogResult(null))));
    }

    public Task<Applied<ReadOnlyMemory<byte>>> ProposeAsync(
        ReadOnlyMemory<byte> command, IdempotencyKey key, CancellationToken cancellationToken) =>
            throw new NotSupportedException();

    public Task<object?> AskNodeAsync(GroupId group, NodeId node, object message, TimeSpan timeout)
    {
        var at = new LogIndex(1);
        if (message is ClientQuery) _confirmations++;
        var voters = IsVoter(_confirmations) ? Others.Append(Settings.NodeId.Value) : Others;
        return Task.FromResult<object?>(message is ClientQuery
            ? new ClientReplies([IsDeposed ? new NotLeader(1) : new QueryAnswered(1, at, default)])
            : new NodeStatus(
                node, new ClusterId("c"), group, RaftRole.Leader, Term.Zero, null, node, at, at, at, Term.Zero, at, at,
                [.. voters.Select(voter => new MemberStatus(new NodeId(voter), ""))], at));
    }

    public Task StartAsync(CatalogEntry entry, IReadOnlyList<RaftMember> first, Func<RaftSettings, RaftSettings> guarded) =>
        Step("start");

    public Task StopAsync(CatalogEntry entry) => Step("stop");

    public Task DeleteJournalAsync(CatalogEntry entry) => Step("delete");

    public Task PauseAsync(TimeSpan time) => Task.FromResult(HasEnded = true);

    public IAsyncEnumerable<Change> WatchCatalog(ChangePosition after) => AsyncEnumerable.Empty<Change>();

    public ProcessFacts Describe() => throw new NotSupportedException();

    public int ReplicasOf(CatalogEntry entry) => Others.Length;

    public TimeSpan? MissedSince(NodeId node) => null;

    public Task<bool> HasJournalAsync(CatalogEntry entry) => throw new NotSupportedException();

    public Task<ClusterId?> ClusterOfJournalAsync(CatalogEntry entry) => Task.FromResult<ClusterId?>(ClusterOfJournal);

    public void Learn(RaftMember process) => throw new NotSupportedException();

    public void Tell(NodeId process, ClusterRecovers news) => throw new NotSupportedException();

    public void RequestRecovery(NodeId survivor, RecoverSystemGroup request) => throw new NotSupportedException();

    public Task RecoverAsync(ClusterRecovery recovery) => throw new NotSupportedException();

    public Task RejoinAsync(ClusterId cluster) => throw new NotSupportedException();

    public Task<ProcessReport?> AskProcessAsync(NodeId node, TimeSpan timeout) => Task.FromResult(
        IsSilent && node == Settings.NodeId ? null : ReportOf(node));

    public ProcessReport ReportOf(NodeId node) => new(
        node.Value,
        new ProcessFacts("", "", []) { WhyFull = WhyFull },
        [new("g.1") { Leads = new LeaderReport(1, "c", Others, []) { CaughtUpPercent = CaughtUpPercent } }]);

    public void Dispose()
    {
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private Task Step(string step)
    {
        _steps.Add(step);
        return Task.CompletedTask;
    }
}
