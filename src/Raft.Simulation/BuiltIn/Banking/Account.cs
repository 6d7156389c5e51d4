using Raft.ReplicatedActors;

namespace Raft.Simulation.Banking;

/// <summary>What a process gives its actors.</summary>
/// <param name="IsChanged">Whether it runs the changed program, which has another rule and uses what is new.</param>
/// <param name="Audit">Learns what handlers see; null where no node runs them.</param>
/// <param name="Time">The clock of the process.</param>
internal sealed record Office(bool IsChanged, Audit? Audit, TimeProvider? Time)
{
    /// <summary>Learns what the handlers of cards see; null where no node runs them.</summary>
    public CardAudit? Cards { get; init; }

    /// <summary>Lets the handlers of mail fail; null where no node runs them.</summary>
    public MailAudit? Mail { get; init; }

    /// <summary>The build of the clerks that the process has.</summary>
    public ClerkBuild Clerks { get; init; } = ClerkBuild.Second;

#pragma warning disable RS0030 // The time is that of the simulation.
    public Task WaitAsync(TimeSpan time, CancellationToken stop) => Task.Delay(time, Time!, stop);
#pragma warning restore RS0030
}

internal sealed record AccountState(int Balance = AccountState.Start, int Reserved = 0, int Limit = 0) : Trail
{
    public const int Start = 100;
    public const int FirstLimit = 150;
    public const int ChangedLimit = 170;

    internal int Money => Balance + Reserved;
}

/// <summary>An account that refuses too much money, which then goes back. Two accounts form a branch.</summary>
internal sealed class Account(Office office) : ReplicatedActor<AccountState>
{
    public static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(1);

    private int Limit => office.IsChanged ? AccountState.ChangedLimit : AccountState.FirstLimit;

    public static string NameOf(int number) => $"b{(number / 2) + 1}-{number % 2}";

    public static string BranchOf(string name) => name[..^2];

    public Receipt Handle(SendMoney send, ActorContext context)
    {
        Change(context, send.Number, Parts.Own, -send.Amount);
        var take = new TakeMoney(send.Number, Parts.Take, send.Amount, State.Stamp());
        context.Tell<Account>(send.To, take, ifRefused: new ReturnMoney(send.Number, send.Amount, State.Stamp()));
        return new Receipt(State.Stamp());
    }

    public void Handle(TakeMoney take, ActorContext context)
    {
        office.Audit?.OnSeen(take.SentBy, "a message");

        // Within a transaction, the state may be one that is never committed.
        var before = take.Part is Parts.First or Parts.Second ? 0 : State.Stamp();
        Change(context, take.Number, take.Part, take.Amount);
        if (State.Balance > Limit) throw Audit.Refusal(before);
    }

    public void Handle(ReturnMoney back, ActorContext context)
    {
        office.Audit?.OnSeen(back.SentBy, "a returned message");
        Change(context, back.Number, Parts.Take, back.Amount);
    }

    /// <summary>Puts something aside, and back later.</summary>
    public Receipt Handle(SetMoneyAside aside, ActorContext context)
    {
        Change(context, aside.Number, Parts.Own, State.Reserved - aside.Amount);
        State = State with { Reserved = aside.Amount };
        context.Remind("give back", TimeSpan.FromSeconds(2), new FreeMoney(aside.Number, State.Stamp()));
        return new Receipt(State.Stamp());
    }

    public void Handle(FreeMoney free, ActorContext context)
    {
        office.Audit?.OnSeen(free.SentBy, "a reminder");
        Change(context, free.Number, Parts.Free, State.Reserved);
        State = State with { Reserved = 0 };
    }

    public Receipt Handle(SetAlarm alarm, ActorContext context)
    {
        Change(context, alarm.Number, Parts.Own, amount: 0);
        var date = context.UtcNow + alarm.Delay;
        context.RemindAt($"alarm {alarm.Number}", date, new Ring(alarm.Number, date, State.Stamp()));
        return new Receipt(State.Stamp());
    }

    public void Handle(Ring ring, ActorContext context)
    {
        office.Audit?.OnRinging(ring, context.UtcNow);
        Change(context, ring.Number, Parts.Ring, amount: 0);
    }

    public Receipt Handle(Post post, ActorContext context)
    {
        Handle(new PostMore(post, Batch: 0), context);
        return new Receipt(State.Stamp());
    }

    /// <summary>The batches follow each other for a while, so that a failover or a move can come between two.</summary>
    public void Handle(PostMore more, ActorContext context)
    {
        var (post, batch) = more;
        Change(context, post.Number, Post.PartOf(batch), amount: 0);
        var batches = post.Batches();
        foreach (var mail in batches[batch]) office.Clerks.Send(context, post.To, mail);
        if (batch + 1 < batches.Count) context.Remind($"post {post.Number}", post.Pause, more with { Batch = batch + 1 });
    }

    public void Handle(ReturnMail back, ActorContext context) => Change(context, back.Mail.Number, back.Mail.Part(), amount: 0);

    [Transaction]
    public async Task<Receipt> Handle(MoveMoney move, ActorContext context)
    {
        office.Audit?.OnSeen(State.Stamp(), "the state of a transaction");
        var other = context.Get<Account>(context.Name[..^1] + (context.Name[^1] == '0' ? '1' : '0'));
        await other.TellAsync(new TakeMoney(move.Number, Parts.First, move.Amount, SentBy: 0)).ConfigureAwait(true);
        await Task.Yield();
        await other.TellAsync(new TakeMoney(move.Number, Parts.Second, move.Amount, SentBy: 0)).ConfigureAwait(true);
        Change(context, move.Number, Parts.Own, -2 * move.Amount);
        return move.Fails ? throw new PlannedFailureException() : new Receipt(State.Stamp());
    }

    public async Task<Receipt> Handle(Report report, ActorContext context)
    {
        var journal = context.Get<Journal>(report.Journal);
        var first = await journal.AskAsync(new Note(report.Number, Parts.First, State.Stamp())).ConfigureAwait(true);
        office.Audit?.OnSeen(first.Stamp, "the answer to a handler");
        await office.WaitAsync(report.Pause, context.CancellationToken).ConfigureAwait(true);
        await journal.AskAsync(new Note(report.Number, Parts.Second, State.Stamp())).ConfigureAwait(true);
        Change(context, report.Number, Parts.Own, amount: 0);
        return new Receipt(State.Stamp());
    }

    public async Task<Receipt> Handle(Misbehave bad, ActorContext context)
    {
        Change(context, bad.Number, Parts.Never, amount: 1);
        context.Tell<Account>(context.Name, new TakeMoney(bad.Number, Parts.Never, Amount: 1, State.Stamp()));
        await Task.Yield();
        if (!bad.Hangs) throw new PlannedFailureException();
        await office.WaitAsync(TimeLimit * 1.5, bad.Listens ? context.CancellationToken : default).ConfigureAwait(true);

        // The node has been too slow to look at the time.
        if (!context.CancellationToken.IsCancellationRequested) throw new PlannedFailureException();
        Change(context, bad.Number, Parts.Never, amount: 1);
        return new Receipt(State.Stamp());
    }

    public Receipt Handle(Look _) => new(State.Stamp());

    /// <summary>The state keeps the rule, so a replay with another program shows.</summary>
    private void Change(ActorContext context, int command, string part, int amount)
    {
        if (State.Balance + amount < 0) throw Audit.Refusal(State.Stamp());
        State = State with { Balance = State.Balance + amount, Limit = Limit, Steps = State.Then(context, command, part) };
        if (office.IsChanged) context.Publish(State.Steps[^1]);
    }
}

/// <summary>The effects that a client's command can have.</summary>
internal static class Parts
{
    public const string Own = "own";

    /// <summary>Sent money arrives, or comes back.</summary>
    public const string Take = "take";

    public const string Free = "free";

    public const string Ring = "ring";

    public const string First = "first";

    public const string Second = "second";

    /// <summary>What a handler did before it failed.</summary>
    public const string Never = "never";
}
