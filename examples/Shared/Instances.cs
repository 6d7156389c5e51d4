using System.Diagnostics;
using System.Runtime.InteropServices;
using Raft.Actors.Configuration;

namespace Examples.Shared;

/// <summary>
/// Runs nodes as separate processes, so that one of them can be killed. They end with the process that started them, however that
/// ends: it holds their standard input open.
/// </summary>
internal static class Instances
{
    private const string EndsWithInput = "ends-with-input";

    /// <summary>Starts the nodes, and returns when all have ended.</summary>
    /// <param name="nodes">The nodes.</param>
    /// <param name="args">Arguments for all of them.</param>
    public static async Task<int> RunAsync(IReadOnlyList<ServiceNode> nodes, string[] args)
    {
        var processes = nodes.Select(node => Start(node, args)).ToArray();
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, End);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, End);
        await Task.WhenAll(nodes.Zip(processes, WaitAsync));
        return 0;

        void End(PosixSignalContext signal)
        {
            signal.Cancel = true;
            foreach (var process in processes) process.StandardInput.Close();
        }
    }

    /// <summary>Runs the application of one node, and returns the exit code of its process.</summary>
    public static async Task<int> RunNodeAsync(this WebApplication app)
    {
        EndWithParent(app);
        try
        {
            await app.RunAsync();
            return 0;
        }
        catch (RaftConfigurationException e)
        {
            Console.Error.WriteLine(e.Message);
            return 2;
        }
    }

    /// <summary>Stops the application when the process that started it ends, if <see cref="RunAsync"/> did.</summary>
    private static void EndWithParent(WebApplication app)
    {
        if (!app.Configuration.GetValue<bool>(EndsWithInput)) return;
        _ = Task.Run(async () =>
        {
            await Console.In.ReadToEndAsync();
            app.Lifetime.StopApplication();
        });
    }

    private static async Task WaitAsync(ServiceNode node, Process process)
    {
        Console.WriteLine($"{node.Id} is process {process.Id} and answers on {node.Http}");
        await process.WaitForExitAsync();
        Console.WriteLine(process.ExitCode == 0
            ? $"{node.Id} ended"
            : $"{node.Id} ended with {process.ExitCode}; start it again with --node {node.Id}");
    }

    private static Process Start(ServiceNode node, string[] args)
    {
        var program = typeof(Instances).Assembly.Location;
        var dotnet = Environment.ProcessPath is { } path && Path.GetFileNameWithoutExtension(path) == "dotnet" ? path : "dotnet";
        var start = new ProcessStartInfo(dotnet, [program, .. args, "--node", node.Id, $"--{EndsWithInput}", "true"])
        {
            RedirectStandardInput = true,
        };
        return Process.Start(start)!;
    }
}
