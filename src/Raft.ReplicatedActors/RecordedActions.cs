using System.Collections;

namespace Raft.ReplicatedActors;

/// <summary>An action, together with what its messages contained at the time of the call.</summary>
/// <param name="action">The action.</param>
internal class RecordedAction(ActorAction action)
{
    public virtual ActorAction Action => action;

    /// <summary>Whether it is the call of a one-way method, which a later command to the same actor must not overtake.</summary>
    public bool IsOneWayCall { get; set; }

    /// <summary>Whether it was sent ahead of such a command, and so does not leave with the commit.</summary>
    public bool IsSent { get; set; }
}

/// <summary>The actions of one handler, in order. Thread-safe.</summary>
internal sealed class RecordedActions : IReadOnlyList<ActorAction>
{
    private readonly List<RecordedAction> _actions = [];
    private volatile bool _isClosed;

    public bool IsClosed => _isClosed;

    public int Count
    {
        get
        {
            lock (_actions) return _actions.Count;
        }
    }

    public ActorAction this[int index]
    {
        get
        {
            lock (_actions) return _actions[index].Action;
        }
    }

    /// <returns>False if the list is closed.</returns>
    public bool TryAdd(RecordedAction action)
    {
        lock (_actions)
        {
            if (!_isClosed) _actions.Add(action);
            return !_isClosed;
        }
    }

    /// <summary>Returns the actions so far.</summary>
    public RecordedAction[] Copy()
    {
        lock (_actions) return [.. _actions];
    }

    /// <returns>False if the list is closed, and then the action stays as it is.</returns>
    public bool TryMark(RecordedAction action, bool isSent)
    {
        lock (_actions)
        {
            if (!_isClosed) action.IsSent = isSent;
            return !_isClosed;
        }
    }

    /// <summary>Returns every action that was accepted, and accepts no more.</summary>
    public IReadOnlyList<RecordedAction> Close()
    {
        lock (_actions) _isClosed = true;
        return _actions;
    }

    public IEnumerator<ActorAction> GetEnumerator()
    {
        for (var i = 0; i < Count; i++) yield return this[i];
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
