using Google.Protobuf;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Storage;

/// <summary>Ends what is stored for awaited commands once nobody needs it, on every node.</summary>
/// <param name="store">The group's state.</param>
internal sealed class RecordApplier(ActorStore store)
{
    private static readonly ByteString TooLate = Outcomes.Failed("The handler that awaits the command has ended.").ToByteString();

    /// <summary>Forgets the answers that a caller has stored, and shuts out its earlier leaders.</summary>
    public void Release(CommandContext context, Call release)
    {
        store.Calls.ShutOut(release, withFormerOwners: store.Slots.IsPrepared);
        if (release.Releases.Count == 0 || store.Format < Formats.Records)
        {
            foreach (var id in release.Caller is null ? [] : release.Released.AsEnumerable()) store.Calls.Remove(id);
            return;
        }

        foreach (var call in release.Releases)
        {
            store.Calls.Remove(call.Id);
            if (store.Slots.Group is { } group && store.Slots.Owners.OwnerOf(call.Slot) != group) Send(context, [call]);
            else Release(context, call);
        }
    }

    /// <summary>The group finishes a handler that has awaited a command, so its message can't end before that.</summary>
    public bool MayDiscard(string actor, InboxMessage message) => !store.Records.IsOpenFor(actor, message);

    /// <summary>An operator has discarded a message.</summary>
    public void OnDiscarded(CommandContext context, string actor, InboxMessage message)
    {
        if (RecordOf(actor, message) is { } head) Send(context, store.Records.Drop(actor, head, context.Time));
    }

    /// <summary>Returns the answer to a command that was parked, if it has ended since.</summary>
    public ByteString AnswerOf(string actor, ByteString id) =>
        store.Records.Find(actor, id) is { Phase: RecordPhase.Closed } head ? head.Answer : ByteString.Empty;

    /// <summary>A firing that has ended half done outlasts its reminder, and the later firings, as a parked message.</summary>
    public void ReviewDisplaced(CommandContext context)
    {
        while (store.Inboxes.Displaced.TryDequeue(out var displaced))
        {
            var (actor, message) = displaced;
            if (RecordOf(actor, message) is not { IsHalfDone: true })
            {
                OnDiscarded(context, actor, message);
                continue;
            }

            var parked = new InboxMessage(message) { Lane = Lanes.Apart(message.Id), Status = InboxStatus.Parked, Due = 0 };
            store.Inboxes.Apply(actor, new InboxChange { Kept = parked });
        }
    }

    private static void Send(CommandContext context, IEnumerable<ReleasedCall> calls)
    {
        foreach (var call in calls) context.Emit(new ActorEffect { Call = Releases.ToOtherGroup([call]) }.ToByteArray());
    }

    private RecordHead? RecordOf(string actor, InboxMessage message) =>
        message.Record.IsEmpty ? null : store.Records.Find(actor, message.Record);

    private void Release(CommandContext context, ReleasedCall call)
    {
        if (call.IsDoubtful) store.Calls.Add(call.Id, TooLate, context.Time, call.Actor);
        if (ReceivedMessages.IdOf(call.FirstId) == Guid.Empty) return;
        var id = RecordIds.Of(RecordIds.IdentityOf(call.FirstId), call.Actor);
        void Park(InboxMessage parked) => store.Inboxes.Apply(call.Actor, new InboxChange { Kept = parked });
        Send(context, store.Records.OnForsaken(call.Actor, id, context.Time, call.IsUnheeded ? Park : null));
    }
}
