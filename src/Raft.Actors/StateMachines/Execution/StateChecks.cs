using Akka.Actor;
using Akka.Event;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.Actors.Tables;

namespace Raft.Actors.Execution;

/// <summary>Runs one <see cref="IStateCheck"/> at a time in the state machine's actor, between its other messages.</summary>
/// <param name="machine">What the state machine can do.</param>
/// <param name="guards">The interval, and the receiver of the hashes.</param>
/// <param name="partBytes">Size of a part in bytes.</param>
/// <param name="actor">The state machine's actor.</param>
/// <param name="log">Its log.</param>
internal sealed class StateChecks(
    Capabilities machine, StateMachineGuards guards, int partBytes, IActorRef actor, ILoggingAdapter log)
{
    private readonly TimeSpan _interval = machine.CaptureCanonical is null ? TimeSpan.Zero : guards.StateCheckInterval;
    private IStateCheck? _current;

    /// <summary>
    /// Hashes of different kinds are not compared. So one that release 0.4 would not reach is given as the other kind.
    /// </summary>
    private bool _isOfOtherKind;

    /// <summary>The size decides how the state is hashed, and not where it is, so that all replicas choose alike.</summary>
    private bool IsLarge => machine.Stored is not null && machine.Sized?.StateBytes >= guards.LargeStateBytes;

    /// <summary>
    /// Whether the state is hashed before an entry. The log time decides, so all replicas choose the same entries. Of several in
    /// one batch only the last counts, because a replay passes many.
    /// </summary>
    /// <param name="before">The log time of the previous entry.</param>
    /// <param name="entry">The entry.</param>
    /// <param name="last">The last entry of its batch.</param>
    public bool IsDue(TimeSpan before, LogEntry entry, LogEntry last) =>
        ReplicaHashes.Passes(before, entry.Time, _interval) && !ReplicaHashes.Passes(entry.Time, last.Time, _interval);

    /// <summary>Whether the state machine wants its state hashed after the entry that it has just applied.</summary>
    public bool IsWanted(LogIndex applied) => machine.ComparesAt?.Invoke() == applied;

    /// <summary>
    /// Whether a typed state is hashed after an entry, because that begins the last term of its batch. After a deploy, a replica
    /// that was behind has applied old commands with the new code, and must not serve or lead until the next interval.
    /// </summary>
    public bool IsDueAfter(LogEntry entry, LogEntry last) => machine.HasTypedState && _interval > TimeSpan.Zero
        && entry is { Kind: EntryKind.NoOp, Command.IsEmpty: false } && entry.Term == last.Term;

    public void Begin(LogIndex lastApplied)
    {
        End();
        Attempt(() =>
        {
            if (machine.CaptureCanonical!() is not { } state) return;
            var isOfRows = IsLarge && !IsWanted(lastApplied);
            if (isOfRows) state.Dispose();
            _current = isOfRows ? new RowCheck(lastApplied, machine.Stored!) : new StateCheck(lastApplied, state, partBytes);
            _isOfOtherKind = machine.HasNewLayout?.Invoke() == true;

            // A snapshot must not overtake a hash that is already computed.
            if (!machine.HasTypedState) actor.Tell(_current);
            else Continue(_current);
        });
    }

    public void Continue(IStateCheck check) => Attempt(() =>
    {
        if (check != _current) return;
        if (check.HashNext() is not { } hash)
        {
            actor.Tell(check);
            return;
        }

        guards.Hashes.OnStateHashed(check.Index, hash, check.IsOfRows != _isOfOtherKind, machine.Build);
        End();
    });

    /// <summary>Gives up the check that is under way; the replica then has no part in that comparison.</summary>
    public void End()
    {
        var check = _current;
        _current = null;
        check?.End();
    }

    private void Attempt(Action hash)
    {
        try
        {
            hash();
        }
        catch (Exception e)
        {
            // The user's code may throw anything; it has not changed its state.
            log.Warning(e, "The state machine could not write its state for the comparison with other nodes.");
            End();
        }
    }
}
