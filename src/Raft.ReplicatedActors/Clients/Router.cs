using Google.Protobuf;
using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors.Kinds;
using Raft.ReplicatedActors.Protocol;

namespace Raft.ReplicatedActors.Clients;

/// <summary>Sends requests to the groups that have their slots. Thread-safe.</summary>
/// <param name="count">The number of first groups.</param>
/// <param name="clientOf">Returns the client of a group.</param>
/// <param name="retry">How to wait for slots that are moving.</param>
internal sealed class Router(GroupCount count, Func<int, IRaftClient> clientOf, SlotRetryOptions retry)
{
    public SlotRoutes Routes { get; init; } = new();

    /// <summary>The budget that large pages draw on.</summary>
    public HeapBudget Heap { get; init; } = HeapBudget.OfProcess;

    public GroupCount Count => count;

    public SlotRetryOptions Retry => retry;

    /// <summary>The limit of a command. That of an answer is higher.</summary>
    public int MaxCommandBytes { get; init; } = 384 << 10;

    /// <summary>How many bytes fit into any message beside its other fields.</summary>
    public int PartBytes => MaxCommandBytes / 4 * 3;

    /// <summary>The number of first groups.</summary>
    public int Groups => count.Value;

    /// <summary>The groups that have slots, as far as this process knows, in order.</summary>
    public IEnumerable<int> Owners =>
        Routes.Owners.OwnersIn(SlotRange.All(Groups)).Select(run => run.Owner).Union(Enumerable.Range(0, Groups)).Order();

    /// <summary>Waits on the clock of the process.</summary>
    public Task PauseAsync(TimeSpan time) => retry.Pause(time, CancellationToken.None);
    public IRaftClient ClientOf(int group) => clientOf(group);

    public Task<Applied<ReadOnlyMemory<byte>>> ProposeAsync(
        int slot, ActorCommand command, IdempotencyKey? key, CancellationToken cancellationToken) =>
        new Route(this, retry, slot).ProposeAsync(command, key, cancellationToken);

    public Task<Answered<ReadOnlyMemory<byte>>> QueryAsync(
        int slot, ReadOnlyMemory<byte> query, ReadConsistency consistency, CancellationToken cancellationToken) =>
        new Route(this, retry, slot).QueryAsync(query, consistency, cancellationToken);

    /// <summary>Asks a query, and also returns the group that has answered.</summary>
    public async Task<(int Group, Answered<ReadOnlyMemory<byte>> Answered)> LocateAsync(
        int slot, ActorQuery query, ReadConsistency consistency, CancellationToken cancellationToken)
    {
        var route = new Route(this, retry, slot);
        var answered = await route.QueryAsync(query.ToByteArray(), consistency, cancellationToken).ConfigureAwait(false);
        return (route.Group, answered);
    }

    /// <summary>Asks groups until each of some slots was in a group when that answered.</summary>
    /// <param name="wanted">The slots.</param>
    /// <param name="ask">Asks a group. It returns the answer, and the group's slots if it takes part in moves.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>The answers, each with those of the wanted slots that it stands for.</returns>
    /// <exception cref="RaftClientException">A group did not answer, or slots did not arrive in time.</exception>
    public async Task<List<(int Group, T Answer, List<SlotRange> Slots)>> CoverAsync<T>(
        List<SlotRange> wanted, Func<int, Task<(T Answer, GroupSlots? Slots)>> ask, CancellationToken cancellationToken)
    {
        var (answers, wait) = (new List<(int, T, List<SlotRange>)>(), retry.Begin());
        for (var asked = OwnersOf(wanted); asked.Length > 0;)
        {
            var answered = await Task.WhenAll(asked.Select(ask)).ConfigureAwait(false);
            foreach (var (group, (answer, slots)) in asked.Zip(answered))
            {
                if (slots is not null) Routes.Learn(slots);
                (var here, wanted) = Divide(wanted, group, slots);
                if (here.Count > 0) answers.Add((group, answer, here));
            }

            var (before, now) = (asked, OwnersOf(wanted));
            if (now.Length > 0 && !now.Except(before).Any()) await wait.PauseAsync(cancellationToken).ConfigureAwait(false);
            asked = now;
        }

        return answers;
    }

    /// <summary>
    /// Like <see cref="CoverAsync"/>, but tells each group which slots it may answer for. So no slot is in two answers, even if
    /// it moves from one group to another between them.
    /// </summary>
    public async Task<List<(int Group, T Answer, List<SlotRange> Slots)>> PartitionAsync<T>(
        List<SlotRange> wanted, Func<int, List<SlotRange>, Task<(T, GroupSlots?)>> ask, CancellationToken cancellationToken)
    {
        var (answers, wait) = (new List<(int, T, List<SlotRange>)>(), retry.Begin());
        while (wanted.Count > 0)
        {
            var shares = wanted.SelectMany(Routes.Owners.OwnersIn).GroupBy(run => run.Owner, run => run.Slots).ToArray();
            var answered = await Task.WhenAll(shares.Select(share => ask(share.Key, [.. share]))).ConfigureAwait(false);
            (wanted, var isUnderWay) = ([], false);
            foreach (var (share, (answer, slots)) in shares.Zip(answered))
            {
                if (slots is not null) Routes.Learn(slots);
                var (here, elsewhere) = Divide([.. share], share.Key, slots);
                if (here.Count > 0) answers.Add((share.Key, answer, here));
                wanted.AddRange(elsewhere);
                isUnderWay |= OwnersOf(elsewhere).Contains(share.Key);
            }

            if (isUnderWay) await wait.PauseAsync(cancellationToken).ConfigureAwait(false);
        }

        return answers;
    }

    /// <summary>Like <see cref="CoverAsync"/>, but can do without the slots of groups that don't answer.</summary>
    /// <param name="wanted">The slots.</param>
    /// <param name="ask">Asks a group.</param>
    /// <param name="isPartial">Whether a silent group is left out, instead of failing the call.</param>
    /// <param name="stop">Stops waiting.</param>
    public async Task<((int Group, T Answer)[] Answers, int[] Silent)> ListAsync<T>(
        List<SlotRange> wanted, Func<int, CancellationToken, Task<(T, GroupSlots?)>> ask, bool isPartial, CancellationToken stop)
        where T : class
    {
        // Slots on their way to a silent group never arrive, so they count as their target's. No other request may learn that.
        var router = isPartial ? new Router(count, clientOf, retry) : this;
        if (isPartial) router.Routes.Replace(Routes.Owners);
        async Task<(T?, GroupSlots?)> AskAsync(int group)
        {
            if (!isPartial) return await ask(group, stop).ConfigureAwait(false);
            using var late = CancellationTokenSource.CreateLinkedTokenSource(stop);
            late.CancelAfter(GroupPoll.Timeout);
            try
            {
                var (answer, slots) = await ask(group, late.Token).ConfigureAwait(false);
                return (answer, new GroupSlots { Owners = slots?.Owners });
            }
            catch (Exception e) when (e is RaftUnavailableException or OverloadedException or OperationCanceledException)
            {
                stop.ThrowIfCancellationRequested();
                return (null, new GroupSlots { Owners = router.Routes.Owners.ToRuns() });
            }
        }

        var all = await router.CoverAsync(wanted, AskAsync, stop).ConfigureAwait(false);
        return (
            [.. all.Where(one => one.Answer is not null).Select(one => (one.Group, one.Answer!))],
            [.. all.Where(one => one.Answer is null).Select(one => one.Group).Distinct().Order()]);
    }

    /// <summary>Divides slots into those that a group has, and the others.</summary>
    public static (List<SlotRange> Here, List<SlotRange> Elsewhere) Divide(List<SlotRange> wanted, int group, GroupSlots? slots)
    {
        var (owners, here, elsewhere) = (SlotMap.Of(slots?.Owners), new List<SlotRange>(), new List<SlotRange>());
        foreach (var (run, owner) in wanted.SelectMany(owners.OwnersIn)) (owner == group ? here : elsewhere).Add(run);
        return (here, elsewhere);
    }

    private int[] OwnersOf(List<SlotRange> slots) =>
        [.. slots.SelectMany(Routes.Owners.OwnersIn).Select(run => run.Owner).Distinct().Order()];
}
