using System.CommandLine;
using Raft.Host.Client;

namespace Raft.Benchmarks;

/// <summary>The folder of a benchmark's data, which exists while it runs.</summary>
internal static class DataFolder
{
    /// <summary>Creates the option that names it.</summary>
    /// <param name="parent">Where it is without the option.</param>
    public static Option<string> Option(string parent = "") => new("--data")
    {
        Description = "Folder for the data; it must be on a disk and not exist. It is deleted afterwards.",
        DefaultValueFactory = _ => Path.GetFullPath(Path.Combine(parent, $"raft-benchmarks-{Guid.NewGuid():N}")),
        CustomParser = result => Path.GetFullPath(result.Tokens[0].Value),
    };

    /// <summary>Runs a benchmark in the folder, and reports why it failed.</summary>
    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(string data, Func<Task> benchmark, CancellationToken cancellationToken)
    {
        if (Path.Exists(data))
        {
            await Console.Error.WriteLineAsync(
                $"{Path.GetFullPath(data)} exists. Name a new folder: it is deleted afterwards.", CancellationToken.None);
            return 1;
        }

        try
        {
            Directory.CreateDirectory(data);
            await benchmark();
            return 0;
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return 1;
        }
        catch (Exception e) when (e is TimeoutException or InvalidOperationException or CommandFailedException or IOException
            or UnauthorizedAccessException)
        {
            await Console.Error.WriteLineAsync(e.Message, CancellationToken.None);
            return 1;
        }
        finally
        {
            if (Directory.Exists(data)) Directory.Delete(data, recursive: true);
        }
    }
}
