using System.Globalization;
using Raft.Actors.Sql;
using Raft.Actors.Storage;

namespace Raft.Actors.Postgres;

/// <summary>
/// The file <c>journal-reached-by-group</c>: the newest event of each journal, if there are several. In their sum, the growth of
/// one could hide the loss of another. Not thread-safe.
/// </summary>
internal sealed class ReachedByGroup
{
    private readonly string _file;
    private Dictionary<string, long> _reached = [];

    /// <param name="folder">The folder of the marks.</param>
    /// <exception cref="IOException">The file can't be read.</exception>
    public ReachedByGroup(string folder)
    {
        _file = Path.Combine(folder, "journal-reached-by-group");
        foreach (var line in File.Exists(_file) ? File.ReadAllLines(_file) : [])
        {
            if (line.Split(' ') is [var name, var text] && long.TryParse(text, CultureInfo.InvariantCulture, out var number))
                _reached[name] = number;
        }
    }

    /// <summary>Returns what one of these journals has lost, as a clause; null if each is as long as it was.</summary>
    public string? Short(IReadOnlyDictionary<string, long> highest) => highest
        .Select(journal => ReachedMark.Short(journal.Value, _reached.GetValueOrDefault(journal.Key)))
        .FirstOrDefault(loss => loss is not null);

    /// <summary>Raises the marks of the journals that have grown.</summary>
    /// <exception cref="IOException">The file can't be written.</exception>
    public void Raise(IReadOnlyDictionary<string, long> highest) =>
        Write(highest.ToDictionary(one => one.Key, one => Math.Max(one.Value, _reached.GetValueOrDefault(one.Key))));

    /// <summary>Replaces the marks.</summary>
    /// <exception cref="IOException">The file can't be written.</exception>
    public void Write(IReadOnlyDictionary<string, long> highest)
    {
        Dictionary<string, long> next = highest.Count > 1 ? new(highest) : [];
        if (next.Count == _reached.Count && next.All(one => one.Value == _reached.GetValueOrDefault(one.Key, -1))) return;
        FileSync.Replace(_file, string.Concat(next.Select(one => FormattableString.Invariant($"{one.Key} {one.Value}\n"))));
        _reached = next;
    }
}
