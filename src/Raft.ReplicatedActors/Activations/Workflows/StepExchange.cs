using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Activations.Workflows;

/// <summary>
/// What the command of a workflow learns of its attempts, and what it wants done once its decision is applied. The handler uses
/// it between two turns.
/// </summary>
/// <param name="places">The places of the group's attempts.</param>
internal sealed class StepExchange(StepPlaces places)
{
    private readonly List<StepAttempt> _begun = [];
    private bool _isClosed;

    /// <summary>The attempts that have ended. The workflow records all of them, or none.</summary>
    public IReadOnlyList<StepAttempt> Ended { get; init; } = [];

    /// <summary>False if the command has left the history alone, as a repeated start does.</summary>
    public bool IsRecorded { get; set; }

    /// <summary>The numbers of the steps whose attempts this leader has, but does not hand over yet.</summary>
    public IReadOnlyCollection<int> UnderWay { get; init; } = [];

    /// <summary>False while the leader drains or is short of room.</summary>
    public bool MayBegin { get; init; }

    /// <summary>Why the workflow must pause without running its method, as sentences; null if it need not.</summary>
    public string? Failure { get; init; }

    /// <summary>The answers that their receivers may forget.</summary>
    public List<ReleasedCall> Released { get; } = [];

    /// <summary>Whether the attempts that are under way count no more.</summary>
    public bool StopsAll { get; set; }

    /// <summary>About the memory that the attempts keep alive.</summary>
    public long Bytes { get; set; }

    /// <summary>Why the command has paused the workflow; null if it has not.</summary>
    public (string Why, Exception? Cause)? Paused { get; set; }

    /// <summary>Takes a place for an attempt, which begins with the decision.</summary>
    /// <returns>False if it must wait.</returns>
    public bool TryBegin(StepAttempt attempt, Func<Action> retain)
    {
        lock (_begun)
        {
            if (_isClosed || !MayBegin || !places.TryTake(attempt.Name)) return false;
            attempt.OnDone = retain();
            _begun.Add(attempt);
            return true;
        }
    }

    /// <summary>Returns the attempts that have got a place, the first time. An abandoned handler gets none after that.</summary>
    public IReadOnlyList<StepAttempt> Close()
    {
        lock (_begun)
        {
            (var wasClosed, _isClosed) = (_isClosed, true);
            return wasClosed ? [] : _begun;
        }
    }
}

/// <summary>Counts the attempts of each name in a group. Thread-safe.</summary>
/// <param name="max">The limit of each.</param>
internal sealed class StepPlaces(int max)
{
    private readonly Dictionary<string, int> _taken = new(StringComparer.Ordinal);

    public bool TryTake(string name)
    {
        lock (_taken)
        {
            var taken = _taken.GetValueOrDefault(name);
            if (taken < max) _taken[name] = taken + 1;
            return taken < max;
        }
    }

    public void Free(string name)
    {
        lock (_taken)
        {
            if (--_taken[name] == 0) _taken.Remove(name);
        }
    }
}
