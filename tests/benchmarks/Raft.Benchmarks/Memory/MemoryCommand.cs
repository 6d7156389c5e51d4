using System.CommandLine;
using System.Diagnostics;
using Raft.Actors.Clients;
using Raft.Actors.StateMachines.KeyValue;
using Raft.Host.Commands.Shared;

namespace Raft.Benchmarks.Memory;

/// <summary><c>memory</c>: the resident memory of nodes while their store grows.</summary>
internal static class MemoryCommand
{
    private const int Clients = 128;
    private const int ValueBytes = 256;
    private const double Mebi = 1024 * 1024;

    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var keys = NumbersOption.Create("--keys", "Numbers of keys at which to measure", 100_000_000, 100_000, 1_000_000);
        var nodes = NumberOption.Create("--nodes", "Number of nodes.", 3, 1, 9);
        var rest = NumberOption.Create("--rest", "Seconds without a request before the memory at rest is measured.", 5, 0, 3600);
        var data = DataFolder.Option();
        var command = new Command(
            "memory",
            $"The resident memory of raft node processes on Linux: empty, and after {Clients} clients have written new keys with "
            + $"values of {ValueBytes} bytes.")
        {
            keys, nodes, rest, data,
        };
        command.SetAction((parsed, cancellationToken) =>
        {
            var folder = parsed.GetValue(data)!;
            return DataFolder.RunAsync(folder, MeasureAsync, cancellationToken);

            async Task MeasureAsync()
            {
                await using var cluster = new MeasuredNodes(folder, parsed.GetValue(nodes));
                var store = await cluster.StartAsync(cancellationToken);
                await RunAsync(cluster, store, parsed.GetValue(keys)!, parsed.GetValue(rest), cancellationToken);
            }
        });
        return command;
    }

    private static async Task RunAsync(
        MeasuredNodes cluster, KeyValueClient store, int[] sizes, int rest, CancellationToken cancellationToken)
    {
        Console.WriteLine(Machine.Description);
        Console.WriteLine("MiB of the largest node; growth since the first line per stored byte; milliseconds of a write:");
        Console.WriteLine("     keys stored peak at rest without files growth at peak at rest 99.9 % slowest");
        var (written, empty) = (0, 0L);
        foreach (var keys in sizes.Append(0).Distinct().Order())
        {
            var times = await WriteAsync(store, written, keys, cancellationToken);
            written = keys;
            await Task.Delay(TimeSpan.FromSeconds(rest), cancellationToken);
            var (peak, resident, own) = cluster.Measure();
            var stored = (double)keys * (KeyOf(0).Length + ValueBytes);
            var line = $"{keys,9:N0} {stored / Mebi,6:N0} {peak / Mebi,4:N0} {resident / Mebi,7:N0} {own / Mebi,13:N0}";
            if (keys == 0) empty = resident;
            else
                line += $" {(peak - empty) / stored,14:N1} {(resident - empty) / stored,7:N1}"
                    + $" {times[(int)(times.Length * 0.999)],6:N0} {times[^1],7:N0}";
            Console.WriteLine(line);
        }
    }

    /// <returns>The milliseconds that the writes took, sorted.</returns>
    private static async Task<double[]> WriteAsync(KeyValueClient store, int from, int to, CancellationToken cancellationToken)
    {
        var (times, value, taken) = (new double[to - from], new byte[ValueBytes], -1);
        await Task.WhenAll(Enumerable.Range(0, Clients).Select(async _ =>
        {
            for (int i; (i = Interlocked.Increment(ref taken)) < times.Length;)
            {
                var began = Stopwatch.GetTimestamp();
                await store.PutAsync(KeyOf(from + i), value, WriteCondition.None, cancellationToken: cancellationToken);
                times[i] = Stopwatch.GetElapsedTime(began).TotalMilliseconds;
            }
        }));
        Array.Sort(times);
        return times;
    }

    /// <summary>An odd factor scatters the keys over the store, and repeats none.</summary>
    private static string KeyOf(int number) => $"key-{unchecked((ulong)number * 0x9E3779B97F4A7C15):x16}";
}
