using Google.Protobuf;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Actors.StateMachines.KeyValue.Proto;
using Raft.Simulation.Scenarios;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Tests.Scenarios;

/// <summary>Three nodes of the store with a leader, and the verbs of leases and of one lock.</summary>
internal sealed class StoreScenario : IDisposable
{
    private const string Lock = "job";

    public StoreScenario(string settings = "", long seed = 1)
    {
        var options = new ScenarioOptions
        {
            HasElectionTimers = true,
            Settings = $"raft {{ transfer-at-shutdown = off, timer-checkpoint-interval = 60s }}\n{settings}",
            StateMachine = () => new KeyValueStore(),
        };
        Cluster = new SimulatedCluster(3, seed, options).Start();
        Leader = Cluster.AwaitLeader(TimeSpan.FromSeconds(5));
        Pass(0.5);
    }

    public SimulatedCluster Cluster { get; }

    /// <summary>The node that gets the requests.</summary>
    public string Leader { get; set; }

    public string Follower => Cluster.Others(Leader).Split(' ')[0];

    public static StoreResult ResultOf(ScenarioRequest request)
    {
        request.ExpectDone();
        return StoreResult.Parser.ParseFrom(request.Result.Span);
    }

    public void Dispose() => Cluster.Dispose();

    public void Pass(double seconds) => Cluster.Run(TimeSpan.FromSeconds(seconds));

    /// <summary>Waits until another node leads, and has heard from those that run.</summary>
    public void AwaitSuccessor()
    {
        Leader = Cluster.AwaitLeader(TimeSpan.FromSeconds(5), among: Cluster.Others(Leader));
        Pass(1.2);
    }

    public ScenarioRequest Propose(Command command) =>
        Cluster.Send(Leader, new Request(RequestType.Command, command.ToByteArray(), $"{command}"));

    public ScenarioRequest Ask(KeyQuery query, string? via = null) =>
        Cluster.Send(via ?? Leader, new Request(RequestType.Query, query.ToByteArray(), $"{query}"));

    public long Grant(int seconds) => ResultOf(Propose(new Command { GrantLease = seconds * 1000 })).Lease;

    /// <summary>Grants a lease that joins the queue of the lock.</summary>
    public long Contend(int seconds)
    {
        var lease = Grant(seconds);
        Propose(new Command { Lock = new Contender { Name = Lock, Lease = lease } }).ExpectDone();
        return lease;
    }

    public ScenarioRequest Wait(long lease, string? via = null) =>
        Ask(new KeyQuery { Wait = new LockWait { Name = Lock, Lease = lease, Milliseconds = 30_000 } }, via);

    /// <returns>Whether the lease is alive.</returns>
    public bool KeepAlive(long lease)
    {
        var outcome = ResultOf(Ask(new KeyQuery { KeepAlive = lease })).Outcome;
        if (outcome == StoreOutcome.NeedsEntry) outcome = ResultOf(Propose(new Command { RenewLease = lease })).Outcome;
        return outcome == StoreOutcome.Done;
    }
}
