using Akka.Configuration.Hocon;
using Raft.Actors.Protocol;
using Raft.Host.Commands.Testing;
using Raft.Host.Dev;
using Raft.Programs.Hosting;
using Xunit;

namespace Raft.Host.Tests.Dev;

/// <summary>The configuration of a <c>raft dev</c> node.</summary>
public sealed class DevProcessTests
{
    /// <summary>While a process is paused, its operating system still finishes a write.</summary>
    private const string Journal = "akka.persistence.journal.sql.dispatcher";

    [Fact]
    public void A_pause_stops_every_dispatcher_of_the_programs_but_the_journals()
    {
        using var motion = new SlowMotion(TimeProvider.System);
        using var process = new DevProcess(new NodeId("n1"), new DevLinks(), motion);
        var config = Hocon.Parse("the options", process.Inside(BenchNode.Options("data", 1)).Overrides)
            .WithFallback(Hocon.Load("node.conf", "persistence-sqlite.conf", "common.conf"));

        var running = Dispatchers(config.Root, "").Where(id => !Executor(config, id).Contains(nameof(DevExecutor)));

        Assert.Equal([Journal], running);
    }

    private static string Executor(Akka.Configuration.Config config, string dispatcher) =>
        config.GetString($"{dispatcher}.executor");

    /// <summary>The sections that name an executor.</summary>
    private static IEnumerable<string> Dispatchers(HoconValue value, string path) =>
        value.IsObject()
            ? value.GetObject().Items.SelectMany(item => item.Key == "executor"
                ? [path]
                : Dispatchers(item.Value, path.Length == 0 ? item.Key : $"{path}.{item.Key}"))
            : [];
}
