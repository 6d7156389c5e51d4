using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Raft.Hosting.Tests.Hosts;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Workflows;

namespace Raft.Hosting.Tests.Workflows;

/// <summary>The number of paused workflows, in the overview and as a metric.</summary>
public sealed class PausedCountTests : IDisposable
{
    private const string Node = "pausing";

    private readonly TempFolder _root = new();

    public void Dispose() => _root.Dispose();

    [Fact]
    public async Task A_workflow_counts_from_its_pause_also_beside_a_running_step_and_after_a_restart_until_it_goes_on()
    {
        var slow = new TaskCompletionSource<string>();
        var play = new Play(async (w, input) => input == 0 ? throw new IOException() : (await Task.WhenAll(
            w.Work("slow", _ => slow.Task),
            w.Do("b", then: () => throw new IOException(), retry: new() { MaxAttempts = 1 })))[0]);
        await using (var first = await StartAsync(play))
        {
            await first.Actors.GetWorkflow<Script>("a").StartAsync(0);
            await HasAsync(first, 1);
            await first.Actors.GetWorkflow<Script>("b").StartAsync(1);
            await HasAsync(first, 2);
            slow.SetResult("");
        }

        await using var second = await StartAsync(play);
        await HasAsync(second, 2);
        play.Body = (_, _) => Task.FromResult("");
        await second.Get<ActorInspector>().Workflows.ResumeAsync(nameof(Script), "a");
        await HasAsync(second, 1);
        await second.Get<ActorInspector>().Workflows.TerminateAsync(nameof(Script), "b");
        await HasAsync(second, 0);
    }

    private static async Task HasAsync(Service service, long paused)
    {
        await Eventually.GetAsync(
            () => service.Get<ActorInspector>().GetOverviewAsync(),
            overview => overview.Kinds.Single(kind => kind.IsWorkflow).PausedWorkflows == paused);
        var measured = new List<long>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Name == "raft.actor.workflows.paused") self.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>((_, count, tags, _) => Measure((long)count, tags));
        listener.SetMeasurementEventCallback<long>((_, count, tags, _) => Measure(count, tags));
        listener.Start();
        listener.RecordObservableInstruments();
        Assert.NotEmpty(measured);
        Assert.Equal(paused, measured.Sum());

        void Measure(long count, ReadOnlySpan<KeyValuePair<string, object?>> tags)
        {
            if (tags is [_, { Value: Node }, { Value: nameof(Script) }]) measured.Add(count);
        }
    }

    private Task<Service> StartAsync(Play play)
    {
        var builder = Service.Builder(_root, "Production", [$"NodeId={Node}"]);
        builder.Services.AddSingleton(new Stage(play, TimeProvider.System));
        builder.UseRaft(raft => raft.AddActors(actors => actors.AddWorkflow<Script>().Add<Shelf>()));
        return Service.StartAsync(builder.Build());
    }
}
