using Raft.ReplicatedActors;

namespace Raft.Simulation.Banking;

/// <summary>A reminder as its actor expects it.</summary>
/// <param name="Number">The command that has set it.</param>
/// <param name="Due">Its next date as Unix time, in milliseconds; 0 if it has a delay in log time.</param>
/// <param name="Period">In milliseconds; 0 if it comes once.</param>
/// <param name="Count">How often it has come.</param>
internal sealed record Appointment(int Number, long Due, int Period = 0, int Count = 0);

/// <summary>A timer as its actor expects it, unless it has ended with its activation.</summary>
/// <param name="StartedBy">The stamp of the command that has started it.</param>
/// <param name="Period">The pause between its ticks.</param>
/// <param name="Count">The ticks that have changed the state.</param>
internal sealed record Ticking(int StartedBy, TimeSpan Period, int Count = 0);

/// <summary>The state of a card.</summary>
/// <param name="Text">Differs for each creation of the card, and is so long that a change is written as a difference.</param>
/// <param name="Billing">Its periodic reminder; null if it has none.</param>
/// <param name="Expiry">The reminder that deletes it; null if it has none.</param>
/// <param name="Timer">Its timer; null if it has none.</param>
internal sealed record CardState(
    string Text = "", Appointment? Billing = null, Appointment? Expiry = null, Ticking? Timer = null) : Trail;

/// <summary>An actor with reminders of all kinds and a timer, which is deleted and created again. It holds no money.</summary>
internal sealed class Card(Office office) : ReplicatedActor<CardState>
{
    public const string Billing = "billing";
    public const string Expiry = "expiry";

    private const string Timer = "timer";
    private const int TextLength = 300;

    /// <summary>Reminders and timers end by themselves, so that a run comes to rest.</summary>
    private const int Bills = 3;
    private const int Ticks = 3;

    /// <summary>When this object has last started a timer or got a tick, and whether that tick has changed nothing.</summary>
    [NotStored]
    private (long At, bool WasIdle)? _last;

    /// <summary>They share an affinity key.</summary>
    public static IReadOnlyList<string> Names { get; } = ["c-0", "c-1"];

    public Receipt Handle(BillEvery bill, ActorContext context)
    {
        var period = TimeSpan.FromMilliseconds(bill.Milliseconds);
        if (period == TimeSpan.Zero) context.CancelReminder(Billing);
        else context.RemindEvery(Billing, period, new Bill(bill.Number));
        var first = new Appointment(bill.Number, RoundedUp(context.UtcNow + period), bill.Milliseconds);
        State = State with { Billing = period == TimeSpan.Zero ? null : first };
        return Change(context, bill.Number, Parts.Own);
    }

    public void Handle(Bill bill, ActorContext context)
    {
        office.Cards?.OnReminded(bill, bill.Number, State.Billing, context.UtcNow);
        if (State.Billing is not { } billing) return;
        if (context.Random.Next(5) == 0) throw new PlannedFailureException();
        var (now, count) = (context.UtcNow.ToUnixTimeMilliseconds(), billing.Count + 1);
        var next = Math.Max(now, billing.Due) + billing.Period;
        next -= (next - billing.Due) % billing.Period;
        State = State with { Billing = count == Bills ? null : billing with { Due = next, Count = count } };
        if (count == Bills) context.CancelReminder(Billing);
        Change(context, bill.Number, $"bill {count}");
    }

    public Receipt Handle(ExpireAfter expire, ActorContext context)
    {
        var delay = TimeSpan.FromMilliseconds(expire.Milliseconds);
        if (expire.IsDated) context.RemindAt(Expiry, context.UtcNow + delay, new Expire(expire.Number));
        else context.Remind(Expiry, delay, new Expire(expire.Number));
        State = State with { Expiry = new Appointment(expire.Number, expire.IsDated ? RoundedUp(context.UtcNow + delay) : 0) };
        return Change(context, expire.Number, Parts.Own);
    }

    public void Handle(Expire expire, ActorContext context)
    {
        office.Cards?.OnReminded(expire, expire.Number, State.Expiry, context.UtcNow);
        Delete(context);
    }

    public Receipt Handle(TickEvery tick, ActorContext context)
    {
        var (before, period) = (new Receipt(State.Stamp()), TimeSpan.FromMilliseconds(tick.Milliseconds));
        var after = Change(context, tick.Number, tick.Part);
        State = State with { Timer = period == TimeSpan.Zero ? null : new Ticking(after.Stamp, period) };
        _last = (office.Time!.GetTimestamp(), WasIdle: false);
        if (State.Timer is null) context.StopTimer(Timer);
        else context.StartTimer(Timer, period, new Tick(tick.Number, after.Stamp));
        return tick.Part == Parts.Own ? after : before;
    }

    /// <summary>Every other tick changes nothing that is stored.</summary>
    public void Handle(Tick tick, ActorContext context)
    {
        office.Cards?.OnTick(tick, State.Timer, _last is var (at, _) ? office.Time!.GetElapsedTime(at) : null);
        _last = (office.Time!.GetTimestamp(), WasIdle: _last is { WasIdle: false });
        if (_last is { WasIdle: true } || State.Timer is not { } timer) return;
        var count = timer.Count + 1;
        State = State with { Timer = count == Ticks ? null : timer with { Count = count } };
        Change(context, tick.Number, $"tick {count}");
        if (State.Timer is null) context.StopTimer(Timer);
    }

    public Receipt Handle(Shred _, ActorContext context) => Delete(context);

    [Transaction]
    public async Task<Receipt> Handle(Reissue reissue, ActorContext context)
    {
        var other = context.Get<Card>(Names.Single(name => name != context.Name));
        if (reissue.Shreds) await other.AskAsync(new Shred(reissue.Number)).ConfigureAwait(true);
        var found = await other.AskAsync(new TickEvery(reissue.Number, reissue.Milliseconds, Parts.First)).ConfigureAwait(true);
        if (reissue.Shreds) office.Cards?.OnCreatedAgain(reissue, found.Stamp);
        await office.WaitAsync(TimeSpan.FromMilliseconds(3 * reissue.Milliseconds), context.CancellationToken)
            .ConfigureAwait(true);
        return reissue.Fails ? throw new PlannedFailureException() : Change(context, reissue.Number, Parts.Own);
    }

    public Receipt Handle(Look _) => new(State.Stamp());

    private static long RoundedUp(DateTimeOffset date) =>
        date.AddTicks(TimeSpan.TicksPerMillisecond - 1).ToUnixTimeMilliseconds();

    private Receipt Change(ActorContext context, int command, string part)
    {
        var text = State.Text.Length > 0 ? State.Text : context.Random.GetHexString(TextLength);
        State = State with { Text = text, Steps = State.Then(context, command, part) };
        context.Publish(State.Steps[^1]);
        return new Receipt(State.Stamp());
    }

    private Receipt Delete(ActorContext context)
    {
        if (State.Steps.Count == 0) throw Audit.Refusal(stamp: 0);
        office.Cards?.OnDeleting(State.Stamp());
        context.Publish(Step.Deletion(State.Stamp()));
        context.Delete();
        return new Receipt(State.Stamp());
    }
}
