using Raft.Actors.Effects;
using Raft.Actors.Protocol;
using Raft.Actors.Sessions;
using Raft.Actors.Watching;

namespace Raft.Actors.StateMachines;

/// <summary>
/// The replicated state of a group: the user's state machine, the sessions of clients, and the effects that are not known to be
/// delivered.
/// </summary>
internal sealed class GroupState
{
    private readonly IStateMachine _machine;
    private readonly GroupId _group;
    private readonly ChangeLog _changes;
    private readonly SessionTable _sessions;
    private readonly Outbox _outbox = new();

    public GroupState(IStateMachine machine, GroupId group, ChangeLog changes)
    {
        (_machine, _group, _changes) = (machine, group, changes);
        _sessions = new SessionTable(ApplyCommand);
    }

    /// <summary>Whether a command has emitted effects since this was last reset.</summary>
    public bool HasEmitted { get; set; }

    /// <summary>Whether effects wait for a log time after that of the newest entry.</summary>
    public bool HasTimers => _outbox.LastDue > _sessions.Now;

    /// <summary>Applies the next committed entry.</summary>
    /// <returns>The reply to the waiting client, with request id 0; null for an entry that no client waits for.</returns>
    public ClientReply? Apply(LogEntry entry)
    {
        if (entry.Kind == EntryKind.EffectsDelivered)
        {
            foreach (var delivered in EffectIds.Decode(entry.Command)) _outbox.Remove(delivered);
        }

        return _sessions.Apply(entry);
    }

    /// <inheritdoc cref="SessionTable.Answer"/>
    public ClientReply Answer(RefusedCommand refused) => _sessions.Answer(refused);

    /// <summary>Returns effects that are due.</summary>
    public DueEffects Take(GetEffects get)
    {
        var delivered = _outbox.DeliveredBefore(_sessions.Now);
        Effect Stamped(Effect effect) => effect with { Cluster = get.Cluster, DeliveredBefore = delivered };
        var due = _outbox.Due(get.Time, get.Wanted.Except, get.Wanted.Max, out var nextIn);
        return new DueEffects([.. due.Select(Stamped)], nextIn)
        {
            Again = [.. get.Wanted.Again.Select(id => (id, _outbox.Find(id) is { } effect ? Stamped(effect) : null))],
        };
    }

    /// <summary>Everything except the state of the user's state machine, for a snapshot.</summary>
    public SessionsState Besides() => _sessions.State() with { Effects = [.. _outbox.All] };

    /// <summary>Replaces everything except the state of the user's state machine by that of a snapshot.</summary>
    /// <param name="state">The next part of the snapshot.</param>
    /// <param name="isFirst">Whether it is the first part.</param>
    public void RestoreBesides(SessionsState state, bool isFirst)
    {
        _sessions.Restore(state, isFirst);
        _outbox.Restore(state.Effects, isFirst);
    }

    private ReadOnlyMemory<byte> ApplyCommand(LogEntry entry)
    {
        var context = new CommandContext(entry.Index, entry.Term, entry.Time, _group) { Changes = _changes.Published };
        var result = _machine.Apply(context, entry.Command);
        if (!context.HasEffects) return result;
        foreach (var effect in context.Emitted) _outbox.Add(effect);
        foreach (var withdrawn in context.Withdrawn) _outbox.Remove(withdrawn);
        HasEmitted |= context.Emitted.Count > 0;
        return result;
    }
}
