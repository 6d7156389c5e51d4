using System.Collections.Concurrent;
using Raft.Actors.Configuration;
using Raft.Actors.Protocol;
using Raft.Actors.Storage;

namespace Raft.Actors.Sql;

/// <summary>
/// Tells each group that used a journal of its loss, whenever the group starts, until it has written: its first event records the
/// loss. To learn of a loss twice is harmless. A group that is created later is not told, or it could not be bootstrapped.
/// Thread-safe.
/// </summary>
/// <param name="marks">The marks of the journal. Only this object writes their loss and their groups.</param>
internal sealed class GroupLosses(JournalMarks marks)
{
    private readonly Lock _lock = new();

    /// <summary>The groups that were told in this process, and whether they have written since.</summary>
    private readonly ConcurrentDictionary<string, bool> _told = new();
    private readonly HashSet<string> _unlisted = [];
    private bool _isClosed;

    /// <summary>Records a loss of all groups, before the journal is opened and <see cref="Begin"/> names them.</summary>
    /// <exception cref="IOException">The marks can't be written.</exception>
    public void RecordForAll(string loss)
    {
        lock (_lock)
        {
            marks.Recoveries.OnLoss();
            marks.WriteRunning(marks.Loss ?? loss, untold: []);
        }
    }

    /// <summary>Records a loss of one group, whose node halts.</summary>
    /// <exception cref="IOException">The marks can't be written.</exception>
    public void RecordFor(string persistenceId, string loss)
    {
        lock (_lock)
        {
            _told.TryRemove(persistenceId, out _);
            marks.Recoveries.OnLoss();
            marks.WriteRunning(marks.Loss ?? loss, marks.UntoldGroups.Append(persistenceId));
        }
    }

    /// <summary>Records that the process runs, before it writes to the journal.</summary>
    /// <param name="groups">The groups that use the journal.</param>
    /// <exception cref="IOException">The marks can't be written.</exception>
    public void Begin(IReadOnlyCollection<string> groups)
    {
        lock (_lock)
        {
            marks.WriteRunning(marks.Loss, IsForAll ? groups : marks.UntoldGroups);
            marks.WriteGroups(groups);
        }
    }

    /// <summary>Records that the process runs, and leaves the rest as it is.</summary>
    /// <exception cref="IOException">The marks can't be written.</exception>
    public void RecordRunning()
    {
        lock (_lock) marks.WriteRunning(marks.Loss, marks.UntoldGroups);
    }

    /// <summary>The node of a group is about to start.</summary>
    /// <returns>What the journal lost; null if this group has nothing to record.</returns>
    public string? Join(string persistenceId)
    {
        lock (_lock)
        {
            if (!marks.Groups.Contains(persistenceId)) _unlisted.Add(persistenceId);
            var loss = IsForAll || marks.UntoldGroups.Contains(persistenceId) ? marks.Loss : null;
            if (loss is not null) _told[persistenceId] = false;
            // A group on a full disk still serves reads, and the monitor saves again.
            BestEffort.OnDisk(Save);

            return loss;
        }
    }

    /// <inheritdoc cref="Inspection.IReportingJournal.TryBeginRecovery"/>
    public bool TryBeginRecovery(ClusterId cluster)
    {
        try
        {
            lock (_lock) return marks.Recoveries.TryBegin(cluster);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new RaftConfigurationException($"The recovery as cluster {cluster} can't be recorded: {e.Message}", e);
        }
    }

    /// <summary>An event is durable.</summary>
    public void OnWritten(string persistenceId) => _told.TryUpdate(persistenceId, newValue: true, comparisonValue: false);

    /// <summary>Writes down the new groups, and those that have recorded the loss.</summary>
    /// <exception cref="IOException">The marks can't be written.</exception>
    public void Save()
    {
        lock (_lock)
        {
            if (_isClosed) return;
            if (_unlisted.Count > 0) marks.WriteGroups(marks.Groups.Union(_unlisted));
            _unlisted.Clear();
            if (_told.IsEmpty) return;

            // Without any name, the folder is from a version whose journal had one group.
            string[] recorded = [.. _told.Where(group => group.Value).Select(group => group.Key)];
            string[] untold = [.. (IsForAll ? marks.Groups : marks.UntoldGroups).Except(recorded)];
            if (!marks.UntoldGroups.SetEquals(untold) || untold.Length == 0)
                marks.WriteRunning(untold.Length == 0 ? null : marks.Loss, untold);
            foreach (var group in recorded) _told.TryRemove(group, out _);
        }
    }

    /// <summary>Leaves the marks to the monitor, which closes the journal.</summary>
    public void Close()
    {
        lock (_lock) _isClosed = true;
    }

    private bool IsForAll => marks.Loss is not null && marks.UntoldGroups.Count == 0;
}
