using Raft.ReplicatedActors;

namespace Raft.Simulation.Banking;

/// <summary>What all builds of the clerk have: handlers of messages and reminders that fail as their mail says.</summary>
internal abstract class Desk<TState>(Office office) : ReplicatedActor<TState>
    where TState : Ledger
{
    private const string Chore = "chore";

    public Receipt Handle(SetChore set, ActorContext context)
    {
        var letter = Letter.Of(set.Mail);
        if (set.Mail.Kind == MailKind.Delayed) context.Remind(Chore, set.Delay, letter);
        else if (set.Mail.Kind == MailKind.Dated) context.RemindAt(Chore, context.UtcNow + set.Delay, letter);
        else context.RemindEvery(Chore, TimeSpan.FromSeconds(1), letter);
        letter.Pages.Clear();
        Change(context, set.Number, Parts.Own);
        return new Receipt(State.Stamp());
    }

    public void Handle(Letter letter, ActorContext context)
    {
        office.Mail?.OnRead(letter);
        office.Mail?.OnRun(letter.Mail);
        Finish(context, letter.Mail);
    }

    public async Task Handle(Contract contract, ActorContext context)
    {
        var mail = contract.Mail;
        office.Mail?.OnRun(mail);
        var stamp = State.Stamp();
        var copy = new Note(mail.Number, $"copy of {mail.Part()}", await context.Once("stamp", () => stamp).ConfigureAwait(true));
        await context.Get<Journal>("j2").AskAsync(copy).ConfigureAwait(true);
        await context.Get<Journal>("j1").TellAsync(new Countersign(mail, Witness: "j2")).ConfigureAwait(true);
        Finish(context, mail);
    }

    /// <summary>The state changes first, so that a failure has something to undo.</summary>
    protected void Finish(ActorContext context, Mail mail)
    {
        Change(context, mail.Number, mail.Part());
        if (office.Mail?.Fails(mail) == true) throw new PlannedFailureException();
        if (mail.Kind == MailKind.Junk) throw Audit.Refusal(stamp: 0);
        if (mail.Kind == MailKind.Periodic) context.CancelReminder(Chore);
    }

    private void Change(ActorContext context, int command, string part)
    {
        office.Mail?.OnLoaded(context.Name, State);
        State = (TState)State.Counted(command) with { Steps = State.Then(context, command, part) };
    }
}

/// <summary>The clerk of the first build, which knows no parcels.</summary>
[StoredName(nameof(Clerk))]
internal sealed class FirstClerk(Office office) : Desk<FirstLedger>(office);

/// <summary>The clerk of a build that would misread the states of the first.</summary>
[StoredName(nameof(Clerk))]
internal sealed class FaultyClerk(Office office) : Desk<RenamedLedger>(office);

/// <summary>The clerk of the second build.</summary>
internal sealed class Clerk(Office office) : Desk<SecondLedger>(office)
{
    public void Handle(Parcel parcel, ActorContext context) => Handle(Letter.Of(parcel.Mail), context);
}
