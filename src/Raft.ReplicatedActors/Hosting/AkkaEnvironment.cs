using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Raft.Actors.Configuration;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Placement;
using Raft.Actors.StateMachines;
using Raft.Actors.Telemetry;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Broadcasts;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Runtime;
using Raft.ReplicatedActors.Storage;
using Raft.ReplicatedActors.Workers;

namespace Raft.ReplicatedActors.Hosting;

/// <summary>Gives replicated actors an ActorSystem of Akka.Hosting as their process.</summary>
/// <param name="system">The ActorSystem.</param>
/// <param name="actors">The actors.</param>
/// <param name="runner">Runs their handlers.</param>
/// <param name="replicas">This process's replicas of their groups.</param>
internal sealed class AkkaEnvironment(ActorSystem system, NamedActors actors, WorkerRunner runner, ILocalReplicas replicas)
    : IActorEnvironment
{
    private readonly Lazy<CancellationToken> _stopping = new(() =>
    {
        var ends = new CancellationTokenSource();
        system.RegisterOnTermination(ends.Cancel);
        return ends.Token;
    });

    public TimeSpan Now => system.Scheduler.HighResMonotonicClock;

    public Debugging Debugging => Debugging.Of(system);

    public ServiceClock? Clock => ServiceClock.Of(system);

    public TimeSpan Uptime => system.Uptime;

    public DateTimeOffset UtcNow => system.Scheduler.Now;

    public CancellationToken Stopping => _stopping.Value;

    public IServiceProvider Services => field ??= ServiceRuntime.ServicesOf(system);

    public IHandlerRunner Runner => runner;

    public InboxMeter Inboxes { get; } = new();

    public WorkflowMeter Workflows { get; } = new();

    private ILogger Log => field ??= ActorLog.Of(Services);

    private IEnumerable<IActorRef> Reporters => replicas.Permanent.Inspection.Nodes.ActorsNamed(CallReporter.NameOf(actors.Name));

    public Task PauseAsync(TimeSpan time, CancellationToken cancellationToken) => Pause.ForAsync(time, cancellationToken);

    public Task WaitAsync(Task task) => task;

    public void Run(Func<Task> work) => _ = ObserveAsync(work, Log, Stopping);

    public void Stop(string why)
    {
        ActorLog.WrongOptions(Log, actors.Name, why);
        Environment.ExitCode = RaftConfigurationException.ExitCode;
        Services.GetService<IHostApplicationLifetime>()?.StopApplication();
    }

    public void OnHandlerFailed(Exception failure, string actor) => ActorLog.HandlerFailed(Log, failure, actor);

    public void OnProjectionFailed(Exception failure, string projection) => ActorLog.ProjectionFailed(Log, failure, projection);

    public void OnLateWork(Exception late, string group) => ActorLog.LateWork(Log, late, group);
    public ICallSender CallsOfHandlers(ActorClient client) => client;

    public void Publish(CallMeter calls, ActorWatches watches, Func<ActivityQuestion, Task<ProcessActivity>> activity)
    {
        var (own, count) = (replicas.Permanent, actors.Count);
        calls.Publish(ProcessMetrics.Of(system));
        Inboxes.Publish(ProcessMetrics.Of(system), own.Settings.NodeId.Value);
        Workflows.Publish(ProcessMetrics.Of(system), own.Settings.NodeId.Value);
        system.ActorOf(Props.Create(() => new CallReporter(calls, count, activity)), CallReporter.NameOf(actors.Name));
        own.Inspection.Limits.GaugesOf(own.Self).Add(watches, () => [watches.Limit]);
    }

    public BroadcastPort OpenBroadcasts(IRaftCodec codec, ActorFilters filters)
    {
        var own = replicas.Permanent;
        var port = new BroadcastRelay(
            system, actors.Name, own.Inspection.Nodes, own.Settings.NodeId, own.Settings.Client.RequestTimeout,
            hub => new BroadcastPort(hub, codec, filters) { OnFailure = OnHandlerFailed }).Port;
        own.Inspection.Limits.GaugesOf(own.Self).Add(port, () => port.Hub.Limits);
        return port;
    }

    public Task<IReadOnlyList<ProcessCalls>> AskProcessesAsync(CancellationToken cancellationToken) =>
        CallReporter.AskAsync(Reporters, cancellationToken);

    public IEnumerable<Task<ProcessActivity?>> AskActivity(ActivityQuestion question, CancellationToken cancellationToken) =>
        question.Methods
            ? AskMembers(question, cancellationToken)
            : Reporters.Select(reporter => CallReporter.AskAsync(reporter, question, cancellationToken));

    public IReadOnlyList<LeftAttempt> OpenMarker(RaftSettings settings)
    {
        if (settings.ApplyMarkerFolder.Length == 0) return [];
        try
        {
            return runner.Marker.Open(settings.ApplyMarkerFolder, $"{actors.Name}.{settings.NodeId}");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            ActorLog.NoMarker(Log, settings.ApplyMarkerFolder, e.Message);
            return [];
        }
    }

    public void KeepReplaced(int group, IReadOnlyList<(string Key, ActorRecord Record)> copies) =>
        ReplacedCopies.Keep(replicas.ReplicaOf(group).Settings, copies, Log);

    /// <summary>The address of a node that has left stays known, but nobody misses its answer.</summary>
    private IEnumerable<Task<ProcessActivity?>> AskMembers(ActivityQuestion question, CancellationToken cancellationToken)
    {
        var nodes = replicas.Permanent.Inspection.Nodes;
        var members = nodes.PollAsync(replicas.Permanent.Settings.NodeId, CallReporter.Timeout);
        return nodes.Ids.Select(async node =>
        {
            var reporter = nodes.ActorNamed(node, CallReporter.NameOf(actors.Name));
            if (await CallReporter.AskAsync(reporter, question, cancellationToken).ConfigureAwait(false) is { } answer)
                return answer;
            var isMember = (await members.ConfigureAwait(false)).Any(view => view.Node.NodeId == node);
            return isMember ? new ProcessActivity { Node = node.Value, IsSilent = true } : null;
        });
    }

    private async Task ObserveAsync(Func<Task> work, ILogger log, CancellationToken stopping)
    {
        try
        {
            await work().ConfigureAwait(false);
        }
        catch (Exception e) when (e is ObjectDisposedException
            || (e is OperationCanceledException && stopping.IsCancellationRequested))
        {
            // The process stops, and the others go on.
        }
        catch (Exception e)
        {
            // Nobody else would learn of it.
            ActorLog.WrongOptions(log, actors.Name, e.Message);
        }
    }
}
