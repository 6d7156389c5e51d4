using Akka.Event;
using Raft.Actors.Catalog;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;

namespace Raft.Actors.Planning;

/// <summary>Puts together what follows the catalogue in a real or a simulated process, and starts it in order.</summary>
internal sealed class CatalogRuntime
{
    private readonly ICatalogEnvironment _process;
    private readonly CampaignGate _campaigns;
    private readonly ReplicaReconciler _reconciler;

    /// <param name="process">The process.</param>
    /// <param name="settings">The settings of its replica of the system group.</param>
    /// <param name="client">Its client of the system group.</param>
    /// <param name="campaigns">What its replicas ask before they campaign, if placement is on.</param>
    /// <param name="log">The log.</param>
    /// <param name="onChanged">Gets each entry of the catalogue that has changed.</param>
    public CatalogRuntime(
        ICatalogEnvironment process, RaftSettings settings, IRaftClient client, CampaignGate campaigns, ILoggingAdapter log,
        Action<CatalogEntry> onChanged)
    {
        (_process, _campaigns) = (process, campaigns);
        _reconciler = new ReplicaReconciler(process, settings, client, log, onChanged)
        {
            Campaigns = settings.IsPlacementOn ? campaigns : null,
        };
        campaigns.OtherData = () =>
            !_reconciler.HasLooked ? OtherData.NotYetKnown : _reconciler.Running.Any() ? OtherData.Some : OtherData.None;
        Context = new PlannerContext(process, settings, _reconciler.Follower, log);
    }

    public PlannerContext Context { get; }

    /// <summary>
    /// No step waits for an earlier one: the replicas must start while the system group has no leader, and a process must answer
    /// the others while it waits for their answers.
    /// </summary>
    public void Start()
    {
        _process.Run(_reconciler.RunAsync);
        if (Planner.IsNeeded(Context.Settings)) _process.RunAsLeader(leads => new Planner(Context).RunAsync(leads));

        // A report tells the planner that a process has placement on.
        if (!Context.Settings.IsPlacementOn) return;
        var recovery = new SystemGroupRecovery(Context);
        _process.Serve(new ProcessReporter(_process, Context.Settings, _reconciler), recovery);
        _process.Run(recovery.RunAsync);
        _process.Run(() => _campaigns.OpenAsync(Context));
    }
}

/// <summary>What <see cref="CatalogRuntime"/> needs of its process.</summary>
internal interface ICatalogEnvironment : IPlacedProcess
{
    /// <summary>Runs work in the background, until it or the process ends.</summary>
    void Run(Func<Task> work);

    /// <summary>Runs work whenever the process leads the system group. Its token is cancelled when that ends.</summary>
    void RunAsLeader(Func<CancellationToken, Task> work);

    /// <summary>Answers other processes with this one's report from now on, and takes their requests for a recovery.</summary>
    void Serve(ProcessReporter reporter, SystemGroupRecovery recovery);
}
