using System.Buffers.Text;
using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Clients;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;
using Outcome = Raft.ReplicatedActors.Protocol.Outcome;

namespace Raft.ReplicatedActors.Inspection;

/// <summary>
/// Lists, resends and discards the messages and reminders whose handlers have failed: see <see cref="ActorInspector.Messages"/>.
/// Thread-safe.
/// </summary>
/// <example>
/// <code>
/// var page = await inspector.Messages.ListAsync(new() { Status = FailedMessageStatus.Parked });
/// foreach (var parked in page.Messages) await inspector.Messages.ResendAsync(parked.Kind, parked.Name, parked.Id);
/// </code>
/// </example>
public sealed class FailedMessages
{
    private static readonly Comparer<FailedInGroup> Order = Comparer<FailedInGroup>.Create((a, b) =>
        string.CompareOrdinal(a.Key, b.Key) is var order and not 0
            ? order
            : string.CompareOrdinal(a.Message.Lane, b.Message.Lane));

    private readonly ActorCatalog _catalog;
    private readonly Router _router;

    internal FailedMessages(ActorCatalog catalog, Router router) => (_catalog, _router) = (catalog, router);

    /// <summary>Lists failed messages. Those that only wait behind one are counted there.</summary>
    /// <param name="filter">Which ones; null for all.</param>
    /// <param name="after">The <see cref="FailedMessagePage.Next"/> of the previous page; empty for the first page.</param>
    /// <param name="limit">
    /// The maximum number of messages in the page, from 1 to <see cref="ActorInspector.MaxPage"/>. Large ones make it shorter.
    /// </param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="ArgumentException">The filter has a name without a kind, or no page gave this position.</exception>
    /// <exception cref="RaftClientException">A group did not answer.</exception>
    public async Task<FailedMessagePage> ListAsync(
        FailedMessageFilter? filter = null, string after = "", int limit = 100, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(limit, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(limit, ActorInspector.MaxPage);
        var query = new ActorQuery { Inboxes = QueryOf(filter ?? new(), after, limit) }.ToByteArray();
        var answers = await _router
            .CoverAsync([SlotRange.All(_router.Groups)], group => AskAsync(group, query, cancellationToken), cancellationToken)
            .ConfigureAwait(false);

        // Beyond the end of a page that has more, messages of its group would be missing.
        var end = answers.Where(one => one.Answer.HasMore).Select(one => one.Answer.Messages[^1]).Min(Order);
        var found = answers.SelectMany(one => one.Answer.Messages).Where(one => end is null || Order.Compare(one, end) <= 0)
            .DistinctBy(one => (one.Key, one.Message.Lane)).Order(Order).ToArray();
        var page = found[..Math.Min(limit, found.Length)];
        return new FailedMessagePage(
            [.. page.Select(FailedMessage.Of)], end is null && page.Length == found.Length ? null : PositionOf(page[^1]));
    }

    /// <summary>Has a message tried again at once, with all attempts of its policy. It does not wait for the handler.</summary>
    /// <param name="kind">The receiver's kind.</param>
    /// <param name="name">The receiver's name.</param>
    /// <param name="id">The message.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>False if the actor has no failed message with this id, perhaps because an attempt has just succeeded.</returns>
    /// <exception cref="RaftClientException">The group did not answer.</exception>
    public Task<bool> ResendAsync(string kind, string name, Guid id, CancellationToken cancellationToken = default) =>
        ResolveAsync(kind, name, new ResolveMessage { Id = ActorKey.Bytes(id) }, cancellationToken);

    /// <summary>
    /// Ends a message for good, as a refusal would: its sender gets its <c>ifRefused</c>, and the messages behind it go on.
    /// </summary>
    /// <inheritdoc cref="ResendAsync" path="/*[not(self::summary)]"/>
    public Task<bool> DiscardAsync(string kind, string name, Guid id, CancellationToken cancellationToken = default) =>
        ResolveAsync(kind, name, new ResolveMessage { Id = ActorKey.Bytes(id), IsDiscarded = true }, cancellationToken);

    private static ListInboxes QueryOf(FailedMessageFilter filter, string after, int limit)
    {
        if (filter is { Kind: null, Name: not null }) throw new ArgumentException("A name needs a kind.", nameof(filter));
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

    private async Task<(InboxPage, GroupSlots?)> AskAsync(int group, byte[] query, CancellationToken cancellationToken)
    {
        try
        {
            var answered = await _router.ClientOf(group).QueryAsync(query, ReadConsistency.Linearizable, cancellationToken)
                .ConfigureAwait(false);
            var page = InboxPage.Parser.ParseFrom(answered.Answer.Span);
            return (page, page.Slots);
        }
        catch (RequestRefusedException e) when (e.Message.Contains("of a newer version", StringComparison.Ordinal))
        {
            // The leader runs an earlier release, so its group has no inboxes.
            return (new InboxPage(), null);
        }
    }

    private async Task<bool> ResolveAsync(string kind, string name, ResolveMessage order, CancellationToken cancellationToken)
    {
        if (_catalog.FindSlotOf(kind, name) is not { } slot) return false;
        var command = _catalog.NewCommand();
        command.Call = new Call { Kind = kind, Name = name, Resolve = order };
        var applied = await _router.ProposeAsync(slot, command, key: null, cancellationToken).ConfigureAwait(false);
        return Outcome.Parser.ParseFrom(applied.Result.Span).HasResult;
    }
}
