using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Akka.Event;
using Raft.Actors.Remote.Addresses;
using Raft.Actors.Remote.Joining;
using Raft.Programs.Hosting;
using Raft.Programs.Logging;
using Raft.Programs.Tests.Logging;
using Xunit;

namespace Raft.Programs.Tests.Joining;

/// <summary>The real warnings of Akka.Cluster, so that a version with other words is noticed.</summary>
public sealed class MembershipLogTests : IAsyncLifetime, IDisposable
{
    private const string Hasty = """
        akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
        akka.cluster { seed-node-timeout = 100ms, failure-detector.acceptable-heartbeat-pause = 1s }
        akka.coordinated-shutdown.run-by-actor-system-terminate = off
        """;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly RecordedLog _log = new();
    private readonly List<ActorSystem> _systems = [];

    public MembershipLogTests() => ProgramLog.Factory.AddProvider(_log);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.WhenAll(_systems.Select(system => system.Terminate()));

    public void Dispose() => _log.Dispose();

    [Fact]
    public async Task A_process_says_in_its_own_words_that_it_waits_for_its_seed_nodes()
    {
        var cluster = Start();
        HostPort[] seeds = [new("127.0.0.1", 2)];
        var options = new JoiningOptions { Seeds = seeds };
        var reporter = cluster.System.ActorOf(Props.Create(() => new MembershipReporter(options)));
        var warned = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        cluster.System.EventStream.Subscribe(cluster.System.ActorOf(Props.Create(() => new SeedWatch(warned))), typeof(Warning));

        cluster.JoinSeedNodes([seeds[0].In(cluster.SelfAddress)]);
        await warned.Task.WaitAsync(Patience);
        reporter.Tell(new MembershipReporter.Waited(IsLong: false));

        await ExpectWithoutAkkaAsync("Waiting to join the Akka cluster through 127.0.0.1:2", seeds[0]);
    }

    [Fact, Trait(Lane.Name, Lane.CI)]
    public async Task A_process_that_ends_without_leaving_is_reported_in_a_sentence()
    {
        var (stays, ends) = (Start(), Start());
        var options = new JoiningOptions { Seeds = [] };
        stays.System.ActorOf(Props.Create(() => new MembershipReporter(options)));
        await stays.JoinAsync(stays.SelfAddress).WaitAsync(Patience);
        await ends.JoinAsync(stays.SelfAddress).WaitAsync(Patience);

        await ends.System.Terminate();

        var gone = HostPort.Of(ends.SelfAddress);
        await ExpectWithoutAkkaAsync(
            $"The process at {gone} does not respond to this or another one. Run raft doctor", gone);
    }

    private async Task ExpectWithoutAkkaAsync(string sentence, HostPort about) => Assert.DoesNotContain(
        await _log.UntilAsync(sentence).WaitAsync(Patience),
        message => message.Text.Contains($"akka.tcp://reported@{about}", StringComparison.Ordinal));

    private Cluster Start()
    {
        var config = ConfigurationFactory.ParseString(Hasty).WithFallback(Hocon.Load("common.conf"));
        _systems.Add(ActorSystem.Create("reported", config));
        return Cluster.Get(_systems[^1]);
    }

    private sealed class SeedWatch : ReceiveActor
    {
        public SeedWatch(TaskCompletionSource warned) =>
            Receive<Warning>(warning => warning.LogClass.Name == "JoinSeedNodeProcess", _ => warned.TrySetResult());
    }
}
