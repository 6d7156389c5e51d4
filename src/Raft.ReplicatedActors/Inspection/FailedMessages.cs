using System.Buffers.Text;
using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Inspection;

/// <summary>
/// Lists, resends and discards the messages and reminders whose handlers have failed: see <see cref="ActorInspector.Messages"/>.
/// Thread-safe.
/// </summary>
/// <example>
/// <code>
/// var page = await inspector.Messages.ListAsync(new() { Status = FailedMessageStatus.Parked });
/// await inspector.Messages.ResendAllAsync(new() { Kind = "Account", Status = FailedMessageStatus.Parked });
/// </code>
/// </example>
public sealed class FailedMessages
{
    /// <summary>The number of orders that are under way at a time.</summary>
    private const int OrdersPerPage = 100;

    private static readonly Comparer<FailedInGroup> Order = Comparer<FailedInGroup>.Create((a, b) =>
        string.CompareOrdinal(a.Key, b.Key) is var order and not 0
            ? order
            : string.CompareOrdinal(a.Message.Lane, b.Message.Lane));

    private readonly ActorCatalog _catalog;
    private readonly Router _router;
    private readonly KnownKinds _kinds;

    internal FailedMessages(ActorCatalog catalog, Router router) =>
        (_catalog, _router, _kinds) = (catalog, router, new KnownKinds(catalog, router));

    /// <summary>Names a group that a list leaves out; null if the list fails instead.</summary>
    internal Func<int, string>? NameOfSilent { get; init; }

    /// <summary>Lists failed messages. Those that only wait behind one are counted there.</summary>
    /// <param name="filter">Which ones; null for all.</param>
    /// <param name="after">The <see cref="FailedMessagePage.Next"/> of the previous page; empty for the first page.</param>
    /// <param name="limit">
    /// The maximum number of messages in the page, from 1 to <see cref="ActorInspector.MaxPage"/>. Large ones make it shorter.
    /// </param>
    /// <param name="consistency">
    /// How recent the list must be. <see cref="ReadConsistency.Stale"/> needs no leader, and wakes no idle group.
    /// </param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="ArgumentException">
    /// The filter has a name without a kind, or an undefined status; or no page has returned this position.
    /// </exception>
    /// <exception cref="ActorDefinitionException">There is no such kind.</exception>
    /// <exception cref="RaftClientException">
    /// A group did not answer; see <see cref="ActorInspector.WithPartialLists"/>.
    /// </exception>
    public async Task<FailedMessagePage> ListAsync(
        FailedMessageFilter? filter = null,
        string after = "",
        int limit = 100,
        ReadConsistency consistency = ReadConsistency.Linearizable,
        CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(limit, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(limit, ActorInspector.MaxPage);
        var query = QueryOf(filter ??= new(), after, limit);
        var page = await PageAsync(filter, query, consistency, NameOfSilent is not null, cancellationToken).ConfigureAwait(false);
        if (filter.Kind is { } kind && page is { Messages: [], SilentGroups: [] })
            await _kinds.RequireAsync(kind, cancellationToken).ConfigureAwait(false);
        return page;
    }

    /// <summary>Has a message tried again at once, with all attempts of its policy. It does not wait for the handler.</summary>
    /// <param name="kind">The receiver's kind.</param>
    /// <param name="name">The receiver's name.</param>
    /// <param name="id">The message.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>False if the actor has no failed message with this id, perhaps because an attempt has just succeeded.</returns>
    /// <exception cref="ActorDefinitionException">There is no such kind.</exception>
    /// <exception cref="RaftClientException">The group did not answer, or refused.</exception>
    public Task<bool> ResendAsync(string kind, string name, Guid id, CancellationToken cancellationToken = default) =>
        ResolveAsync(kind, name, id, discards: false, cancellationToken);

    /// <summary>
    /// Ends a message for good: its sender gets its <c>ifRefused</c>, and the messages behind it go on. It is refused while an
    /// attempt runs that has awaited a command.
    /// </summary>
    /// <inheritdoc cref="ResendAsync" path="/*[not(self::summary)]"/>
    public Task<bool> DiscardAsync(string kind, string name, Guid id, CancellationToken cancellationToken = default) =>
        ResolveAsync(kind, name, id, discards: true, cancellationToken);

    /// <summary>Resends the messages that a filter lists, a page at a time. One that fails again is not resent twice.</summary>
    /// <param name="filter">Which ones.</param>
    /// <param name="after">The <see cref="ResolvedMessages.Next"/> of a call that has reached its limit; otherwise empty.</param>
    /// <param name="limit">The maximum number of messages, from 1.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="ArgumentException">As in <see cref="ListAsync"/>. Nothing was changed.</exception>
    /// <exception cref="ActorDefinitionException">There is no such kind. Nothing was changed.</exception>
    /// <exception cref="RaftClientException">A group did not answer, or refused. Some messages may be done.</exception>
    public Task<ResolvedMessages> ResendAllAsync(
        FailedMessageFilter filter, string after = "", int limit = int.MaxValue, CancellationToken cancellationToken = default) =>
        ResolveAllAsync(filter, after, limit, discards: false, cancellationToken);

    /// <summary>
    /// Discards the messages that a filter lists, a page at a time. Those behind them go on, and are kept if they fail too. The
    /// filter needs a status.
    /// </summary>
    /// <inheritdoc cref="ResendAllAsync" path="/*[not(self::summary)]"/>
    public Task<ResolvedMessages> DiscardAllAsync(
        FailedMessageFilter filter, string after = "", int limit = int.MaxValue, CancellationToken cancellationToken = default) =>
        ResolveAllAsync(filter, after, limit, discards: true, cancellationToken);

    private static ListInboxes QueryOf(FailedMessageFilter filter, string after, int limit)
    {
        if (filter is { Kind: null, Name: not null }) throw new ArgumentException("A name needs a kind.", nameof(filter));
        if (filter.Status is { } given && !Enum.IsDefined(given))
            throw new ArgumentException($"The status is {given}; use a FailedMessageStatus or null.", nameof(filter));
        var position = PositionIn(after);
        var list = new ListInboxes
        {
            Prefix = filter.Kind is null ? "" : ActorKey.Of(filter.Kind, filter.Name ?? ""),
            IsExact = filter.Name is not null,
            AfterKey = position.AfterKey,
            AfterLane = position.AfterLane,
            Limit = limit,
        };
        if (filter.Status is { } status) list.Status = (InboxStatus)status;
        return list;
    }

    private static string PositionOf(FailedInGroup last) =>
        Base64Url.EncodeToString(new ListInboxes { AfterKey = last.Key, AfterLane = last.Message.Lane }.ToByteArray());

    private static ListInboxes PositionIn(string after)
    {
        try
        {
            var position = ListInboxes.Parser.ParseFrom(Base64Url.DecodeFromChars(after));
            return after.Length == 0 || position.AfterLane.Length > 0 ? position : throw new FormatException();
        }
        catch (Exception e) when (e is FormatException or InvalidProtocolBufferException)
        {
            throw new ArgumentException("The position is not one that a page of failed messages has returned.", nameof(after));
        }
    }

    /// <summary>Only a build that has a kind knows where its actors are placed.</summary>
    private List<SlotRange> SlotsOf(FailedMessageFilter filter) =>
        filter is not { Kind: { } kind, Name: { } name } || _catalog.Find(kind) is null ? [SlotRange.All(_router.Groups)]
        : _catalog.FindSlotOf(kind, name) is { } slot ? [new SlotRange(slot, slot + 1)]
        : [];

    private async Task<FailedMessagePage> PageAsync(
        FailedMessageFilter filter, ListInboxes list, ReadConsistency consistency, bool isPartial, CancellationToken stop)
    {
        await _catalog.Count.RequireAsync(stop).ConfigureAwait(false);
        var (answers, silent) = await _router
            .ListAsync(SlotsOf(filter), (group, late) => AskAsync(group, list, consistency, late), isPartial, stop)
            .ConfigureAwait(false);

        // Beyond the end of a page that has more, messages of its group would be missing.
        var end = answers.Where(one => one.Answer.HasMore).Select(one => one.Answer.Messages[^1]).Min(Order);
        var found = answers.SelectMany(one => one.Answer.Messages).Where(one => end is null || Order.Compare(one, end) <= 0)
            .DistinctBy(one => (one.Key, one.Message.Lane)).Order(Order).ToArray();
        var page = found[..Math.Min(list.Limit, found.Length)];
        var next = end is null && page.Length == found.Length ? null : PositionOf(page[^1]);
        return new([.. page.Select(FailedMessage.Of)], next) { SilentGroups = [.. silent.Select(one => NameOfSilent!(one))] };
    }

    private async Task<(InboxPage, GroupSlots?)> AskAsync(
        int group, ListInboxes list, ReadConsistency consistency, CancellationToken cancellationToken)
    {
        var query = new ActorQuery { Inboxes = list };
        var page = await _router.ClientOf(group).AskAsync(query, InboxPage.Parser, consistency, cancellationToken)
            .ConfigureAwait(false);
        return (page, page.Slots);
    }

    private async Task<ResolvedMessages> ResolveAllAsync(
        FailedMessageFilter filter, string after, int limit, bool discards, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(filter);
        ArgumentNullException.ThrowIfNull(after);
        ArgumentOutOfRangeException.ThrowIfLessThan(limit, 1);
        await _catalog.Count.RequireAsync(cancellationToken).ConfigureAwait(false);
        if (filter.Kind is { } kind) await _kinds.RequireAsync(kind, cancellationToken).ConfigureAwait(false);
        if (discards && filter.Status is null)
            throw new ArgumentException(
                "Set the filter's Status, such as Parked: retrying and waiting messages may yet succeed.", nameof(filter));
        var done = new ResolvedMessages(Count: 0, after);
        while (done.Next is { } next && limit > 0)
        {
            var list = QueryOf(filter, next, Math.Min(limit, OrdersPerPage));
            var page = await PageAsync(filter, list, ReadConsistency.Linearizable, isPartial: false, cancellationToken)
                .ConfigureAwait(false);
            var orders = page.Messages.Select(one => OrderAsync(one.Kind, one.Name, one.Id, discards, cancellationToken));
            var found = await Task.WhenAll(orders).ConfigureAwait(false);
            done = new ResolvedMessages(done.Count + found.Count(isFound => isFound), page.Next);
            limit -= found.Length;
        }

        return done;
    }

    private async Task<bool> ResolveAsync(string kind, string name, Guid id, bool discards, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(kind);
        ArgumentNullException.ThrowIfNull(name);
        await _catalog.Count.RequireAsync(cancellationToken).ConfigureAwait(false);
        await _kinds.RequireAsync(kind, cancellationToken).ConfigureAwait(false);
        return await OrderAsync(kind, name, id, discards, cancellationToken).ConfigureAwait(false);
    }

    private async Task<bool> OrderAsync(string kind, string name, Guid id, bool discards, CancellationToken cancellationToken)
    {
        if (_catalog.FindSlotOf(kind, name) is not { } slot) return false;
        var command = _catalog.NewCommand();
        command.Call = new Call { Kind = kind, Name = name, Resolve = new() { Id = ActorKey.Bytes(id), IsDiscarded = discards } };
        var applied = await _router.ProposeAsync(slot, command, key: null, cancellationToken).ConfigureAwait(false);
        var outcome = Outcome.Parser.ParseFrom(applied.Result.Span);
        if (!outcome.HasResult) throw new RequestRefusedException(outcome.Refused + outcome.Failed);
        if (ResolvedMessage.Parser.ParseFrom(outcome.Result).IsFound) return true;
        if (_catalog.Find(kind) is null) await RequireGoneAsync(kind, name, id, cancellationToken).ConfigureAwait(false);
        return false;
    }

    /// <summary>The order for an actor of a kind that this build lacks goes to the wrong group if the kind was placed.</summary>
    private async Task RequireGoneAsync(string kind, string name, Guid id, CancellationToken cancellationToken)
    {
        var filter = new FailedMessageFilter { Kind = kind, Name = name };
        for (var after = ""; after is not null;)
        {
            var list = QueryOf(filter, after, ActorInspector.MaxPage);
            var page = await PageAsync(filter, list, ReadConsistency.Linearizable, isPartial: false, cancellationToken)
                .ConfigureAwait(false);
            if (page.Messages.Any(message => message.Id == id))
                throw new RequestRefusedException(
                    $"This build has no {kind}, so it can't reach the group of this actor. Use a build that has the kind.");
            after = page.Next;
        }
    }
}
