using System.Text;
using Google.Protobuf;
using Raft.Actors.StateMachines;
using Raft.ReplicatedActors.Activations.Calls;
using Raft.ReplicatedActors.Activations.Handlers;
using Raft.ReplicatedActors.Events;
using Raft.ReplicatedActors.Moves;
using Raft.ReplicatedActors.Protocol;
using Raft.ReplicatedActors.Reads;
using Raft.ReplicatedActors.Storage;

namespace Raft.ReplicatedActors.Machine;

/// <summary>Sorts the queries that a node gets, and passes on those that are not answered at once. Used on the turn.</summary>
internal sealed class QueryGate
{
    private readonly ActorStore _store;
    private readonly HandlerScheduler _scheduler;
    private readonly SlotGate _slots;
    private readonly Queries _queries;
    private readonly EventPolls _polls;
    private readonly Searches _searches;
    private readonly Func<LeaderTerm?> _term;

    /// <summary>Counts the snapshots and moves that have begun to replace the state.</summary>
    private int _releases;

    /// <param name="store">The group's state.</param>
    /// <param name="scheduler">Runs the handlers.</param>
    /// <param name="slots">Knows the group's slots.</param>
    /// <param name="maxIdle">The number of objects that are kept for queries.</param>
    /// <param name="term">Returns null unless the node leads.</param>
    public QueryGate(ActorStore store, HandlerScheduler scheduler, SlotGate slots, int maxIdle, Func<LeaderTerm?> term)
    {
        (_store, _scheduler, _slots, _term) = (store, scheduler, slots, term);
        _polls = new EventPolls(store.Events, scheduler.Turns, scheduler.Catalog.HasLostEvent);
        _queries = new Queries(scheduler, store, maxIdle)
        {
            OnTimersWanted = (kind, name) => term()?.Activate(kind, name),
            Share = outer => SharedRead.Of(outer) ?? Share(outer),
        };
        _searches = new Searches(scheduler, store, index =>
        {
            term()?.Indexes.Review();
            return term()?.Indexes.ProblemOf(index);
        })
        {
            IsInDoubt = (kind, index) => term()?.Indexes.IsInDoubt(kind, index) == true,
        };
        (store.Events.OnPublished, store.Feeds.OnNoted) = (_polls.OnPublished, _searches.Polls.Wake);
    }

    /// <returns>False if the machine answers the query at once.</returns>
    public bool TryBegin(ReadOnlyMemory<byte> query, IPendingQuery pending, IStateMachine machine)
    {
        if (Entries.ParseQuery(query) is not { } parsed) return false;
        var call = parsed.Poll is { } poll ? new Call { Kind = poll.Kind, Name = poll.Name } : parsed.Call ?? parsed.Authorize;
        var filtered = FilteredQuery.Of(parsed, pending, _scheduler, _queries);
        if (call is not null) Begin(parsed, call, filtered ?? pending);
        else if (parsed.Search is { } search) Begin(search, filtered ?? pending);
        else if (parsed.Transfer is { } part) pending.Answer(_scheduler.Transfers.Answer(part).ToByteArray());
        else if (parsed.Cluster is not null) pending.Answer(Encoding.UTF8.GetBytes(pending.Cluster.Value));
        else if (!_slots.Accepts(pending, parsed)) return true;
        else if (filtered is null) return false;
        else filtered.Answer(machine.Query(query));
        return true;
    }

    /// <inheritdoc cref="EventPolls.Release"/>
    public void Release(SlotRange? slots = null)
    {
        _releases++;
        _queries.Release();
        _polls.Release(slots);
        _searches.Polls.Wake(kind: null);
    }

    /// <summary>The state machine's actor stops.</summary>
    public void End()
    {
        _queries.Clear();
        Release();
    }

    private SharedRead Share(IPendingQuery outer)
    {
        var releases = _releases;
        return new SharedRead(outer.IsLinearizable, (call, inner) =>
        {
            var kind = _scheduler.Catalog.Find(call.Kind)!;
            if (releases != _releases || kind.Misplaced is not null || (kind.IsQueriedOnLeader && _term() is null))
                inner.Overload();
            else if (_slots.Accepts(inner, call.Kind, call.Name)) _queries.Begin(call, inner);
        });
    }

    private void Begin(SearchStates search, IPendingQuery pending)
    {
        if (_slots.AreRepaired(pending.Cluster)) _searches.Begin(search, pending);
        else pending.Answer(new StatePage { Unready = $"{_scheduler.Host.Name} is being recovered." }.ToByteArray());
    }

    private void Begin(ActorQuery parsed, Call call, IPendingQuery pending)
    {
        if (_store.Groups == _scheduler.Catalog.Groups && _store.Affinity.ProblemOf(call) is { } problem) pending.Refuse(problem);
        else if (!_slots.AreRepaired(pending.Cluster)) Redirects.Send(new Redirect(), pending.Refuse);
        else if (!_slots.Accepts(pending, call.Kind, call.Name)) return;
        else if (parsed.Poll is not null) _polls.Begin(parsed.Poll, pending, _slots.SlotOf(call.Kind, call.Name));
        else if (parsed.Authorize is not null) _queries.Authorize(call, pending);
        else _queries.Begin(call, pending);
    }
}
