namespace Raft.ReplicatedActors.Tests.Fixtures;

public sealed record Deposit(decimal Amount) : ICommand<decimal>;

public sealed record Transfer(string To, decimal Amount) : ICommand<decimal>;

public sealed record Remember(string Reminder, TimeSpan Delay, decimal Amount) : ICommand;

public sealed record Forget(string Reminder) : ICommand;

public sealed record Close : ICommand;

public sealed record Misbehave(bool Throws) : ICommand<decimal>;

public sealed record RemindWrongly : ICommand;

public sealed record TransferWithNote(string To, decimal Amount, int NoteLength) : ICommand;

public sealed record DepositWithNote(decimal Amount, string Note) : ICommand;

public sealed record TransferUntil(string To, decimal Amount, TimeSpan Delay) : ICommand;

public sealed record Unheard : ICommand;

public sealed record GetBalance : IQuery<decimal>;

public sealed record GetBalanceAndBreakIt : IQuery<decimal>;

public sealed record Receipt(string Account, decimal Amount);

public sealed class AccountState
{
    public decimal Balance { get; set; }

    public List<string> From { get; set; } = [];
}

/// <summary>An account of a bank without overdrafts.</summary>
public sealed class Account : ReplicatedActor<AccountState>
{
    public decimal Handle(Deposit deposit, ActorContext context)
    {
        if (deposit.Amount <= 0) throw new ActorRefusedException("Deposit more than nothing.");
        State.Balance += deposit.Amount;
        if (State.Balance >= 1000) context.Emit(new Receipt(context.Name, State.Balance));
        return State.Balance;
    }

    public decimal Handle(Transfer transfer, ActorContext context)
    {
        if (transfer.Amount > State.Balance) throw new ActorRefusedException($"{context.Name} has only {State.Balance}.");
        State.Balance -= transfer.Amount;
        context.Tell<Account>(transfer.To, new Deposit(transfer.Amount), ifRefused: new Deposit(Math.Abs(transfer.Amount)));
        return State.Balance;
    }

    public void Handle(TransferUntil transfer, ActorContext context)
    {
        Handle(new Transfer(transfer.To, transfer.Amount), context);
        context.Remind("interest", transfer.Delay, new Deposit(1));
    }

    public void Handle(TransferWithNote transfer, ActorContext context)
    {
        State.Balance -= transfer.Amount;
        var deposit = new DepositWithNote(transfer.Amount, new string('x', transfer.NoteLength));
        context.Tell<Account>(transfer.To, deposit, ifRefused: new Deposit(transfer.Amount));
    }

    public void Handle(DepositWithNote deposit) => State.Balance += deposit.Amount;

    public void Handle(Remember remember, ActorContext context) =>
        context.Remind(remember.Reminder, remember.Delay, new Deposit(remember.Amount));

    public void Handle(Forget forget, ActorContext context) => context.CancelReminder(forget.Reminder);

    public void Handle(Close close, ActorContext context) => context.Delete();

    public void Handle(RemindWrongly remind, ActorContext context) =>
        context.Remind("lost", TimeSpan.FromDays(1), new Unheard());

    /// <summary>Changes the state and then fails.</summary>
    public decimal Handle(Misbehave misbehave)
    {
        State.Balance = -1;
        State.From.Add("nobody");
        throw misbehave.Throws ? new InvalidOperationException("Oh no.") : new ActorRefusedException("No.");
    }

    public decimal Handle(GetBalance query) => State.Balance;

    public decimal Handle(GetBalanceAndBreakIt query) => State.Balance = -1;
}
