using System.Collections.Concurrent;
using Akka.Actor;
using Raft.Actors.Configuration;
using Raft.Actors.Inspection;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Actors.Groups;

/// <summary>
/// The groups of which a process keeps a journal that it no longer runs, for the doctor. Nothing looks at such a journal again,
/// so an empty file in the data folder remembers it across restarts. Thread-safe.
/// </summary>
internal sealed class KeptJournals(string? folder) : IExtension
{
    public const string FolderName = "kept-journals";

    /// <summary>Those for which there is no folder, or no room in it.</summary>
    private readonly ConcurrentDictionary<string, bool> _inMemory = new(StringComparer.Ordinal);

    public IReadOnlyList<string> All
    {
        get
        {
            string[] files = [];
            TryOnDisk(path => files = Directory.Exists(path) ? Directory.GetFiles(path) : []);
            return [.. files.Select(file => Path.GetFileName(file)).Union(_inMemory.Keys).Order(StringComparer.Ordinal)];
        }
    }

    public static KeptJournals Of(ActorSystem system) => system.GetOrAdd(
        _ => new KeptJournals(JournalSetup.FolderOf(system) is { } data ? Path.Combine(data, FolderName) : null));

    public void Add(GroupId group)
    {
        if (!TryOnDisk(path => File.WriteAllBytes(Path.Combine(Directory.CreateDirectory(path).FullName, group.Value), [])))
            _inMemory[group.Value] = true;
    }

    /// <summary>The journal is used again, or deleted.</summary>
    public void Remove(GroupId group)
    {
        _inMemory.TryRemove(group.Value, out _);
        if (Directory.Exists(folder)) TryOnDisk(path => File.Delete(Path.Combine(path, group.Value)));
    }

    private bool TryOnDisk(Action<string> work) => folder is not null && BestEffort.OnDisk(() => work(folder));
}
