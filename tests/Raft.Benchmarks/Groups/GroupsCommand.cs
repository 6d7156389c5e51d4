using System.CommandLine;
using Raft.Host.Commands;

namespace Raft.Benchmarks.Groups;

/// <summary><c>groups</c>: what many groups in a process cost.</summary>
internal static class GroupsCommand
{
    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var groups = new Option<int[]>("--groups")
        {
            Description = "Numbers of groups, each measured in turn.",
            DefaultValueFactory = _ => [1, 16, 1000],
            AllowMultipleArgumentsPerToken = true,
        };
        var seconds = NumberOption.Create("--seconds", "How long the idle groups are measured.", 20, 1, 3600);
        var clients = NumberOption.Create("--clients", "Clients that write at the same time.", 512, 3, 16_384);
        var count = NumberOption.Create("--count", "Writes of each load; 0 for none.", 100_000, 0, 100_000_000);
        var data = new Option<string>("--data")
        {
            Description = "Folder for the journals; it must be on a disk and not exist. It is deleted afterwards.",
            DefaultValueFactory = _ => $"raft-benchmarks-{Guid.NewGuid():N}",
        };
        var command = new Command(
            "groups",
            "Three processes on loopback with a node of each group. Measures idle groups, writes to one group and to 16, and the "
            + "time until all groups accept writes after a process was killed.")
        {
            groups, seconds, clients, count, data,
        };
        command.SetAction((parsed, cancellationToken) => RunAsync(
            parsed.GetValue(groups)!,
            new GroupsMeasurement(
                parsed.GetValue(data)!,
                TimeSpan.FromSeconds(parsed.GetValue(seconds)),
                parsed.GetValue(clients),
                parsed.GetValue(count)),
            cancellationToken));
        return command;
    }

    private static async Task<int> RunAsync(int[] groups, GroupsMeasurement measurement, CancellationToken cancellationToken)
    {
        if (Directory.Exists(measurement.Data))
        {
            await Console.Error.WriteLineAsync(
                $"{Path.GetFullPath(measurement.Data)} exists. Name a new folder: it is deleted afterwards.");
            return 1;
        }

        try
        {
            Console.WriteLine(Machine.Description);
            foreach (var number in groups) await measurement.RunAsync(number, cancellationToken);
            return 0;
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return 1;
        }
        catch (InvalidOperationException e)
        {
            await Console.Error.WriteLineAsync(e.Message);
            return 1;
        }
        finally
        {
            if (Directory.Exists(measurement.Data)) Directory.Delete(measurement.Data, recursive: true);
        }
    }
}
