using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Raft.Actors.Groups;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Inspection;
using Xunit;

namespace Raft.ReplicatedActors.Tests.Deciding;

/// <summary>Deciding actors on real nodes, in one process.</summary>
public sealed class ClusterTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_handler_whose_leader_stops_runs_again_elsewhere_and_its_calls_and_its_large_state_are_there_once()
    {
        var (progress, members) = (new Progress(), MembersOf(3));
        IHost[] hosts = [.. Enumerable.Range(0, 3).Select(node => Build("shop", node, members, progress, _ => { }))];
        try
        {
            await Task.WhenAll(hosts.Select(host => host.StartAsync()));
            IActorClient ClientOf(int node) => hosts[node].Services.GetRequiredService<IActorClient>();
            await ClientOf(0).Get<Cart>("ann").TellAsync(new Fill(1 << 20)).WaitAsync(Patience);
            var key = new IdempotencyKey("order");
            _ = ClientOf(0).Get<Cart>("ann").AskAsync(new Work("stock"), key);
            var leader = await progress.Waiting.Task.WaitAsync(Patience);

            var seen = await hosts[(leader + 1) % 3].Services.GetRequiredService<ActorInspector>().GetRunningAsync();
            await hosts[leader].StopAsync();

            Assert.Equal([("Work", CommandWait.Code)], seen.Oldest.Select(one => (one.Method, one.Awaits)));
            var survivor = ClientOf((leader + 1) % 3);
            Assert.Equal($"1 {1 << 20}", await survivor.Get<Cart>("ann").AskAsync(new Work("stock"), key).WaitAsync(Patience));
            Assert.Equal(1, await survivor.Get<Cart>("stock").AskAsync(new GetCount()).WaitAsync(Patience));
            Assert.Contains(progress.Runs, node => node != leader);
        }
        finally
        {
            await Task.WhenAll(hosts.Select(host => host.StopAsync()));
            foreach (var host in hosts) host.Dispose();
        }
    }

    [Fact]
    public async Task A_process_that_would_look_for_its_actors_in_other_groups_does_not_start()
    {
        var name = $"{Guid.NewGuid():N}";
        using (var first = Build(name, 0, MembersOf(1), new Progress(), _ => { }))
        {
            await first.StartAsync();
            var actors = first.Services.GetRequiredService<IActorClient>();
            for (var i = 0; i < 8; i++) await actors.Get<Cart>($"cart {i}").AskAsync(new Add(1)).WaitAsync(Patience);
            await first.StopAsync();
        }

        using var second = Build(name, 0, MembersOf(1), new Progress(), actors => actors.PlaceBy<Cart>(_ => "all"));
        var refused = await Assert.ThrowsAsync<ActorDefinitionException>(() => second.StartAsync());

        Assert.Contains("restore PlaceBy<Cart> as it was", refused.Message, StringComparison.Ordinal);
    }

    /// <summary>Otherwise the caller's snapshot could have the outcome of a call that the receiver's snapshot lacks.</summary>
    [Fact]
    public async Task While_the_snapshots_of_a_backup_are_taken_no_handler_begins_to_call()
    {
        var (name, progress) = ($"{Guid.NewGuid():N}", new Progress());
        progress.Waiting.SetResult(-1);
        using var host = Build(name, 0, MembersOf(1), progress, _ => { });
        await host.StartAsync();
        var actors = host.Services.GetRequiredService<IActorClient>();
        var groups = RaftGroups.Get(host.Services.GetRequiredService<ActorSystem>());

        // A hold lapses if it meets a node that is just becoming the leader.
        foreach (var cart in new[] { "stock", "ann" }) await actors.Get<Cart>(cart).AskAsync(new Add(0)).WaitAsync(Patience);
        Task<string> order;

        await using (var hold = new EffectsHold([.. groups.All], groups.Self, Patience))
        {
            await hold.BeginAsync(Patience, CancellationToken.None);
            order = actors.Get<Cart>("ann").AskAsync(new Work("stock"));
            await progress.HasCalled.Task.WaitAsync(Patience);

            Assert.Equal(0, await actors.Get<Cart>("stock").AskAsync(new Add(0)).WaitAsync(Patience));
        }

        Assert.Equal("1 0", await order.WaitAsync(Patience));
        await host.StopAsync();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_backup_does_not_wait_for_a_handler_that_has_called_and_does_not_end(int count)
    {
        var progress = new Progress();
        using var host = Build($"{Guid.NewGuid():N}", 0, MembersOf(1), progress, actors => actors.Groups = count);
        await host.StartAsync();
        var actors = host.Services.GetRequiredService<IActorClient>();
        for (var i = 0; i < 8; i++) await actors.Get<Cart>($"cart {i}").AskAsync(new Add(0)).WaitAsync(Patience);
        _ = actors.Get<Cart>("ann").AskAsync(new Work("stock"));
        await progress.Waiting.Task.WaitAsync(Patience);
        var groups = RaftGroups.Get(host.Services.GetRequiredService<ActorSystem>());

        var backup = await new ServiceBackupTaking(groups, node: null, isStale: false).OpenAsync(default).WaitAsync(Patience);

        Assert.InRange(backup.Groups.Count, count, count + 1);
        Assert.Equal(TimeSpan.FromSeconds(2), Runtime.ActorRuntime.DrainTimeOf(host.Services));
        await host.StopAsync();
    }

    [Fact]
    public async Task A_command_whose_result_is_too_large_for_its_caller_changes_nothing()
    {
        using var host = Build($"{Guid.NewGuid():N}", 0, MembersOf(1), new Progress(), _ => { });
        await host.StartAsync();
        var cart = host.Services.GetRequiredService<IActorClient>().Get<Cart>("ann");
        await cart.TellAsync(new Fill(600_000));

        var failed = await Assert.ThrowsAsync<ActorFailedException>(() => cart.AskAsync(new Take(600_000)));

        Assert.Contains("so it has changed nothing", failed.Message, StringComparison.Ordinal);
        Assert.Equal(500_000, (await cart.AskAsync(new Take(500_000))).Length);
        await host.StopAsync();
    }

    /// <summary>Each repetition would write the refusal to the log again, until the handler's time is up.</summary>
    [Fact]
    public async Task A_call_whose_refusal_is_too_large_is_not_sent_again()
    {
        using var host = Build($"{Guid.NewGuid():N}", 0, MembersOf(1), new Progress(), _ => { });
        await host.StartAsync();

        var relay = host.Services.GetRequiredService<IActorClient>().Get<Cart>("ann").AskAsync(new Repeat(600_000, Via: "bob"));

        var failed = await Assert.ThrowsAsync<ActorFailedException>(() => relay.WaitAsync(Patience));
        Assert.Contains("OutcomeUnknownException", failed.Message, StringComparison.Ordinal);
        await host.StopAsync();
    }

    private static IHost Build(
        string name, int node, string[] members, Progress progress, Action<ReplicatedActorsOptions> configure)
    {
        var journal = members.Length == 1 ? "akka.persistence.journal.shared" : "akka.persistence.journal.inmem";
        var builder = Host.CreateApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.Services.AddHealthChecks();
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = TimeSpan.FromSeconds(members.Length * 3));
        builder.Services.AddReplicatedActors().AddSingleton(new OwnNode(node, progress));
        builder.Services.AddAkka("shop", akka => akka
            .AddHocon(
                $$"""
                akka { loglevel = OFF, stdout-loglevel = OFF }
                akka.persistence.journal {
                  plugin = {{journal}}
                  shared.class = "Akka.Persistence.Journal.SharedMemoryJournal, Akka.Persistence"
                }
                raft { election-timeout-min = 300ms, election-timeout-max = 600ms, heartbeat-interval = 50ms }
                raft { check-quorum = off, client.request-timeout = 50s }
                """,
                HoconAddMode.Prepend)
            .WithReplicatedActors(name, actors =>
            {
                (actors.Add<Cart>().Groups, actors.HandlerTimeout) = (2, TimeSpan.FromMinutes(5));
                configure(actors);
                actors.Raft = raft => (raft.NodeId, raft.Members, raft.AllowInMemoryJournal) = ($"n{node}", members, true);
            }));
        return builder.Build();
    }

    private static string[] MembersOf(int count) =>
        [.. ServiceProcesses.FreePorts(count).Select((port, node) => $"n{node}=127.0.0.1:{port}")];

    public sealed class Progress
    {
        /// <summary>Gets the node on which the handler runs first, and waits forever.</summary>
        public TaskCompletionSource<int> Waiting { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource HasCalled { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ConcurrentQueue<int> Runs { get; } = [];
    }

    public sealed record Repeat(int Length, string? Via = null) : ICommand<string>;

    public sealed record Take(int Length) : ICommand<string>;

    public sealed record OwnNode(int Number, Progress Progress);

    public sealed class Cart(IActorClient actors, ILogger<Cart> log, OwnNode node) : ReplicatedActor<WorkerState>
    {
        public async Task<string> Handle(Work work, CancellationToken stop)
        {
            using var scope = log.BeginScope(work);
            var call = actors.Get<Cart>(work.Script).AskAsync(new Add(1), cancellationToken: stop);
            node.Progress.HasCalled.TrySetResult();
            var reserved = await call;
            node.Progress.Runs.Enqueue(node.Number);
            node.Progress.Waiting.TrySetResult(node.Number);
            if (await node.Progress.Waiting.Task == node.Number) await Task.Delay(Timeout.Infinite, stop);
            return $"{reserved} {State.Text.Length}";
        }

        public Task<string> Handle(Repeat repeat) => repeat.Via is { } other
            ? actors.Get<Cart>(other).AskAsync(new Repeat(repeat.Length))
            : throw new ActorRefusedException(new string('x', repeat.Length));

        public string Handle(Take take)
        {
            var text = State.Text;
            State.Text = text[take.Length..];
            return text[..take.Length];
        }

        public int Handle(Add add) => State.Count += add.Count;

        public void Handle(Fill fill) => State.Text = new string('x', fill.Length);

        public int Handle(GetCount query) => State.Count;
    }
}
