using System.Runtime.InteropServices;

namespace Raft.Testing;

/// <summary>The machine that figures belong to.</summary>
public static class Machine
{
    private const string Processors = "/proc/cpuinfo";

    /// <summary>Its processor, system and runtime, as a line above a table.</summary>
    public static string Description =>
        $"{Environment.ProcessorCount} cores of {Model ?? $"{RuntimeInformation.OSArchitecture}"}, "
        + $"{RuntimeInformation.OSDescription}, {RuntimeInformation.FrameworkDescription}";

    private static string? Model => File.Exists(Processors)
        ? File.ReadLines(Processors).FirstOrDefault(line => line.StartsWith("model name", StringComparison.Ordinal))
            ?.Split(':', 2)[1].Trim()
        : null;
}
