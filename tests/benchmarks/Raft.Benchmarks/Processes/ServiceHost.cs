using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Configuration;
using Raft.Actors.Remote;
using Raft.Actors.Sqlite;

namespace Raft.Benchmarks.Processes;

/// <summary>One of three processes of a service as the templates have it: SQLite, TLS, and default settings.</summary>
internal static class ServiceHost
{
    /// <summary>The number of processes.</summary>
    public const int Count = 3;

    /// <summary>Builds the host.</summary>
    /// <param name="number">The number of the process, from 0. One after the first three joins them.</param>
    /// <param name="firstPort">The port of the first process; the others follow.</param>
    /// <param name="data">The folder of all processes.</param>
    /// <param name="addGroups">Adds the groups, given what sets their node and members.</param>
    public static HostApplicationBuilder Builder(
        int number, int firstPort, string data, Action<AkkaConfigurationBuilder, Action<RaftOptions>> addGroups)
    {
        var id = $"n{number + 1}";
        var members = Enumerable.Range(0, Count).Union([number]).Select(i => $"n{i + 1}=127.0.0.1:{firstPort + i}");
        var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.Services.AddHealthChecks();
        builder.Services.AddAkka("benchmark", akka => addGroups(
            akka.ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory())
                .WithSqliteJournal(Path.Combine(data, id))
                .WithRaftTls(Path.Combine(data, "certs"), tls => tls.CreateCertificates = true),
            raft => (raft.NodeId, raft.Members) = (id, [.. members])));
        return builder;
    }
}
