using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Event;
using Akka.Hosting;
using Akka.Remote;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Hosting;
using Raft.Actors.Protocol;
using Raft.Actors.Reporting;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Actors.Tests.Hosting;
using Xunit;
using ILoggerProvider = Microsoft.Extensions.Logging.ILoggerProvider;

namespace Raft.Actors.Tests.Reporting;

/// <summary>The log of n1, which a service embeds. The group has one more node.</summary>
public sealed class QuietLogTests : IAsyncLifetime, IDisposable
{
    private readonly int[] _ports = [TestHost.FreePort(), TestHost.FreePort()];
    private readonly LogLines _log = new();
    private readonly List<IHost> _hosts = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_hosts.Select(host => host.StopAsync()));
        foreach (var host in _hosts) host.Dispose();
    }

    public void Dispose() => _log.Dispose();

    [Fact]
    public async Task A_node_waits_for_its_peer_and_stops_in_sentences_of_its_own()
    {
        var system = await StartAsync("n1");
        await _log.UntilAsync($"n1 waits for n2 at 127.0.0.1:{_ports[1]} (");
        await StartAsync("n2");
        await _log.UntilAsync("n1 reaches n2");
        await _log.UntilAsync("orders: n1 bootstraps cluster");
        await _hosts[1].StopAsync();

        // A logger that lags behind at the end writes to the console instead.
        var logged = _log.UntilAsync("n1 stops");
        CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseServiceStop, "log", async () =>
        {
            await logged;
            return Akka.Done.Instance;
        });
        await _hosts[0].StopAsync();

        Assert.All(await logged, AssertOwnSentence);
    }

    [Fact]
    public async Task A_peer_that_accepts_connections_and_says_nothing_causes_no_error()
    {
        using var frozen = new TcpListener(IPAddress.Loopback, _ports[1]);
        frozen.Start();

        await StartAsync("n1");

        Assert.All(await _log.UntilAsync("n1 waits for n2"), AssertOwnSentence);
    }

    [Fact]
    public async Task The_application_keeps_its_lines_and_the_errors_of_its_own_connections()
    {
        var system = await StartAsync("n1");

        Logging.GetLogger(system, this).Info("Starting remoting of my own");
        system.ActorSelection("akka.tcp://other@127.0.0.1:1/user/theirs").Tell("hello");

        await _log.UntilAsync("Starting remoting of my own");
        await _log.UntilAsync("Tried to associate with unreachable remote address [akka.tcp://other@127.0.0.1:1]");
    }

    [Fact]
    public Task Lost_messages_of_Raft_do_not_use_up_the_dead_letters_that_are_logged() =>
        AssertNotCountedAsync(system => system.DeadLetters.Tell(GetStatus.Instance));

    [Fact]
    public Task Messages_that_a_closing_connection_ignores_do_not_use_them_up_either() => AssertNotCountedAsync(system =>
        system.EventStream.Publish(new UnhandledMessage(new RemotingShutdownEvent(), ActorRefs.Nobody, system.DeadLetters)));

    [Fact]
    public async Task A_message_of_Raft_that_no_actor_handles_stays_in_the_log()
    {
        var system = await StartFilteredAsync();

        system.EventStream.Publish(new UnhandledMessage(GetStatus.Instance, ActorRefs.Nobody, system.DeadLetters));

        await _log.UntilAsync("Message [GetStatus]");
    }

    [Fact]
    public async Task An_unforeseen_error_about_a_peer_stays_and_the_filters_of_the_application_still_count()
    {
        var filter = (await StartAsync("n1")).Settings.LogFilter;
        bool IsKept(string text) => filter.ShouldTryKeepMessage(
            new Error(null, "remoting", typeof(RemoteTransport), $"{text} [akka.tcp://app@127.0.0.1:{_ports[1]}]"), out _);

        Assert.True(IsKept("Discarding oversized payload sent to"));
        Assert.False(IsKept("Tried to associate with unreachable remote address"));
        Assert.False(IsKept("unwanted"));
    }

    [Fact]
    public async Task A_broken_connection_is_known_by_the_name_of_its_actor()
    {
        var filter = (await StartAsync("n1")).Settings.LogFilter;
        const string Writer = "akka://app/system/endpointManager/reliableEndpointWriter-akka.tcp%3A%2F%2Fapp%40127.0.0.1%3A";
        bool IsKept(int port) => filter.ShouldTryKeepMessage(
            new Error(null, $"{Writer}{port}-1/endpointWriter", typeof(OneForOneStrategy), "Disassociated"), out _);

        Assert.False(IsKept(_ports[1]));
        Assert.True(IsKept(1));
    }

    [Fact]
    public async Task Attempts_to_reach_a_downed_node_are_not_logged_one_by_one()
    {
        var filter = (await StartAsync("n1")).Settings.LogFilter;
        const string Rest = "is still unreachable or has not been restarted. Keeping it quarantined.";
        bool IsKept(int port) => filter.ShouldTryKeepMessage(
            new Info("remoting", typeof(RemoteTransport), $"Quarantined address [akka.tcp://app@127.0.0.1:{port}] {Rest}"),
            out _);

        Assert.False(IsKept(_ports[1]));
        Assert.True(IsKept(1));
    }

    [Fact]
    public async Task The_debug_level_shows_the_lines_of_Akka()
    {
        await StartAsync("n1", LogLevel.DebugLevel);

        await _log.UntilAsync("Tried to associate with unreachable");
    }

    /// <summary>Fails with the whole line; <c>Assert.Matches</c> would print only its time stamp.</summary>
    private static void AssertOwnSentence(string line) =>
        Assert.True(line.Split(' ') is ["n1", ..] or ["orders:", "n1", ..], line);

    private async Task AssertNotCountedAsync(Action<ActorSystem> lose)
    {
        var system = await StartFilteredAsync();

        for (var i = 0; i < 100; i++) lose(system);
        system.DeadLetters.Tell("my lost order");

        Assert.Single(await _log.UntilAsync("my lost order"), line => line.Contains("dead letters", StringComparison.Ordinal));
    }

    private async Task<ActorSystem> StartFilteredAsync()
    {
        var system = await StartAsync("n1");

        // The filter asks the listener, which answers; then the filter is in place.
        foreach (var actor in (string[])["raft-dead-letters", "deadLetterListener", "raft-dead-letters"])
            await system.ActorSelection($"/system/{actor}").ResolveOne(TestHost.Patience);
        return system;
    }

    private async Task<ActorSystem> StartAsync(string node, LogLevel level = LogLevel.InfoLevel)
    {
        var host = TestHost.Build(
            akka => akka
                .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory()
                    .WithLogFilter(filter => filter.ExcludeMessageContaining("unwanted")).LogLevel = level)
                .WithRaft<KeyValueStore>("orders", options =>
                {
                    options.NodeId = node;
                    options.Members = [$"n1=127.0.0.1:{_ports[0]}", $"n2=127.0.0.1:{_ports[1]}"];
                    options.AllowInMemoryJournal = true;
                })
                .WithExtension<SlowExtension>(),
            node == "n1" ? services => services.AddSingleton<ILoggerProvider>(_log) : null);
        _hosts.Add(host);
        await host.StartAsync();
        return host.Services.GetRequiredService<ActorSystem>();
    }

    /// <summary>Holds the start until the filter runs. Akka.NET starts its listener for dead letters only afterwards.</summary>
    private sealed class SlowExtension : ExtensionIdProvider<SlowExtension>, IExtension
    {
        public override SlowExtension CreateExtension(ExtendedActorSystem system)
        {
            QuietLog.Of(system);
            system.ActorSelection("/system/raft-dead-letters").Ask(new Identify(null), TestHost.Patience).Wait();
            return this;
        }
    }
}
