using System.Globalization;
using Raft.Actors.Runtime;
using Raft.Actors.Sql;

namespace Raft.Actors.Postgres;

/// <summary>
/// The newest durable event of each persistent actor, as this process knows it. A database can become older while the process
/// runs: when a standby takes over that lacks the newest commits.
/// </summary>
/// <param name="marksFolder">The folder of the marks that tell the next start of a loss.</param>
internal sealed class ReachedEvents(string marksFolder)
{
    private readonly Dictionary<string, long> _highest = [];

    /// <summary>Records a durable event.</summary>
    public void Add(string persistenceId, long sequenceNr) =>
        _highest[persistenceId] = Math.Max(sequenceNr, _highest.GetValueOrDefault(persistenceId));

    /// <summary>Checks a journal before a persistent actor recovers from it.</summary>
    /// <param name="persistenceId">The persistent actor.</param>
    /// <param name="highest">The newest event that the database has.</param>
    /// <exception cref="NodeHaltedException">
    /// The database has lost events. That is on disk, so the node rejoins like one that lost its disk when it starts again.
    /// </exception>
    /// <exception cref="IOException">The loss can't be written down.</exception>
    public void Check(string persistenceId, long highest)
    {
        var reached = _highest.GetValueOrDefault(persistenceId);
        if (highest >= reached)
        {
            Add(persistenceId, highest);
            return;
        }

        var loss = string.Create(
            CultureInfo.InvariantCulture, $"the journal ends with event {highest}, but it once had event {reached}");
        using (var marks = JournalMarks.Read(marksFolder)) marks.WriteRunning(loss);
        throw new NodeHaltedException(
            $"{loss}: the database was replaced by an older one. Start the node again. It then rejoins like a node that lost its "
            + "disk.");
    }
}
