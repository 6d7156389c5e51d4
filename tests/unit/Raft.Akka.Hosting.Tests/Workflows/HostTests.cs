using Microsoft.Extensions.DependencyInjection;
using Raft.Actors.Clients;
using Raft.Hosting.Tests.Hosts;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Workflows;

namespace Raft.Hosting.Tests.Workflows;

/// <summary>Workflows in real hosts, with their threads.</summary>
public sealed class HostTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly TempFolder _root = new();
    private readonly int _port = RaftProcess.FreePorts(1);

    public void Dispose() => _root.Dispose();

    [Fact]
    public async Task A_client_that_is_not_a_node_starts_signals_and_awaits_a_workflow()
    {
        var play = new Play(async (w, count) => $"{await w.Do("a")} {await w.Shelf.Take(count)} {(await w.Wait<Note>()).Text}");
        await using var node = await StartAsync(play, "NodeId=n1", $"Members=n1=127.0.0.1:{_port}");
        await using var client = await Service.StartAsync(_root, configure: null, $"Contacts=n1=127.0.0.1:{_port}");
        var flow = client.Actors.GetWorkflow<Script>("a");

        await flow.StartAsync(3);
        var result = flow.GetResultAsync();
        await flow.SignalAsync(new Note("b"));

        Assert.Equal("a 7 b", await result.WaitAsync(Patience));
    }

    [Fact]
    public async Task An_orderly_stop_lets_a_step_end_and_the_next_process_goes_on_after_it()
    {
        var (begun, stopping) = (new TaskCompletionSource(), new TaskCompletionSource<string>());
        var play = new Play(async (w, _) => await w.Work("a", _ => Begin()) + await w.Do("b"));
        await using (var first = await StartAsync(play))
        {
            await first.Actors.GetWorkflow<Script>("a").StartAsync(0);
            await begun.Task.WaitAsync(Patience);
            first.Get<Microsoft.Extensions.Hosting.IHostApplicationLifetime>().ApplicationStopping
                .Register(() => stopping.SetResult("a"));
        }

        await using var second = await StartAsync(play);

        Assert.Equal("ab", await second.Actors.GetWorkflow<Script>("a").GetResultAsync().WaitAsync(Patience));

        Task<string> Begin()
        {
            begun.SetResult();
            return stopping.Task;
        }
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_method_that_blocks_leaves_its_thread_or_uses_an_injected_client_is_paused()
    {
        IActorClient? injected = null;
        var play = new Play(async (w, mistake) =>
        {
            await w.Do("first");
            if (mistake == 0) w.Do("blocked").Wait();
            if (mistake == 1) await w.Do("left").ConfigureAwait(false);
            if (mistake == 2) await injected!.Get<IShelf>("shelf").Take(1);
            return await w.Do("after");
        });
        await using var node = await StartAsync(play, "Actors:HandlerTimeout=2s");
        injected = node.Actors;
        string[] reasons = ["must never block", "ConfigureAwait(false)", "through an injected IActorClient"];

        foreach (var (mistake, why) in reasons.Index())
        {
            var flow = node.Actors.GetWorkflow<Script>($"{mistake}");
            await flow.StartAsync(mistake);
            await Eventually.GetAsync(() => flow.GetStatusAsync(), info => info!.Status != WorkflowStatus.Running);
            await flow.PausedAsync(why);
        }

        Assert.DoesNotContain("after", play.Log);
        Assert.Equal(10, await node.Actors.Get<IShelf>("shelf").Count());
    }

    [Fact]
    public async Task An_operator_gives_orders_in_a_group_above_its_quota()
    {
        var play = new Play(async (w, _) =>
            await w.Work("large", _ => Task.FromResult(new string('x', 200_000))) + await w.Wait<int>());
        await using var node = await StartAsync(play, "MaxStateBytes=100KiB");
        var workflows = node.Get<ActorInspector>().Workflows;
        await node.Actors.GetWorkflow<Script>("a").StartAsync(0);
        await Eventually.GetAsync(() => workflows.FindAsync(nameof(Script), "a"), found => found!.Steps.Count == 2);
        await Assert.ThrowsAsync<NoSpaceException>(() => node.Actors.GetWorkflow<Script>("b").StartAsync(0));

        Assert.Equal(WorkflowStatus.Running, (await workflows.ResumeAsync(nameof(Script), "a")).Status);
        Assert.Equal(WorkflowStatus.Undone, (await workflows.CancelAsync(nameof(Script), "a")).Status);
    }

    [Fact]
    public async Task A_service_that_a_workflow_lacks_stops_the_start()
    {
        var failure = await Assert.ThrowsAnyAsync<Exception>(
            () => Service.StartAsync(_root, raft => raft.AddActors(actors => actors.AddWorkflow<Script>())));

        Assert.Contains("Script can't be created", failure.Message, StringComparison.Ordinal);
    }

    private Task<Service> StartAsync(Play play, params string[] settings)
    {
        var builder = Service.Builder(_root, "Production", settings);
        builder.Services.AddSingleton(new Stage(play, TimeProvider.System));
        builder.UseRaft(raft => raft.AddActors(actors => actors.AddWorkflow<Script>().Add<Shelf>()));
        return Service.StartAsync(builder.Build());
    }
}
