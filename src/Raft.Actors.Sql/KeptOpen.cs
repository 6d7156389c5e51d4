using System.Collections.Concurrent;

namespace Raft.Actors.Sql;

/// <summary>Keeps the files of a journal that must not be closed from the garbage collector, which would close them.</summary>
internal static class KeptOpen
{
    private static readonly ConcurrentQueue<object?> Files = new();

    /// <summary>Keeps something open until the process ends.</summary>
    public static void Add(IDisposable? file) => Files.Enqueue(file);
}
