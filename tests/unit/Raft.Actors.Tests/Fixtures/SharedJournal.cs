using System.Collections.Concurrent;
using Akka.Configuration;
using Akka.Persistence.Journal;

namespace Raft.Actors.Tests.Fixtures;

/// <summary>A journal in memory that outlives its ActorSystem, as a disk does. Each name is a disk of its own.</summary>
internal sealed class SharedJournal : MemoryJournal
{
    private static readonly ConcurrentDictionary<string, SharedJournal> Disks = new();

    private readonly SharedJournal _first;

    public SharedJournal(Config config) => _first = Disks.GetOrAdd(config.GetString("disk"), this);

    protected override JournalStorage Storage => _first == this ? base.Storage : _first.Storage;

    /// <summary>Makes an ActorSystem use a disk.</summary>
    public static string ConfigOf(string disk) => $$"""
        akka.persistence.journal {
          plugin = akka.persistence.journal.shared
          shared { class = "{{typeof(SharedJournal).AssemblyQualifiedName}}", disk = "{{disk}}" }
        }
        """;

    /// <summary>The number of events that a disk has of an actor.</summary>
    public static int CountOf(string disk, string persistenceId) =>
        Disks[disk].Read(persistenceId, 0, long.MaxValue, long.MaxValue).Count();
}
