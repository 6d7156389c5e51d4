using System.Collections.Concurrent;
using System.Globalization;

namespace Raft.Actors.Postgres;

/// <summary>
/// The newest durable event of each node, as this process knows it. A database can become older while the process runs: when a
/// standby takes over that lacks the newest commits. Thread-safe.
/// </summary>
internal sealed class ReachedEvents
{
    private readonly ConcurrentDictionary<string, long> _highest = new();

    /// <summary>Returns what a journal has lost, as a clause; null if it is as long as it was.</summary>
    public static string? Short(long highest, long reached) => highest >= reached
        ? null
        : string.Create(CultureInfo.InvariantCulture, $"the journal ends with event {highest}, but it once had event {reached}");

    /// <summary>Records a durable event.</summary>
    public void Add(string persistenceId, long sequenceNr) => _highest.AddOrUpdate(
        persistenceId, static (_, next) => next, static (_, known, next) => Math.Max(known, next), sequenceNr);

    /// <summary>Compares the newest event that the database has of a node with what it had.</summary>
    /// <returns>What it lost, as a clause; null for nothing.</returns>
    public string? Check(string persistenceId, long highest)
    {
        Add(persistenceId, highest);
        return Short(highest, _highest[persistenceId]);
    }
}
