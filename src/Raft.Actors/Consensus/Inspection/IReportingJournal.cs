using Raft.Actors.Protocol;

namespace Raft.Actors.Inspection;

/// <summary>What a journal knows beyond Akka.Persistence, and tells every group of its ActorSystem. Thread-safe.</summary>
/// <remarks>The defaults suit a database server, which checks its own pages and disk, and fails what it can't store.</remarks>
internal interface IReportingJournal
{
    /// <summary>Why the disk takes no commands, as a clause; null while it works.</summary>
    string? WhyReadOnly => null;

    /// <summary>Whether the disk is full, and the journal writes to its reserve.</summary>
    bool IsOnReserve => false;

    /// <summary>Damage that was found while the process runs, as a clause; null for none.</summary>
    string? Damage => null;

    /// <summary>Why only a new process can use the journal again, as a sentence; null if this one can.</summary>
    string? Failure => null;

    /// <summary>The persistence ids of the nodes that have used the journal's folder. Ask before a node starts.</summary>
    IEnumerable<string> Names { get; }

    /// <summary>Returns the journals that begin with a text. A database also has those that other folders have used.</summary>
    /// <exception cref="Configuration.RaftConfigurationException">The database can't be read.</exception>
    IReadOnlyList<string> StoredWith(string prefix) =>
        [.. Names.Where(name => name.StartsWith(prefix, StringComparison.Ordinal))];

    /// <summary>Measures the disk for diagnostics.</summary>
    IDiskProbe Disk { get; }

    /// <summary>The node of a group is about to start.</summary>
    /// <param name="persistenceId">The name of its events.</param>
    /// <returns>What they may lack, as a clause, until the node has written; null if nothing is known to be missing.</returns>
    /// <exception cref="Configuration.RaftConfigurationException">The node can't use the journal.</exception>
    string? Join(string persistenceId);

    /// <summary>A node is about to start with a recovery in its settings, which it may have done already.</summary>
    /// <param name="cluster">The new cluster.</param>
    /// <returns>False if the journal has lost events since a node first did so: the recovery may be among them.</returns>
    /// <exception cref="Configuration.RaftConfigurationException">The recovery can't be recorded.</exception>
    bool TryBeginRecovery(ClusterId cluster);
}
