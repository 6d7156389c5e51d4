using Google.Protobuf;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Events;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Kinds;

/// <summary>Writes what a handler sends.</summary>
/// <param name="catalog">The program's actors.</param>
/// <param name="codec">Writes the messages.</param>
/// <param name="call">The command that the handler got.</param>
/// <param name="version">The version of the group.</param>
internal readonly struct ActionEffects(ActorCatalog catalog, IRaftCodec codec, Call call, int version)
{
    /// <summary>Whether every node runs the handler, and so must write what earlier releases write: no full names.</summary>
    public bool IsReplayed { get; init; }

    /// <summary>Returns the effect of an action; null if it has none.</summary>
    /// <exception cref="ActorDefinitionException">The receiver does not handle the message.</exception>
    /// <exception cref="ActorRefusedException">The receiver's name has no affinity key.</exception>
    public ActorEffect? Of(ActorAction action) => action switch
    {
        TellActor tell => new ActorEffect { Call = CallOf(catalog.KindOf(tell.Actor), tell) },
        SetReminder set => new ActorEffect { Call = Own(set.Message, set.Reminder) },
        IEmitEffect emit => new ActorEffect
        {
            Emitted = emit.StoredName.Short,
            Qualified = IsReplayed ? null : EventType.Of(emit.Type).QualifiedFor(catalog.Find(call.Kind)!.Actor),
            Payload = UnsafeByteOperations.UnsafeWrap(emit.Write(codec)),
        },
        _ => null,
    };

    /// <summary>A command to the actor itself.</summary>
    public Call Own(ICommand message, string reminder = "")
    {
        var sent = catalog.Find(call.Kind)!.CallOf(codec, call.Name, message, isQualified: !IsReplayed);
        (sent.Reminder, sent.Version) = (reminder, version);
        return sent;
    }

    private Call CallOf(ActorKind kind, TellActor tell)
    {
        // A message without a group could never be delivered.
        _ = kind.AffinityKeyOf(tell.Name);
        var sent = kind.CallOf(codec, tell.Name, tell.Message, isQualified: !IsReplayed);
        sent.Version = version;
        if (tell.IfRefused is { } back) sent.IfRefused = Own(back);
        return sent;
    }
}
