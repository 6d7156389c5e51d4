using System.Text.Encodings.Web;
using System.Text.Json;
using Raft.Simulation;

namespace Raft.Host.Commands.Testing;

/// <summary>What <c>raft simulate --json</c> prints.</summary>
internal static class SimulateJson
{
    private static readonly JsonSerializerOptions Options = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>Writes one object on one line.</summary>
    public static void Write(TextWriter output, SimulationReport report, IReadOnlyList<SimulateFailure> failures) =>
        output.WriteLine(JsonSerializer.Serialize(
            new
            {
                report.Seeds,
                report.Nodes,
                Violations = failures.Count,
                SimulatedSeconds = Math.Round(report.SimulatedTime.TotalSeconds, 3),
                WallSeconds = Math.Round(report.WallTime.TotalSeconds, 3),
                report.Steps,
                report.Committed,
                report.Elections,
                Faults = report.Faults.ToDictionary(f => JsonNamingPolicy.CamelCase.ConvertName($"{f.Key}"), f => f.Value),
                report.Checks,
                report.Operations,
                TraceHash = SimulateText.Hash(report.TraceHash),
                Failures = failures.Select(Failure),
            },
            Options));

    private static object Failure(SimulateFailure failure) => new
    {
        failure.Run.Seed,
        failure.Violation.Check,
        failure.Violation.Source,
        failure.Violation.Fact,
        failure.Violation.Contradiction,
        failure.Command,
        Schedule = failure.Investigation?.Faults ?? [],
        failure.Page,
    };
}
