using System.Text;
using Akka.Actor;
using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Raft.Actors.Clients;
using Raft.Actors.Configuration;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Actors.Sqlite;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Host.Tests.Commands;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Hosting;

namespace Raft.Host.Tests.Services;

/// <summary>
/// The nodes of a service with two groups of replicated actors and groups that are created at run time, in this process.
/// </summary>
internal sealed class Shop : IAsyncDisposable
{
    public const string Quiet = "akka { loglevel = OFF, stdout-loglevel = OFF }";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly string _root = Directory.CreateTempSubdirectory("raft-shop-").FullName;
    private readonly int _firstPort = RaftProcess.FreePorts(3);
    private readonly Dictionary<string, WebApplication> _nodes = [];
    private readonly List<Task> _closings = [];

    /// <summary>Sets more options of all groups.</summary>
    public Action<RaftOptions> Options { get; set; } = _ => { };

    /// <summary>Configures the ActorSystems further.</summary>
    public Action<AkkaConfigurationBuilder> More { get; set; } = _ => { };

    /// <summary>Adds actors.</summary>
    public Action<ReplicatedActorsOptions> MoreActors { get; set; } = _ => { };

    public RaftGroups this[string node] => _nodes[node].Services.GetRequiredService<RaftGroups>();

    public IActorClient Actors => _nodes["n1"].Services.GetRequiredService<IActorClient>();

    public string PathOf(string name) => Path.Combine(_root, name);

    public string MemberOf(string node) => $"{node}=127.0.0.1:{_firstPort + node[1] - '1'}";

    /// <summary>An address of n1: <c>/one</c> has one group, and <c>/plain</c> allows no changes.</summary>
    public string Url(string path = "/raft") => _nodes["n1"].Urls.Single() + path;

    /// <summary>Starts the nodes of these members that are not running.</summary>
    public async Task StartAsync(params string[] members) =>
        await Task.WhenAll(members.Except(_nodes.Keys).ToArray().Select(node => StartNodeAsync(node, members)));

    public async Task StopAsync()
    {
        await Task.WhenAll(_nodes.Values.Select(async node =>
        {
            await node.StopAsync();
            await node.DisposeAsync();
        }));
        await Task.WhenAll(_closings);
        _nodes.Clear();
    }

    /// <summary>Deletes the folders of stopped nodes.</summary>
    public void Lose(params string[] nodes)
    {
        foreach (var node in nodes) Directory.Delete(PathOf(node), recursive: true);
    }

    /// <summary>Runs a command against n1.</summary>
    public Task<CommandRun> RunAsync(params string[] args) => CommandLine.RunAsync([], [.. args, "--node", Url()]);

    /// <summary>Creates a group whose key <c>name</c> has its name.</summary>
    public async Task CreateAsync(string group)
    {
        await this["n1"].CreateAsync(group, "store");
        await new KeyValueClient(this["n1"].GetClient(group)).PutAsync("name", Encoding.UTF8.GetBytes(group), default);
    }

    public async Task<string> NameInAsync(string group)
    {
        await Eventually.TrueAsync(() => this["n1"].All.Any(served => served.Name == group));
        var read = await new KeyValueClient(this["n1"].GetClient(group)).GetAsync("name");
        return Encoding.UTF8.GetString(read.Value!.Value.Span);
    }

    /// <summary>Waits until n1 has so many groups, each with a leader and these voters.</summary>
    public Task HasVotersAsync(int groups, string voters) => Eventually.GetAsync(
        async () => string.Join(' ', (await this["n1"].ListAsync()).Select(
            group => group.Leader is null ? "none" : string.Join(',', group.Members))),
        seen => seen == string.Join(' ', Enumerable.Repeat(voters, groups)));

    public Task<NodeStatus[]> StatusesAsync() =>
        Task.WhenAll(this["n1"].All.Select(served => served.Require().GetStatusAsync(Patience)));

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        Directory.Delete(_root, recursive: true);
    }

    /// <summary>The first action for the end of an ActorSystem runs last, when the journal has released its folder.</summary>
    private Task StartNodeAsync(string node, string[] members)
    {
        var app = _nodes[node] = Build(node, members);
        var closed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        app.Services.GetRequiredService<ActorSystem>().RegisterOnTermination(closed.SetResult);
        _closings.Add(closed.Task);
        return app.StartAsync();
    }

    private WebApplication Build(string node, string[] members)
    {
        void Configure(RaftOptions raft)
        {
            (raft.NodeId, raft.Members) = (node, [.. members.Select(MemberOf)]);
            Options(raft);
        }

        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddRaftGroups().AddReplicatedActors();
        builder.Services.AddAkka("shop", akka => More(akka
            .AddHocon(Quiet, HoconAddMode.Append)
            .AddHocon(
                """
                raft { bootstrap-delay = 0s, balance-interval = 0s, transfer-at-shutdown = off, client.request-timeout = 60s }
                raft { election-timeout-min = 400ms, election-timeout-max = 800ms, heartbeat-interval = 50ms }

                # On a busy machine a write to the journal can take an election timeout, after which the leader would step down.
                raft.check-quorum = off
                """,
                HoconAddMode.Append)
            .WithSqliteJournal(PathOf(node))
            .WithRaftGroups(groups => groups.AddKind("store", () => new KeyValueStore()).Raft = Configure)
            .WithReplicatedActors("tills", actors =>
            {
                (actors.Add<Till>().Groups, actors.Raft) = (2, Configure);
                MoreActors(actors);
            })));
        var app = builder.Build();
        app.MapOpenRaft("/raft", options => options.AllGroups = options.Diagnostics = options.AllowChanges = true);
        app.MapOpenRaft("/one", options => (options.Group, options.AllowChanges) = ("tills-0", true));
        app.MapOpenRaft("/plain", options => options.AllGroups = true);
        return app;
    }
}

/// <summary>Gives a till a coin, which it passes on so many times. The last till keeps it.</summary>
public sealed record Pass(int Times) : ICommand<int>;

/// <summary>A command that the till publishes.</summary>
public sealed record Label(string Text) : ICommand;

public sealed record CountCoins : IQuery<int>;

public sealed record TillState(int Coins = 0);

public sealed class Till : ReplicatedActor<TillState>
{
    public int Handle(Pass pass, ActorContext context)
    {
        if (pass.Times == 0) State = new TillState(State.Coins + 1);
        else context.Tell<Till>($"{pass.Times - 1}", new Pass(pass.Times - 1));
        return State.Coins;
    }

#pragma warning disable CA1822 // A handler can't be static.
    public void Handle(Label label, ActorContext context) => context.Publish(label);
#pragma warning restore CA1822

    public int Handle(CountCoins query) => State.Coins;
}
