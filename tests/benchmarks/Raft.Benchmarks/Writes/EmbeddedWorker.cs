using System.CommandLine;
using Raft.Actors.Postgres;
using Raft.Benchmarks.DotNext;
using Raft.Benchmarks.Method;
using Raft.Benchmarks.Processes;
using Raft.Programs.Security;

namespace Raft.Benchmarks.Writes;

/// <summary>The kinds of three nodes in one process.</summary>
internal enum EmbeddedKind
{
    /// <summary>DotNext.Net.Cluster.</summary>
    DotNext,

    /// <summary>Raft.Akka with SQLite journals and without TLS.</summary>
    Plain,

    /// <summary>With TLS between the nodes.</summary>
    Tls,

    /// <summary>With TLS and a signed log.</summary>
    SignedLog,

    /// <summary>With journals in PostgreSQL.</summary>
    Postgres,
}

/// <summary>
/// <c>embedded</c>: a process with three nodes and their clients. Each system has its own, so that it starts cold and has the
/// JIT compiler and the garbage collector to itself.
/// </summary>
internal static class EmbeddedWorker
{
    private const string Name = "embedded";

    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var kind = new Argument<EmbeddedKind>("kind");
        var (data, database) = (new Argument<string>("data"), new Argument<string>("database"));
        var command = new Command(Name, "A process of the benchmarks of writes, which start it.") { kind, data, database };
        command.Hidden = true;
        command.SetAction(async (parsed, cancellationToken) =>
        {
            await using var cluster = await StartAsync(
                parsed.GetValue(kind), parsed.GetValue(data)!, parsed.GetValue(database)!, cancellationToken);
            await Worker.ServeAsync((_, number) => cluster.WriteAsync(number));
        });
        return command;
    }

    /// <summary>Returns what starts such a process and waits until it has a leader.</summary>
    /// <param name="name">The name under which the figures are printed.</param>
    /// <param name="kind">What it runs.</param>
    /// <param name="build">The build of Raft.Akka.</param>
    public static Start<WorkerCluster> Of(string name, EmbeddedKind kind, Build build) => async (data, cancellationToken) =>
    {
        var server = kind == EmbeddedKind.Postgres ? await WorkerCluster.StartServerAsync() : null;
        string[] args = [Name, $"{kind}", data, server is null ? "" : await server.CreateDatabaseAsync()];
        var worker = kind == EmbeddedKind.DotNext
            ? WorkerProcess.AsService(build.Benchmark(data), args)
            : WorkerProcess.AsRaft(build, data, args);
        var cluster = new WorkerCluster(build.NameOf(name), [worker]) { Server = server };
        await cluster.OrKillAsync(cluster.CompiledAsync(cancellationToken));
        return cluster;
    };

    private static Task<IEmbeddedCluster> StartAsync(EmbeddedKind kind, string data, string database, CancellationToken token)
    {
        if (kind == EmbeddedKind.DotNext) return DotNextCluster.StartAsync(data, token);
        var security = kind is EmbeddedKind.Tls or EmbeddedKind.SignedLog
            ? PeerSecurity.Automatic(Path.Combine(data, "certs")) with { SignsLog = kind == EmbeddedKind.SignedLog }
            : new PeerSecurity();
        var postgres = kind == EmbeddedKind.Postgres ? new PostgresDatabase(database) : null;
        return RaftAkkaCluster.StartAsync(data, node => node with { Security = security, Postgres = postgres }, token);
    }
}
