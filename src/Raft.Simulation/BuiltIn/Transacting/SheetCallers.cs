using Raft.Actors.Clients;
using Raft.Actors.Protocol;
using Raft.ReplicatedActors;
using Raft.Simulation.Clusters;
using Raft.Simulation.Engine;

namespace Raft.Simulation.Transacting;

/// <summary>Draws transactions, plain commands and queries, and sends them through the real client of a process.</summary>
internal sealed class SheetCallers(SimulatedGroup group, SheetHistory history)
{
    public const string Deadlocks = "deadlocks fail nobody";

    private const int LongestPause = 20;

    /// <summary>Only one sheet relays, so that plain commands alone form no cycle.</summary>
    private const int Relaying = 0;

    private readonly SeededRandom _random = group.Random("callers of the sheets");
    private readonly WorkloadRule _calls = new("calls succeed", group);
    private readonly WorkloadRule _deadlocks = new(Deadlocks, group);

    public IEnumerable<WorkloadRule> Rules => [_calls, _deadlocks];

    public async Task CallAsync(IActorClient client)
    {
        var act = _random.Next(10) switch { < 4 => Act.Read, < 9 => Act.Append, _ => Act.Refuse };
        var visit = Draw(new Queue<int>(Enumerable.Range(0, Sheet.Count).OrderBy(_ => _random.Next())), act, depth: 0);
        var (number, mustSucceed) = (history.Add(visit), group.World.Options.IsWithoutFaults && history.Version > 0);
        string? failure = null;
        try
        {
            await (act == Act.Read ? QueryAsync(client, visit) : CommandAsync(client, number, visit)).ConfigureAwait(false);
        }
        catch (Exception e) when (e is RaftClientException or ActorFailedException)
        {
            if (IsOfLimit(e, act)) return;
            failure = e.Message;
        }

        var rule = history.Deadlocked.Contains(number) ? _deadlocks : _calls;
        if (mustSucceed && !rule.Holds(failure is null)) rule.Violated("the run has no faults", $"a call has failed: {failure}");
    }

    /// <summary>Some runs draw tiny limits for queues and sessions. A query fails if its callee is turned away.</summary>
    private bool IsOfLimit(Exception failure, Act act) => failure switch
    {
        OverloadedException =>
            group.Settings is { MaxPendingProposals: 2 } or { MaxPendingReads: 1 } or { MaxPendingBytes: 1024 },
        OutcomeUnknownException => group.Settings is { MaxSessions: 2 } or { MaxSessionBytes: 8 },
        _ => failure is ActorFailedException && act == Act.Read && group.Settings.MaxPendingReads == 1,
    };

    private async Task QueryAsync(IActorClient client, Visit visit)
    {
        var (since, isStale) = (history.Version, visit.Next.Count > 0 && _random.Chance(0.2));
        IQuery<string> query = visit.Next is [] ? new CountLines() : new Survey(visit);
        var seen = await client.Get<Sheet>($"{visit.Sheet}")
            .AskAsync(query, isStale ? ReadConsistency.Stale : ReadConsistency.Linearizable).ConfigureAwait(false);
        history.OnRead(visit, since, seen, isStale);
    }

    private async Task CommandAsync(IActorClient client, int number, Visit visit)
    {
        var since = history.Version;
        var isRelayed = visit.Flatten().All(one => one.Sheet != Relaying) && _random.Chance(0.3);
        var (sheet, command) = isRelayed ? (Relaying, new Relay(number, visit)) : (visit.Sheet, visit.ToCommand(number));
        try
        {
            history.OnAnswered(number, since, await client.Get<Sheet>($"{sheet}").AskAsync(command).ConfigureAwait(false));
        }
        catch (ActorRefusedException refusal)
        {
            history.OnAnswered(number, since, refusal.Message);
        }
    }

    /// <summary>Branches share no sheet, so their order does not matter. A callee that refuses has changed no other.</summary>
    private Visit Draw(Queue<int> sheets, Act act, int depth)
    {
        var (sheet, pace, next) = (sheets.Dequeue(), (Pace)_random.Next(act == Act.Read ? 2 : 3), new List<Visit>());
        var mayWrite = act == Act.Append || (act == Act.Refuse && depth == 0);
        while (sheets.Count > 2 && _random.Chance(depth == 0 ? 0.7 : 0.25))
            next.Add(Draw(sheets, !mayWrite ? Act.Read : _random.Chance(0.1) ? Act.Refuse : (Act)_random.Next(2), depth + 1));
        if (mayWrite && pace == Pace.OneByOne && next is [var first, ..] && _random.Chance(0.3))
            next.Add(first with { Act = Act.Append, Next = [] });
        return new Visit(sheet, act, _random.Chance(0.3) ? _random.Next(LongestPause) : 0, pace, next);
    }
}
