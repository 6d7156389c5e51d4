namespace Raft.Simulation.Histories;

/// <summary>The latest response that a search had to explain next, and the states from which it tried.</summary>
internal sealed class FurthestPoint<TState>
    where TState : notnull
{
    /// <summary>The maximum number of states that are reported. One more is kept, to tell that there are more.</summary>
    public const int MaxStates = 4;

    private readonly List<TState> _states = [];

    /// <summary>The number of the operation; -1 before the first.</summary>
    public int Due { get; private set; }

    /// <summary>Whether there were more states than are reported.</summary>
    public bool HasMoreStates => _states.Count > MaxStates;

    /// <summary>The states, in the order in which they were found.</summary>
    public IEnumerable<TState> States => _states.Take(MaxStates);

    /// <summary>Resets the object.</summary>
    public void Reset()
    {
        Due = -1;
        _states.Clear();
    }

    /// <summary>Records that the search visits this state, in which this response is due.</summary>
    public void Note(int due, TState state)
    {
        if (due < Due) return;
        if (due > Due)
        {
            Due = due;
            _states.Clear();
        }

        if (!HasMoreStates && !_states.Contains(state)) _states.Add(state);
    }
}
