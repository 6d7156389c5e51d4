using Google.Protobuf;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Storage.Migrations;

/// <summary>
/// A command from before the version upgrade. What its handler wants to happen is done only when it has succeeded.
/// </summary>
/// <param name="catalog">The program's actors.</param>
/// <param name="call">The command.</param>
/// <param name="command">The command's place in the log.</param>
/// <param name="before">The actor before the command.</param>
/// <param name="version">The version of the group.</param>
internal sealed class ActorWork(ActorCatalog catalog, Call call, CommandContext command, ActorRecord before, int version)
{
    public ActorContext Context { get; } = new(call.Name, command, version) { IsReplayed = true };

    /// <summary>Does what the handler wants.</summary>
    /// <param name="state">The new state.</param>
    /// <returns>The actor after the command; null if it is deleted.</returns>
    /// <exception cref="ActorDefinitionException">The handler sent a message that its receiver does not handle.</exception>
    /// <exception cref="ArgumentOutOfRangeException">The delay of a reminder is negative.</exception>
    /// <exception cref="OverflowException">The delay of a reminder is too long.</exception>
    public ActorRecord? End(ReadOnlyMemory<byte> state)
    {
        try
        {
            return Perform(state);
        }
        catch
        {
            // Every version ignores a reminder that the actor does not have.
            var nothing = new Call { Kind = call.Kind, Name = call.Name, Reminder = "failed" };
            command.Void(new ActorEffect { Call = nothing }.ToByteArray());
            throw;
        }
    }

    private ActorRecord? Perform(ReadOnlyMemory<byte> state)
    {
        // All messages are written before the first one leaves: this can fail.
        var effects = new ActionEffects(catalog, catalog.LegacyCodec, call, version) { IsReplayed = true };
        var actions = Context.Actions.Select(action => (Action: action, Effect: effects.Of(action)?.ToByteArray())).ToArray();
        if (actions.Any(one => one.Effect is null && one.Action is not (CancelReminder or DeleteActor)))
            throw ActorContext.NotYet("What the handler asked of its context");
        var after = before with { State = state.ToArray() };
        var isDeleted = false;
        foreach (var (action, effect) in actions)
        {
            switch (action)
            {
                case SetReminder set:
                    Withdraw(after.EffectOf(set.Reminder));
                    after = after.With(
                        new Reminder(set.Reminder, command.Emit(effect, set.Delay), command.Time + set.Delay));
                    break;
                case CancelReminder drop:
                    Withdraw(after.EffectOf(drop.Reminder));
                    after = after.Without(drop.Reminder);
                    break;
                case DeleteActor: isDeleted = true; break;
                default: command.Emit(effect); break;
            }
        }

        if (!isDeleted) return after;
        foreach (var reminder in after.Reminders ?? []) command.Withdraw(reminder.Effect);
        return null;
    }

    private void Withdraw(Guid? effect)
    {
        if (effect is { } id) command.Withdraw(id);
    }
}
