using System.Globalization;
using Raft.Actors.Storage;

namespace Raft.ReplicatedActors.Workers;

/// <summary>
/// Keeps an empty file while a thread runs the handler of a repeated command, so that the next process knows within which ones
/// this process ended. It syncs nothing, because a command can't cause a power cut. Thread-safe.
/// </summary>
internal sealed class AttemptMarker
{
    private const string Extension = ".handling";

#pragma warning disable RS0030 // It tells the files of this process from those of earlier ones.
    private readonly string _process = Guid.NewGuid().ToString("N");
#pragma warning restore RS0030
    private volatile string? _prefix;

    /// <summary>Begins to keep files.</summary>
    /// <param name="folder">A folder that outlasts the process.</param>
    /// <param name="owner">Names the actors and the node, which may share the folder with others.</param>
    /// <returns>The files that earlier processes have left. The caller deletes them.</returns>
    /// <exception cref="IOException">The folder can't be read.</exception>
    /// <exception cref="UnauthorizedAccessException">The folder can't be read.</exception>
    public IReadOnlyList<LeftAttempt> Open(string folder, string owner)
    {
        List<LeftAttempt> left = [];
        foreach (var path in Directory.EnumerateFiles(folder, $"{owner}+*{Extension}"))
        {
            if (Path.GetFileNameWithoutExtension(path).Split('+') is [_, _, var group, var attempt]
                && int.TryParse(group, CultureInfo.InvariantCulture, out var number) && Guid.TryParse(attempt, out var id))
                left.Add(new LeftAttempt(number, id, path));
        }

        _prefix = Path.Combine(folder, $"{owner}+{_process}+");
        return left;
    }

    public void Enter(int group, Guid attempt) =>
        Try(group, attempt, static path => File.OpenHandle(path, FileMode.Create, FileAccess.Write).Dispose());

    public void Leave(int group, Guid attempt) => Try(group, attempt, File.Delete);

    private void Try(int group, Guid attempt, Action<string> change)
    {
        try
        {
            if (_prefix is { } prefix) change($"{prefix}{group}+{attempt:N}{Extension}");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A full disk must not fail the command. Its attempts are still counted in the log.
        }
    }
}

/// <summary>An attempt within which an earlier process ended.</summary>
/// <param name="Group">The number of the command's group.</param>
/// <param name="Id">The attempt's id.</param>
/// <param name="Path">The file that says so.</param>
internal sealed record LeftAttempt(int Group, Guid Id, string Path)
{
    public void Delete()
    {
        // If this fails, the next process reports the attempt again.
        BestEffort.OnDisk(() => File.Delete(Path));
    }
}
