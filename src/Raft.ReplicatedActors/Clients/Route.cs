using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Requests;

namespace Raft.ReplicatedActors.Clients;

/// <summary>
/// The way of one request to the group that has its slot. It follows redirects, and waits while the slot moves.
/// </summary>
/// <param name="router">The process's clients and routes.</param>
/// <param name="retry">How to wait.</param>
/// <param name="slot">The slot.</param>
internal sealed class Route(Router router, SlotRetryOptions retry, int slot)
{
    private SlotWait? _wait;
    private bool _hasKey;

    /// <summary>Whether the request goes from each owner to the next, and leaves none out for a route or a hint.</summary>
    private bool _isExact;

    /// <summary>The group that a route has named although the slot has not been there; 0 for none.</summary>
    private int _wrong;

    /// <summary>The group that gets the next attempt, or has answered.</summary>
    public int Group { get; private set; } = router.Routes.Owners.OwnerOf(slot);

    /// <summary>Whether the replica of this process may answer a linearizable query.</summary>
    public bool MayStayHere { get; init; }

    /// <summary>
    /// A key stays in the group that has applied its command. So a command with a key visits each former owner that may still
    /// remember it, and its bytes stay the same.
    /// </summary>
    public async Task<Applied<ReadOnlyMemory<byte>>> ProposeAsync(
        ActorCommand command, IdempotencyKey? key, CancellationToken cancellationToken)
    {
        if (key is not null) (_hasKey, _isExact, Group) = (true, true, router.Routes.KeeperOf(slot));
        var (mayHaveCalled, identity) = (false, "");
        try
        {
            while (true)
            {
                try
                {
                    var group = router.ClientOf(Group);
                    var applied = await (key is { } repeatable
                        ? ProposeWithKeyAsync(group, command, repeatable, cancellationToken)
                        : group.ProposeAsync(command.ToByteArray(), cancellationToken)).ConfigureAwait(false);
                    OnAnswered();
                    return applied;
                }
                catch (RequestRefusedException e) when (Redirects.Of(e) is { } redirect)
                {
                    mayHaveCalled |= redirect.MayHaveCalled;
                    if (key is null) command.Call.IsRepeated |= redirect.IsRepeated;
                    if (identity.Length == 0 && redirect.Identity.Length > 0) (identity, _isExact) = (redirect.Identity, true);
                    if (identity.Length > 0 && !redirect.IsUnderWay) command.Call.Identity = identity;
                    await FollowAsync(redirect, cancellationToken).ConfigureAwait(false);
                }
            }
        }
        catch (RaftClientException e) when (mayHaveCalled && e is not OutcomeUnknownException)
        {
            throw new OutcomeUnknownException(
                $"A move has interrupted the command; the commands that its handler awaited may have taken effect. {e.Message}");
        }
    }

    public async Task<Answered<ReadOnlyMemory<byte>>> QueryAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                var group = router.ClientOf(Group);
                var answered = await (MayStayHere && group is IReplicaClient near
                    ? near.QueryNearbyAsync(query, cancellationToken)
                    : group.QueryAsync(query, consistency, cancellationToken)).ConfigureAwait(false);
                if (consistency != ReadConsistency.Stale) OnAnswered();
                return answered;
            }
            catch (RequestRefusedException e) when (Redirects.Of(e) is { } redirect)
            {
                await FollowAsync(redirect, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>
    /// A key belongs to its user and to the bytes of its command, which no build may change. So the rest goes beside them.
    /// </summary>
    private static Task<Applied<ReadOnlyMemory<byte>>> ProposeWithKeyAsync(
        IRaftClient group, ActorCommand command, IdempotencyKey key, CancellationToken cancellationToken)
    {
        var (call, plain) = (command.Call, command.Clone());
        key = key.OwnedBy(RequestValues.Parse(call.Request)?.Owner);
        var beside = new CommandMetadata { ShapeId = call.ShapeId, Shape = call.Shape, Request = call.Request };
        (plain.Call.ShapeId, plain.Call.Shape, plain.Call.Request) = (0, ByteString.Empty, ByteString.Empty);
        return group is IMetadataClient client
            ? client.ProposeAsync(plain.ToByteArray(), key, new(beside.ToByteArray(), !call.Request.IsEmpty), cancellationToken)
            : group.ProposeAsync(plain.ToByteArray(), key, cancellationToken);
    }

    /// <summary>After a restore, routes can be ahead of the groups.</summary>
    private void OnAnswered()
    {
        if (_wrong > Group) router.Routes.Replace(new SlotMap());
    }

    private Task FollowAsync(Redirect redirect, CancellationToken cancellationToken)
    {
        if (redirect is { Next: { } next, IsUnderWay: false })
        {
            if (_hasKey && !redirect.KeepsKeys) router.Routes.OnKeysForgotten(Group, slot, next);
            var known = _isExact ? next : redirect.Hint ?? next;
            router.Routes.Learn(known);
            Group = known.Target;
            return Task.CompletedTask;
        }

        // The node is behind, or the route was wrong. The first owner knows the way in any case.
        if (redirect.Next is null)
            (_wrong, _isExact, Group) = (Group, true, _hasKey ? router.Routes.KeeperOf(slot) : Slot.FirstOwnerOf(slot));
        return (_wait ??= retry.Begin()).PauseAsync(cancellationToken);
    }
}
