using Raft.Actors.Protocol;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Workflows;

namespace Raft.Simulation.Travelling;

#pragma warning disable RAFT030, RAFT031, RAFT033, RAFT034 // The run time must catch its mistakes.

/// <summary>What a trip finds in its process.</summary>
/// <param name="Audit">Has the rules, and knows what callers have asked for.</param>
/// <param name="IsFaulty">Whether the process has the build with the mistakes.</param>
/// <param name="OnStep">Learns that a function begins: the id of its trip, and its key.</param>
internal sealed record Agency(TripAudit Audit, bool IsFaulty, Action<string, string> OnStep);

/// <summary>A workflow that follows a plan, and checks what it sees meanwhile. It returns the notes that it has heard.</summary>
internal sealed class Trip(Agency agency, Provider provider, TimeProvider time) : Workflow<Ticket, IReadOnlyList<Note>>
{
    private readonly List<Note> _heard = [];
    private readonly Stack<int> _done = [];
    private bool _mayStop;
    private int _underWay;

    public static RetryPolicy Retries { get; } = new() { MaxAttempts = 3, FirstDelay = TimeSpan.FromMilliseconds(50) };

    private TripRules Rules => agency.Audit.Rules;

    protected override async Task<IReadOnlyList<Note>> Run(Ticket input)
    {
        var plan = agency.Audit.Plans[input];
        _heard.AddRange(input.Heard);
        _mayStop = plan.HasRefusal();
        foreach (var stage in plan.Stages)
        {
            Task[] branches = [.. stage.Branches.Select(FollowAsync)];
            if (stage.IsHasty) await branches[0].ConfigureAwait(true);
            await Task.WhenAll(branches).ConfigureAwait(true);
        }

        return plan.Next is { } next ? await ContinueWith(new Ticket(next.Number, _heard)).ConfigureAwait(true) : _heard;
    }

    private async Task FollowAsync(IReadOnlyList<Leg> branch)
    {
        foreach (var leg in branch)
        {
            _underWay++;
            try
            {
                await TakeAsync(leg).ConfigureAwait(true);
            }
            catch (Exception e)
            {
                Rules.Method.Require(
                    IsExpected(leg, e), $"{Id} awaits leg {leg.Number}", $"that throws {e.GetType().Name}: {e.Message}");
                throw;
            }
            finally
            {
                _underWay--;
            }
        }
    }

    private bool IsExpected(Leg leg, Exception thrown) => thrown switch
    {
        ActorRefusedException => leg.IsRefused || leg.Child is not null,
        OperationCanceledException => _mayStop || agency.Audit.MayBeCancelled(Id),
        _ => thrown is NotSupportedException && agency.IsFaulty,
    };

    private async Task TakeAsync(Leg leg)
    {
        if (agency.IsFaulty && leg.Kind >= LegKind.Throws) await ErrAsync(leg).ConfigureAwait(true);
        var answer = await (leg.Kind switch
        {
            LegKind.Book or LegKind.Ask => CallAsync(leg.Desks()[0], new Book(leg.Number, leg.IsRefused)),
            LegKind.Relay => CallAsync(leg.Desks()[0], new BookThrough(leg.Number, leg.Desks()[1], leg.IsRefused)),
            LegKind.Pair => CallAsync(leg.Desks()[0], new BookBoth(leg.Number, leg.Desks()[1], leg.IsRefused)),
            LegKind.Delay or LegKind.Listen or LegKind.Child => WaitAsync(leg),
            _ => ChargeAsync("charge", leg.Number, leg.IsRefused),
        }).ConfigureAwait(true);
        Rules.Method.Require(answer == leg.Number, $"{Id} awaits leg {leg.Number}", $"it gets the answer of {answer}");
        _done.Push(leg.Number);
        Undo(() =>
        {
            var isNext = _done.Pop() == leg.Number && _underWay == 0;
            Rules.Undo.Require(isNext, $"{Id} undoes leg {leg.Number}", "a later one is done or under way");
            return UndoAsync(leg);
        });
        if (leg.Kind != LegKind.Ask) return;
        var count = await Actors
            .QueryAsync<Desk, int>(leg.Desks()[0], new CountBookings(leg.Number), ReadConsistency.Linearizable, default)
            .ConfigureAwait(true);
        Rules.Method.Require(count == 1, $"{Id} has booked leg {leg.Number}", $"its query finds {count} bookings");
    }

    /// <summary>Each mistake must pause the trip before it has an effect, so that the other build can go on.</summary>
    private async Task ErrAsync(Leg leg)
    {
        if (leg.Kind == LegKind.Escapes) await new TaskCompletionSource().Task.ConfigureAwait(true);
        if (leg.Kind == LegKind.Throws || !provider.Knows(leg.Number)) throw new NotSupportedException("This build is faulty.");
        await ChargeAsync("another step", leg.Number, isRefused: false).ConfigureAwait(true);
        Rules.Method.Violated($"{Id} has charged leg {leg.Number}", "a build that takes another step there goes on");
    }

    private async Task<int> WaitAsync(Leg leg)
    {
        var (wait, began) = (TimeSpan.FromMilliseconds(leg.Number * 37 % 700), UtcNow);
        if (leg.Child is { } child)
        {
            await GetWorkflow<Trip>(leg.ChildId()).RunAsync(child.Ticket).ConfigureAwait(true);
        }
        else if (leg.Kind == LegKind.Delay)
        {
            await Delay(wait).ConfigureAwait(true);
            Rules.Method.Require(UtcNow >= began + wait, $"{Id} waits for {wait}", $"it goes on after {UtcNow - began}");
        }
        else if (await Receive<Note>(wait).ConfigureAwait(true) is { } note)
        {
            var before = _heard.Count(other => other.IsOfDesk == note.IsOfDesk);
            Rules.Signals.Require(note.Number == before + 1, $"{Id} has heard {before} notes of a sender", $"the next is {note}");
            _heard.Add(note);
        }

        return leg.Number;
    }

    private async Task UndoAsync(Leg leg)
    {
        if (leg.Kind == LegKind.Delay) await WaitAsync(leg).ConfigureAwait(true);
        if (leg.IsCharged()) await ChargeAsync("refund", -leg.Number, isRefused: false).ConfigureAwait(true);
        await Task.WhenAll(leg.Desks().Select(desk => CallAsync(desk, new Book(-leg.Number)))).ConfigureAwait(true);
        await Task.WhenAll((leg.Child?.Legs() ?? []).Select(UndoAsync)).ConfigureAwait(true);
    }

    private Task<int> CallAsync(string desk, ICommand<int> command) =>
        Actors.AskAsync<Desk, int>(desk, command, key: null, default);

    private Task<int> ChargeAsync(string name, int leg, bool isRefused) => Step(
        name,
        $"leg {Math.Abs(leg)}",
        (key, stop) =>
        {
            agency.OnStep(Id, key);
            if (leg % 8 == 0) Rules.Method.Require(!HasMembers(), $"a step of {Id} runs", "it can use the workflow's members");
            return provider.ChargeAsync(leg, isRefused, key, time, stop);
        },
        Retries,
        Provider.TimeLimit);

    private bool HasMembers()
    {
        try
        {
            return UtcNow != default;
        }
        catch (ActorDefinitionException)
        {
            return false;
        }
    }
}
