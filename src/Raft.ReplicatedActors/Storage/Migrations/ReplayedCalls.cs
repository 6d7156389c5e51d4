using Google.Protobuf;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Storage.Migrations;

/// <summary>
/// Applies the entries before the version upgrade, which have the commands themselves: every node runs their handlers on its
/// turn, as earlier releases do. After each command it has the new state of the actor as bytes, so one that fails leaves no
/// trace.
/// </summary>
/// <param name="store">The group's state.</param>
/// <param name="catalog">The program's actors.</param>
/// <param name="maxActive">The number of actors that are kept as objects.</param>
/// <param name="services">The services for the constructors of actors.</param>
/// <param name="onFailure">Called when a handler fails, with the exception and the actor.</param>
internal sealed class ReplayedCalls(
    ActorStore store, ActorCatalog catalog, int maxActive, IServiceProvider? services, Action<Exception, string> onFailure)
{
    private readonly ActiveActors _active = new(maxActive, instance => _ = instance.EndAsync(onFailure));

    /// <exception cref="InvalidOperationException">The handler is asynchronous; a refusal would undo its past work.</exception>
    public Outcome Handle(CommandContext context, Call call, bool isSkipped)
    {
        if (!store.Received.IsNew(call)) return Outcomes.Done(default);

        // The version is raised in one group after the other. An actor of a group that has it may send a new command already.
        if (call.Version > store.Version) store.Begin(store.Groups, call.Version);
        var key = ActorKey.Of(call.Kind, call.Name);
        var exists = store.Actors.TryGetValue(ref key, out var record);
        if (call.Reminder.Length > 0)
        {
            // A reminder that was replaced or removed after its command was sent.
            if (record.EffectOf(call.Reminder) != ReceivedMessages.IdOf(call.Effect)) return Outcomes.Done(default);
            record = record.Without(call.Reminder);
            store.Actors.Set(call.Kind, key, record);
        }

        var found = catalog.FindHandler(call, isCommand: true, store.Version);
        context.CommandType = found?.Handler.Name;
        var outcome = isSkipped ? Outcomes.Refused("An operator had the command skipped.")
            : found is not (var kind, var handler) ? Outcomes.Unknown(call, store.Version)
            : handler.IsAsynchronous ? throw new InvalidOperationException(
                $"the log has {call.Type} from an earlier release, and this program handles it asynchronously; upgrade all nodes "
                + "with the handlers as they were, and change them afterwards")
            : Run(kind, key, exists ? record : null, keeps: true, actor =>
            {
                var work = new ActorWork(catalog, call, context, record, store.Version);
                actor.EnterReplayed(work.Context);
                var result = handler.Handle(catalog.LegacyCodec, actor, call.Message.Memory, work.Context);
                if (work.End(actor.Save(catalog.LegacyCodec)) is { } kept) store.Actors.Set(kind.Name, key, kept);
                else store.Actors.Remove(kind.Name, key);
                return result;
            });
        if (store.Actors.Find(key) is null) _active.Forget(key);
        else if (!exists) store.OnCreated(call.Kind, call.Name);
        store.Recent.Add(context, key, found?.Handler.Name ?? call.Type, call, outcome.OutcomeCase);
        if (outcome.OutcomeCase != Outcome.OutcomeOneofCase.Result && call.IfRefused is { } back)
            context.Emit(new ActorEffect { Call = back }.ToByteArray());
        return outcome;
    }

    /// <summary>Answers a query at once, for a state machine that no node runs.</summary>
    public Outcome Ask(Call call)
    {
        if (catalog.FindHandler(call, isCommand: false, store.Version) is not (var kind, var handler))
            return Outcomes.Unknown(call, store.Version);
        if (handler.IsAsynchronous || handler.NeedsContext)
            return Outcomes.Refused($"Only a running node can answer {call.Type}.");
        var key = ActorKey.Of(call.Kind, call.Name);
        return Run(kind, key, store.Actors.Find(key), keeps: false, actor =>
            handler.Handle(catalog.LegacyCodec, actor, call.Message.Memory, context: null));
    }

    /// <summary>Ends all objects.</summary>
    public void Clear() => _active.Clear();

    /// <summary>Runs a handler. If it throws, the actor is read from its bytes the next time.</summary>
    private Outcome Run(
        ActorKind kind, string key, ActorRecord? record, bool keeps, Func<ReplicatedActor, ReadOnlyMemory<byte>> handle)
    {
        var instance = keeps ? _active.Take(key) : null;
        try
        {
            if (instance is null)
            {
                instance = kind.Factory.Create(services);
                if (record is { } stored) instance.Actor.Load(catalog.LegacyCodec, stored.State);
            }

            var result = handle(instance.Actor);
            if (keeps && record is not null)
            {
                _active.Add(key, instance);
                instance = null;
            }

            return Outcomes.Done(result);
        }
        catch (ActorRefusedException e)
        {
            return Outcomes.Refused(e.Message);
        }
        catch (Exception e) when (e is not (OutOfMemoryException or InsufficientExecutionStackException))
        {
            // The user's code may throw anything. A lack of memory, however, is this node's alone.
            onFailure(e, key);
            return Outcomes.Failed(kind.Name, e);
        }
        finally
        {
            _ = instance?.EndAsync(onFailure);
        }
    }
}
