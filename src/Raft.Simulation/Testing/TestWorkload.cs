using Google.Protobuf;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Runtime;
using Raft.Simulation.Clusters;
using Raft.Simulation.Handlers;
using Raft.Simulation.Workloads;

namespace Raft.Simulation.Testing;

/// <summary>The actors of a test. Its handlers may fail, and its effects and projections reach their receivers.</summary>
/// <param name="program">The actors.</param>
/// <param name="failures">Gets the exceptions of the handlers, and the pauses of workflows.</param>
/// <param name="differences">Gets why the second run of a handler differs from its first.</param>
internal sealed class TestWorkload(ActorProgram program, List<Exception> failures, List<string> differences)
    : ProgramWorkload(program)
{
    private readonly ReplicatedActorsOptions _options = program.Catalogs.Options;
    private readonly HashSet<(string Key, string Why)> _pauses = [];

    /// <summary>The number of a group with a handler that it must finish; -1 if there is none.</summary>
    public int GroupWithOpenHandler => Array.FindIndex(FinalMachines, machine => machine.Store.Records.OpenCount > 0);

    /// <summary>Whether each projection has got all changes.</summary>
    public bool IsProjected => _options.Projections.All(projection =>
    {
        var (groups, kind) = (FinalMachines, Catalog.KindOf(projection.Actor).Name);
        return groups[0].Store.Projections.Of(projection.Name) is { Shape: not 0, PassVersion: 0 } position
            && position.Groups.All(one => one.Number == groups[one.Group].Store.Feeds.Find(kind)?.Last);
    });

    public override NamedActors ActorsOf(HostProcess process) => base.ActorsOf(process) with
    {
        MaxActiveActors = _options.MaxActiveActors,
        OnRehearsalFailed = differences.Add,
        HeldDeliveries = ActorHost.DefaultHeldDeliveries,
        TopicBatch = ActorHost.DefaultTopicBatch,
        Heap = HeapBudget.Ample,

        // Their polls would be nearly all the work of a simulated day.
        Projections = Group.Nodes.Count > 1
            ? [.. _options.Projections]
            : [.. _options.Projections.Select(one => one with { AwaitChange = after => AwaitChangeAsync(one.Actor, after) })],
    };

    /// <summary>The test makes the calls. The end of a run needs requests too, and this one changes nothing.</summary>
    public override Request NextRequest(int client, Random random) =>
        new(RequestType.Query, new ActorQuery { Overview = new Empty() }.ToByteArray(), "overview");

    /// <summary>A leader may die before it has told of a pause, so this looks for them in the states.</summary>
    public void NotePauses()
    {
        foreach (var (key, why) in Workflows.Paused) OnPaused(key, why);
    }

    /// <summary>The test has seen what it wanted of its workflows.</summary>
    public override void OnFaultsEnded()
    {
    }

    protected override void OnPaused(string key, string why)
    {
        if (((TestWorkload)Group.World.Groups[0].Workload)._pauses.Add((key, ErrorTexts.Shortened(why))))
            failures.Add(new ActorFailedException(StoredWorkflows.Describe(key, why)));
    }

    protected override bool IsExplained(Exception failure)
    {
        if (!base.IsExplained(failure) || failure is TimeoutException) failures.Add(failure);
        return true;
    }

    protected override async Task DeliverOutsideAsync(Func<Task> deliver)
    {
        try
        {
            await deliver().ConfigureAwait(false);
        }
        catch (Exception e)
        {
            failures.Add(e);
            throw;
        }
    }

    private Task AwaitChangeAsync(Type actor, long after)
    {
        var (feeds, kind, changed) = (FinalMachines[0].Store.Feeds, Catalog.KindOf(actor).Name, new TaskCompletionSource());
        if (feeds.Find(kind)?.Last != after) return Task.CompletedTask;
        feeds.OnNoted += OnNoted;
        return changed.Task;

        void OnNoted(string? noted)
        {
            if (noted != kind) return;
            feeds.OnNoted -= OnNoted;
            Group.Loop.Schedule(TimeSpan.Zero, () => ProcessTasks.RunWithoutContext(changed.SetResult));
        }
    }
}
