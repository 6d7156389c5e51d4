using System.Diagnostics;
using System.Reflection;

namespace Raft.Mutants;

/// <summary>Runs the programs that the mutants need.</summary>
internal static class Programs
{
    /// <summary>
    /// Ends a program that hangs. That fails the run, so the limit must hold on a busy machine, where this gets little time.
    /// </summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(30);

    /// <summary>The configuration of this program's build. Everything else is built in the same one.</summary>
    public static string Configuration { get; } =
        typeof(Programs).Assembly.GetCustomAttribute<AssemblyConfigurationAttribute>()!.Configuration;

    /// <exception cref="MutantsException">The build fails.</exception>
    public static async Task BuildAsync(string project, params string[] options)
    {
        var start = new ProcessStartInfo(
            "dotnet", ["build", project, "-c", Configuration, "-v:q", "-clp:ErrorsOnly;NoSummary", "-nr:false", .. options]);
        var (exitCode, output) = await RunAsync(start, Limit);
        if (exitCode != 0) throw new MutantsException($"{Path.GetFileName(project)} does not build:\n{output.Trim()}");
    }

    /// <summary>Runs a program to its end. One that exceeds the limit is killed, and has no exit code.</summary>
    public static async Task<(int? ExitCode, string Output)> RunAsync(ProcessStartInfo start, TimeSpan limit)
    {
        start.RedirectStandardOutput = start.RedirectStandardError = true;
        using var process = Process.Start(start)!;
        try
        {
            var output = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync())
                .WaitAsync(limit);
            await process.WaitForExitAsync();
            return (process.ExitCode, string.Concat(output));
        }
        catch (TimeoutException)
        {
            process.Kill(entireProcessTree: true);
            return (null, $"It did not end within {limit.TotalSeconds} s.");
        }
    }
}
