using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster;
using Raft.Actors.Catalog;
using Raft.Actors.Configuration;
using Raft.Actors.Events;
using Raft.Actors.Groups;
using Raft.Actors.Inspection;
using Raft.Actors.Links;
using Raft.Actors.Membership;
using Raft.Actors.Nodes;
using Raft.Actors.Planning;
using Raft.Actors.Protocol;
using Raft.Actors.Watching;

namespace Raft.Actors.Placement;

/// <summary>Gives placement an ActorSystem as its process.</summary>
internal sealed class PlacedProcess : ICatalogEnvironment
{
    /// <summary>The name of the actor that answers with the report. No group's actor has it.</summary>
    private const string ReporterName = "raft.placement";

    private readonly ExtendedActorSystem _system;
    private readonly RaftGroup _systemNode;
    private readonly NodeDirectory _directory;
    private readonly PlacedProgram _program;
    private readonly PlacedReplicas _nodes;
    private readonly NodeCapacity _capacity;
    private readonly ProcessFacts _facts;
    private readonly ConcurrentDictionary<NodeId, TimeSpan> _missed = new();
    private readonly ConcurrentDictionary<(string Name, string Kind), int> _replicas = new();
    private volatile bool _isLeaving;

    public PlacedProcess(
        ExtendedActorSystem system, RaftGroup systemNode, NodeDirectory directory, PlacedProgram program, PlacedReplicas nodes)
    {
        (_system, _systemNode, _directory, _program, _nodes) = (system, systemNode, directory, program, nodes);
        _capacity = new NodeCapacity(Settings, JournalSetup.JournalOf(system)?.Disk);
        var machine = Settings.Machine.Length > 0 ? Settings.Machine : System.Net.Dns.GetHostName();
        _facts = new ProcessFacts(Settings.Zone, machine, [.. program.Kinds.Keys]);
        if (Settings.IsPlacementOn && system.Provider is IClusterActorRefProvider)
            system.ActorOf(ActorProps.Create(() => new ClusterWatch(_missed)));
    }

    public bool HasEnded => _system.WhenTerminated.IsCompleted;

    public TimeSpan Now => _system.Scheduler.MonotonicClock;

    public IReadOnlyList<RaftMember> Known => _directory.Known;

    public IReadOnlyList<CatalogEntry> OfProgram => _program.Groups;

    public IEnumerable<GroupId> Uncataloged => _program.Uncataloged;

    private RaftSettings Settings => _systemNode.Settings;

    public void Run(Func<Task> work) => _ = work();

    public void RunAsLeader(Func<CancellationToken, Task> work) => Run(async () =>
    {
        using var stop = new CancellationTokenSource();
        _system.RegisterOnTermination(stop.Cancel);
        await _systemNode.RunUnderLeaseAsync((_, leads) => work(leads), stop.Token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    });

    public void Serve(ProcessReporter reporter, SystemGroupRecovery recovery) =>
        _system.ActorOf(ActorProps.Create(() => new Reporting(reporter, recovery)), ReporterName);

    /// <summary>Asks the planner to move the replicas away.</summary>
    public void Leave() => _isLeaving = true;

    public ProcessFacts Describe() => _facts with
    {
        IsLeaving = _isLeaving,
        WhyFull = _capacity.WhyFull(Now),
        MemoryBytes = Environment.WorkingSet,
        BusyProcessors = _capacity.BusyProcessors(Now),
    };

    public int ReplicasOf(CatalogEntry entry) => !_program.Kinds.ContainsKey(entry.Kind)
        ? entry.Placement?.Voters.Count ?? Settings.Replicas
        : _replicas.GetOrAdd((entry.Name, entry.Kind), _ => _program.SettingsOf(entry, members: []).Replicas);

    public TimeSpan? MissedSince(NodeId node) => _missed.TryGetValue(node, out var since) ? since : null;

    public IAsyncEnumerable<Change> WatchCatalog(ChangePosition after) => _systemNode.Changes.WatchPrefix("", after);

    public Task PauseAsync(TimeSpan time) => Pause.ForAsync(time);

    public Task<bool> HasJournalAsync(CatalogEntry entry)
    {
        var (id, found) = (JournalOf(entry), new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously));
        _system.ActorOf(ActorProps.Create(() => new ReplicaReader(id, replica: null, found)));
        return found.Task;
    }

    public Task StartAsync(CatalogEntry entry, IReadOnlyList<RaftMember> first, Func<RaftSettings, RaftSettings> guarded)
    {
        _nodes.Start(entry, first, guarded);
        KeptJournals.Of(_system).Remove(entry.Id);
        return Task.CompletedTask;
    }

    public async Task StopAsync(CatalogEntry entry)
    {
        await _nodes.StopAsync(entry).ConfigureAwait(false);
        StateStoreSetup.OnStopped(_system, JournalOf(entry));
    }

    public void KeepJournal(CatalogEntry entry) => KeptJournals.Of(_system).Add(entry.Id);

    public void Forget(CatalogEntry entry) => _nodes.Forget(entry);

    public async Task<ClusterId?> ClusterOfJournalAsync(CatalogEntry entry) =>
        (await StoredReplicas.ReadAsync(_system, JournalOf(entry), isCatalog: false).ConfigureAwait(false)).Cluster;

    public void Learn(RaftMember process) => _directory.PutIfNew(process);

    public async Task DeleteJournalAsync(CatalogEntry entry)
    {
        var newStart = entry.IsDropped ? null : new JournalBegun(entry.Id, ReplicaDeletion.Next(Settings), IsSuccessor: true);
        await ReplicaDeletion.RunAsync(_system, Settings, JournalOf(entry), newStart).ConfigureAwait(false);
        KeptJournals.Of(_system).Remove(entry.Id);
    }

    public Task<object?> AskNodeAsync(GroupId group, NodeId node, object message, TimeSpan timeout) =>
        AskAsync(RaftNodeSupervisor.NameOf(group), node, message, timeout);

    public async Task<ProcessReport?> AskProcessAsync(NodeId node, TimeSpan timeout) =>
        await AskAsync(ReporterName, node, new GetProcessReport(), timeout).ConfigureAwait(false) is ProcessReported reported
            ? ProcessReport.Read(reported.Report.ToArray(), node)
            : null;

    public void RequestRecovery(NodeId survivor, RecoverSystemGroup request) =>
        _ = AskAsync(ReporterName, survivor, request, Settings.HeartbeatInterval);

    public void Tell(NodeId process, ClusterRecovers news) =>
        _ = AskAsync(ReporterName, process, news, Settings.HeartbeatInterval);

    public Task RecoverAsync(ClusterRecovery recovery) =>
        _systemNode.RestartAsync(recovery.Cluster, recovery, () => Task.CompletedTask);

    public Task RejoinAsync(ClusterId cluster) => _systemNode.RestartAsync(
        cluster, recovery: null, () => DeleteJournalAsync(PlacedProgram.Presume(Settings.Group, kind: "")));

    private string JournalOf(CatalogEntry entry) => RaftSettings.PersistenceIdOf(
        (_program.Kinds.GetValueOrDefault(entry.Kind)?.Settings ?? Settings).JournalCluster, entry.Id, Settings.NodeId);

    private async Task<object?> AskAsync(string actor, NodeId node, object message, TimeSpan timeout)
    {
        if (_directory.Find(node) is not { } member) return null;
        var asked = _system.Provider.ResolveActorRef(ProcessPath.Of(_system, actor, member));
        return await asked.TryAskAsync<object>(message, timeout).ConfigureAwait(false);
    }

    private sealed class Reporting : ReceiveActor
    {
        public Reporting(ProcessReporter reporter, SystemGroupRecovery recovery)
        {
            Receive<RecoverSystemGroup>(recovery.OnRequest);
            Receive<ClusterRecovers>(recovery.OnNews);
            Receive<GetProcessReport>(_ =>
            {
                reporter.ReportAsync().PipeTo(
                    Sender, Self, report => new ProcessReported(report.ToBytes()), failure: _ => new ProcessReported(default));
            });
        }
    }
}
