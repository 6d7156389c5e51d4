using Akka.Hosting;
using Microsoft.Extensions.Hosting;
using Raft.Actors.Configuration;
using Raft.Actors.Remote;
using Raft.Actors.Sqlite;

namespace Raft.Benchmarks.State;

/// <summary>Where a <see cref="StateNode"/> runs.</summary>
/// <param name="Data">The folder of all nodes, or the connection string of a peer's database.</param>
/// <param name="Number">The node's number, from 1.</param>
/// <param name="Members">The number of members.</param>
/// <param name="FirstPort">The port of the first member; the others follow.</param>
internal sealed record StatePlace(string Data, int Number, int Members, int FirstPort)
{
    /// <summary>Adds the node, with SQLite and TLS.</summary>
    /// <param name="builder">The host.</param>
    /// <param name="addGroup">Adds its group, given what sets the node and the members.</param>
    public void AddRaft(HostApplicationBuilder builder, Action<AkkaConfigurationBuilder, Action<RaftOptions>> addGroup) =>
        builder.Services.AddAkka("benchmark", akka => addGroup(
            akka.ConfigureLoggers(loggers => loggers.LogLevel = Akka.Event.LogLevel.WarningLevel)
                .WithSqliteJournal(Path.Combine(Data, $"n{Number}"))
                .WithRaftTls(Path.Combine(Data, "certs"), tls => tls.CreateCertificates = true),
            raft => (raft.NodeId, raft.Members) =
                ($"n{Number}", [.. Enumerable.Range(1, Members).Select(i => $"n{i}=127.0.0.1:{FirstPort + i - 1}")])));
}
