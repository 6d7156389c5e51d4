using Raft.ReplicatedActors;

namespace Raft.Releases.Hosts;

// The journals of the releases contain these names, and replay these handlers: add to them, but change nothing.
internal sealed record Deposit(int Amount) : ICommand<int>;

internal sealed record DepositLater(string Reminder, TimeSpan Delay, int Amount) : ICommand;

internal sealed record Credit(int Amount) : ICommand;

internal sealed record SendStatement : ICommand;

internal sealed record GetBalance : IQuery<int>;

internal sealed record Statement(string Account, int Balance);

internal sealed record AccountState(int Balance = 0);

internal sealed class Account : ReplicatedActor<AccountState>
{
    public int Handle(Deposit deposit) => (State = new AccountState(State.Balance + deposit.Amount)).Balance;

    public void Handle(DepositLater later, ActorContext context)
    {
        State = State with { };
        context.Remind(later.Reminder, later.Delay, new Credit(later.Amount));
    }

    public void Handle(Credit credit, ActorContext context)
    {
        State = new AccountState(State.Balance + credit.Amount);
        context.Emit(new Statement(context.Name, State.Balance));
    }

    public void Handle(SendStatement send, ActorContext context) => context.Emit(new Statement(context.Name, State.Balance));

    public int Handle(GetBalance query) => State.Balance;
}
