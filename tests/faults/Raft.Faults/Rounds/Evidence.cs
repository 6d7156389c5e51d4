using System.Globalization;
using Raft.Faults.Cluster;
using Raft.Faults.Load;
using Raft.Simulation.Histories;

namespace Raft.Faults.Rounds;

/// <summary>Writes the evidence of a round that went wrong.</summary>
internal static class Evidence
{
    private static readonly KeyValueModel Model = new();

    /// <summary>Writes the contradictions, the writes that failed, and the whole history in the order of its calls.</summary>
    /// <param name="folder">The folder.</param>
    /// <param name="round">The round.</param>
    public static Task WriteAsync(string folder, Round round) => File.WriteAllLinesAsync(
        Path.Combine(folder, $"evidence-{round.Name}.txt"),
        [
            .. round.Verdict.Evidence,
            .. round.MissingKeys.Select(key => $"{key}: was acknowledged and is not there"),
            .. round.Recorder.KeptWrites.Where(write => write.Fate == Fate.Unknown)
                .Select(write => Describe(write, round.Recorder.CreatedAt)),
            "",
            .. round.Recorder.Operations.OrderBy(operation => operation.Invoked).Select(Describe),
        ]);

    private static string Describe(TimedWrite write, DateTime start) => string.Create(
        CultureInfo.InvariantCulture,
        $"a write via {FaultCluster.NameOf(write.Node)} failed: from {start + write.Begun:HH:mm:ss.fff} "
        + $"to {start + write.Ended:HH:mm:ss.fff}");

    private static string Describe(Operation<KeyValueInput, KeyValueOutput> operation) =>
        $"{operation.Invoked}..{(operation.Returned is { } returned ? $"{returned}" : "?")} {operation.Client} "
        + (operation.Output is { } output ? Model.Describe(operation.Input, output) : $"{operation.Input}: outcome unknown");
}
