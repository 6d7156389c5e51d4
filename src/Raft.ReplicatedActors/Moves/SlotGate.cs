using Raft.Actors.Deciding;
using Raft.Actors.Protocol;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Moves;

/// <summary>Keeps out the messages for slots that the group does not have, and says where they are. Used on the turn.</summary>
/// <param name="scheduler">Where the handlers run.</param>
/// <param name="store">The group's state.</param>
internal sealed class SlotGate(HandlerScheduler scheduler, ActorStore store)
{
    private ClusterId? _repaired;

    /// <summary>Whether the group may lack a slot with which it began, or has begun with none.</summary>
    private bool MayLackSlots => store.Slots.IsPrepared || scheduler.Host.Group >= scheduler.Catalog.Groups;

    /// <summary>Until then, a recovered group may have forgotten that a slot has left, and hold outdated actors.</summary>
    public bool AreRepaired(ClusterId cluster)
    {
        if (cluster != _repaired && scheduler.Host.AreSlotsRepaired(cluster.Generation())) _repaired = cluster;
        return cluster == _repaired;
    }

    /// <summary>Returns the slot of an actor; null if it makes no difference here, or the name has none.</summary>
    public int? SlotOf(string kind, string name) =>
        MayLackSlots && store.Groups == scheduler.Catalog.Groups ? scheduler.Catalog.FindSlotOf(kind, name) : null;

    /// <summary>Refuses the query of an operator, or a listing, that would miss actors which are elsewhere.</summary>
    /// <returns>Whether the query goes on.</returns>
    public bool Accepts(IPendingQuery pending, ActorQuery query)
    {
        if ((query.Describe ?? query.Waits) is { } actor) return Accepts(pending, actor.Kind, actor.Name);
        if (query.List is not { FollowsMoves: false } || store.Slots.Moves == 0) return true;
        pending.Refuse(Redirects.Sentence);
        return false;
    }

    /// <summary>Refuses a query for an actor that is elsewhere.</summary>
    /// <returns>Whether the query goes on.</returns>
    public bool Accepts(IPendingQuery query, string kind, string name)
    {
        if (RedirectOf(SlotOf(kind, name)) is not { } redirect) return true;
        Redirects.Send(redirect, query.Refuse);
        return false;
    }

    /// <summary>
    /// Answers a command for an actor that is elsewhere. A refusal makes the client send a new command, so no other attempt of
    /// this one may take effect: none can after the slot has left, but one that is still on its way can before it arrives.
    /// </summary>
    /// <param name="leader">The leader, which has found no earlier attempt in the sessions.</param>
    /// <param name="command">The command.</param>
    /// <param name="call">Its message.</param>
    /// <param name="hasBegun">Whether this leader has begun its handler.</param>
    /// <returns>Whether the command goes on.</returns>
    public bool Accepts(IDecidingLeader leader, IPendingCommand command, Call call, bool hasBegun = false)
    {
        if (!MayLackSlots) return true;
        if (RedirectOf(SlotOf(call.Kind, call.Name)) is not { } redirect) return true;
        if (redirect.Next is null && command.IsRepeated) command.Overload();
        else Redirects.Send(Completed(redirect, leader, command, call, hasBegun), command.Refuse);
        return false;
    }

    /// <summary>Has the client wait and send the command again, as for a slot that has yet to arrive.</summary>
    public static void PutOff(IPendingCommand command)
    {
        if (command.IsRepeated) command.Overload();
        else Redirects.Send(new Redirect(), command.Refuse);
    }

    private Redirect Completed(Redirect redirect, IDecidingLeader leader, IPendingCommand command, Call call, bool hasBegun)
    {
        redirect.KeepsKeys = leader.KeepsKeysFrom(store.Slots.HandoffAt);
        redirect.IsRepeated = hasBegun || command.IsRepeated;
        redirect.MayHaveCalled = redirect.IsRepeated
            && scheduler.Catalog.FindHandler(call, isCommand: true, store.Version) is (_, { CanAwaitCommands: true });
        if (redirect.MayHaveCalled && !command.HasKey && call is { Effect.IsEmpty: true, CallId.IsEmpty: true })
            redirect.Identity = call.Identity.Length > 0 ? call.Identity : command.Identity ?? "";
        return redirect;
    }

    /// <returns>Null if the group has the slot.</returns>
    private Redirect? RedirectOf(int? asked)
    {
        if (scheduler.Host.Group is not { } group) return null;
        if (asked is not { } slot) return store.Groups == 0 && MayLackSlots ? new Redirect() : null;

        var owners = store.Slots.Owners;
        var next = (int)owners[slot];
        if (owners.OwnerOf(slot) == group) return null;
        if (next == 0) return new Redirect();

        var redirect = new Redirect
        {
            Next = new SlotMove { Slots = owners.RunAround(slot).ToSpan(), Target = next },
            IsUnderWay = SlotRange.Of(store.Slots.Outgoing?.Slots).Contains(slot),
            Hint = scheduler.Host.Routes?.Around(slot) is { } hint && hint.Target > next ? hint : null,
        };

        // Slots that are under way lie just before those that have gone to the same group.
        if (!redirect.IsUnderWay && SlotRange.Of(store.Slots.Outgoing?.Slots) is { Count: > 0 } outgoing)
        {
            var side = slot < outgoing.First ? new SlotRange(0, outgoing.First) : new SlotRange(outgoing.End, Slot.MaxCount);
            redirect.Next.Slots = owners.RunAround(slot).Within(side).ToSpan();
        }

        return redirect;
    }
}
