using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Actors.Sql;

/// <summary>
/// The file <c>journal-recoveries</c>: the recoveries with which nodes have started, and whether the journal has lost events
/// since. A node that had lost its recovery would do it again, and be the only voter of a cluster that exists. Not thread-safe.
/// </summary>
/// <param name="folder">The folder of the journal.</param>
internal sealed class RecoveryMarks(string folder)
{
    private const string Begun = "begun: ";
    private const string Revoked = "revoked: ";

    private readonly string _file = Path.Combine(folder, "journal-recoveries");

    /// <summary>Records a recovery durably.</summary>
    /// <returns>False if it was begun before a loss.</returns>
    /// <exception cref="IOException">The file can't be read or written.</exception>
    public bool TryBegin(ClusterId cluster)
    {
        var lines = Read();
        if (lines.Contains(Revoked + cluster)) return false;
        if (!lines.Contains(Begun + cluster)) Write([.. lines, Begun + cluster]);
        return true;
    }

    /// <summary>Revokes all that were begun. Call it before the loss is recorded, while a crash would find it again.</summary>
    /// <exception cref="IOException">The file can't be read or written.</exception>
    public void OnLoss()
    {
        var lines = Read();
        string[] revoked = [.. lines.Select(line => line.Replace(Begun, Revoked, StringComparison.Ordinal))];
        if (!revoked.SequenceEqual(lines)) Write(revoked);
    }

    private string[] Read() => File.Exists(_file) ? File.ReadAllLines(_file) : [];

    private void Write(string[] lines) => FileSync.Replace(_file, string.Concat(lines.Select(line => line + "\n")));
}
