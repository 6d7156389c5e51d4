using System.CommandLine;
using Raft.Host.Commands;
using Raft.ReplicatedActors.Hosting;

namespace Raft.Benchmarks.Counters;

/// <summary><c>orleans</c>: durable counters as grains of Orleans beside the same ones as replicated actors.</summary>
internal static class OrleansCommand
{
    private const int MaxActors = 1_000_000;
    private const int MaxCallers = 10_000;
    private static readonly int DefaultGroups = new ReplicatedActorsOptions().Groups;

    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var actors = NumbersOption.Create("--actors", "Numbers of counters", MaxActors, 1, 1_000, 100_000);
        var callers = NumbersOption.Create("--callers", "Numbers of callers", MaxCallers, 1, 16, 128, 512);
        var rounds = NumberOption.Create(
            "--rounds", "How often both are measured, in turn; the table shows medians.", 5, 1, 1000);
        var seconds = NumberOption.Create("--seconds", "The length of each warm load in seconds.", 3, 1, 3600);
        var groups = NumberOption.Create(
            "--groups", "Number of Raft groups over which the replicated actors are spread.", DefaultGroups, 1, 256);
        var command = new Command(
            "orleans",
            "Durable counters on three processes, as grains of Microsoft Orleans with their state in a PostgreSQL server that "
            + "the command starts, and as replicated actors with SQLite journals, in turn: first warm, then just after "
            + "a start, and then the process that has a counter is killed. All data is in the temporary folder, which must be on "
            + "a disk; TMPDIR names another one. PostgreSQL must be installed.")
        {
            actors, callers, rounds, seconds, groups,
        };
        command.SetAction((parsed, cancellationToken) => RunAsync(
            new CounterComparison(
                parsed.GetValue(actors)!,
                parsed.GetValue(callers)!,
                parsed.GetValue(rounds),
                parsed.GetValue(seconds),
                parsed.GetValue(groups)),
            cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(CounterComparison comparison, CancellationToken cancellationToken)
    {
        if (PostgresServer.Programs is null)
        {
            await Console.Error.WriteLineAsync("PostgreSQL is not installed: apt-get install postgresql");
            return 1;
        }

        try
        {
            await comparison.RunAsync(cancellationToken);
            return 0;
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return 1;
        }
        catch (Exception e) when (e is TimeoutException or InvalidOperationException)
        {
            await Console.Error.WriteLineAsync(e.Message);
            return 1;
        }
    }
}
