using Akka.Persistence.Hosting;
using Raft.Actors.Configuration;

namespace Raft.Actors.Persistence;

/// <summary>The options of <see cref="RaftPersistenceExtensions.WithRaftPersistence"/>.</summary>
public sealed class RaftPersistenceOptions
{
    /// <summary>
    /// The number of Raft groups over which the persistence ids are spread: 1 to 256. It can't change later. One group orders all
    /// events, and makes the largest batches.
    /// </summary>
    public int Groups { get; set; } = 1;

    /// <summary>Sets the options of each group, such as its node and members.</summary>
    public Action<RaftOptions> Raft { get; set; } = _ => { };

    /// <summary>Adds event adapters to the journal.</summary>
    public Action<AkkaPersistenceJournalBuilder> Journal { get; set; } = _ => { };

    /// <summary>
    /// Whether journal and snapshot store become the defaults. Otherwise an actor names <c>akka.persistence.journal.raft</c> and
    /// <c>akka.persistence.snapshot-store.raft</c> as its plugins.
    /// </summary>
    public bool IsDefaultPlugin { get; set; } = true;

    /// <summary>
    /// Chooses by persistence id the actors that go on with only what the Raft journal has of them. By default an actor fails to
    /// recover if the journal of its node has other events of it. Those stay where they are, and imports pass over them.
    /// </summary>
    public Func<string, bool> IgnoreFormerEvents { get; set; } = _ => false;
}
