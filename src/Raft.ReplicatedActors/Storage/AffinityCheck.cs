using System.Collections.Concurrent;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Storage;

/// <summary>
/// Compares where actors are with where this program would look for them. With other affinity keys it would find empty actors. It
/// changes no state of the group.
/// </summary>
/// <param name="catalog">The program's actors.</param>
/// <param name="group">The number of the group; null to check nothing.</param>
internal sealed class AffinityCheck(ActorCatalog catalog, int? group)
{
    /// <summary>If the program's function is this far behind, further actors are not checked.</summary>
    private const int MaxUnchecked = 1 << 20;

    private readonly ConcurrentQueue<(ActorKind Kind, string Name, SlotMap Owners)> _unchecked = new();
    private int _count;

    /// <summary>Runs the program's function away from the turn, so that it can't hold up the log.</summary>
    public Action<Action> RunElsewhere { get; init; } = static check => check();

    /// <summary>Adds to the number of actors that wait for that function.</summary>
    public Action<int> CountUnchecked { get; init; } = _ => { };

    /// <summary>The group has got an actor, while it has the slots that a map says.</summary>
    public void OnStored(string kind, string name, SlotMap owners)
    {
        var known = catalog.Find(kind);
        if (known is null) CheckName(kind);
        if (group is null || known is not { Misplaced: null }) return;
        if (known.AffinityKey is null)
        {
            Check(known, name, owners);
        }
        else if (Volatile.Read(ref _count) < MaxUnchecked)
        {
            CountUnchecked(1);
            _unchecked.Enqueue((known, name, owners));
            if (Interlocked.Increment(ref _count) == 1) RunElsewhere(CheckAll);
        }
    }

    /// <summary>Says why this node must not handle a message; null if it may.</summary>
    public string? ProblemOf(Call call) => catalog.Find(call.Kind) is not { } kind
        ? null
        : kind.Misplaced ?? (MayBeHere(call.Kind, call.Name)
            ? null
            : $"The sender and the leader of group {group} place {ActorKey.Of(call.Kind, call.Name)} differently: all processes "
                + $"need the same PlaceBy<{kind.Actor.Name}>.");

    /// <summary>Tells a client that is not a node where an actor is.</summary>
    /// <param name="actor">The actor.</param>
    /// <param name="groups">The number of groups in the data; 0 if there is none yet.</param>
    /// <param name="version">The version of the group.</param>
    public ActorLocation Locate(LocateActor actor, int groups, int version)
    {
        var kind = KindNames.Find(catalog, actor.Kind, actor.FullKind);
        var name = kind?.Name ?? actor.Kind;
        var location = new ActorLocation
        {
            Groups = groups == catalog.Groups && kind?.Misplaced is null ? groups : 0,
            Version = version,
            Kind = name,
            IsKnown = kind is not null,
            HasAffinity = kind?.AffinityKey is not null,
        };
        var local = actor.FullKind.Length > 0 ? StoredName.LocalOf(actor.FullKind) : actor.Kind;
        if (kind is null && catalog.Workers.HasInterface(local))
            location.Refused = $"{local} is a stateless worker, which runs in its caller's process, and this client has only its "
                + "interface: reference the project of its class, or add that with AddWorker<…>().";
        try
        {
            if (actor.Name.Length > 0) location.Group = Slot.FirstOwnerOf(location.Slot = catalog.SlotOf(name, actor.Name));
        }
        catch (ActorRefusedException e)
        {
            location.Refused = e.Message;
        }

        return location;
    }

    /// <summary>A generic class would find empty actors if it had been stored under its other name.</summary>
    private void CheckName(string stored)
    {
        foreach (var kind in catalog.Kinds)
        {
            if (KindNames.ProblemOf(kind, stored) is { } problem) kind.Misplaced ??= problem;
        }
    }

    private void CheckAll()
    {
        while (_unchecked.TryDequeue(out var actor))
        {
            Check(actor.Kind, actor.Name, actor.Owners);
            CountUnchecked(-1);
            if (Interlocked.Decrement(ref _count) == 0) return;
        }
    }

    private void Check(ActorKind known, string name, SlotMap owners)
    {
        var kind = known.Name;
        if (known.Misplaced is not null || (catalog.FindSlotOf(kind, name) is { } slot && owners.OwnerOf(slot) == group)) return;
        known.Misplaced = $"{ActorKey.Of(kind, name)} is stored in group {group}, where this program would not look for it. The "
            + $"affinity key of a kind that has actors can't change: restore PlaceBy<{known.Actor.Name}> as it was, and copy the "
            + "actors to a new kind.";
    }

    /// <summary>A sender begins with the first owner of a slot, and any slot can come to an added group.</summary>
    private bool MayBeHere(string kind, string name) =>
        catalog.FindSlotOf(kind, name) is { } slot
        && (group is null || group >= catalog.Groups || Slot.FirstOwnerOf(slot) == group);
}
