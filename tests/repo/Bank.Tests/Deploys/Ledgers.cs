using Raft.ReplicatedActors;

namespace Bank.Tests.Deploys;

public sealed record Pay(int Amount) : ICommand;

public sealed record Withdraw(int Amount, string? Note) : ICommand;

/// <summary>New in the second release, whose author forgot <see cref="SinceAttribute"/>.</summary>
public sealed record AddBonus : ICommand;

public sealed record Move(string Address) : ICommand;

public sealed record FirstLedgerState(int Balance = 0);

public sealed record SecondLedgerState(int Balance = 0, string? Address = null);

/// <summary>The first release. A withdrawal without a note fails.</summary>
[StoredName("Ledger")]
public sealed class FirstLedger : ReplicatedActor<FirstLedgerState>
{
    public void Handle(Pay pay) => State = new FirstLedgerState(State.Balance + pay.Amount);

    public void Handle(Withdraw withdraw)
    {
        State = new FirstLedgerState(State.Balance - withdraw.Amount);
        if (withdraw.Note!.Length > 100) throw new ActorRefusedException("The note is too long.");
    }
}

/// <summary>The second release fixes the bug, charges 1 for each payment, and has two more commands and a property.</summary>
[StoredName("Ledger")]
public sealed class SecondLedger : ReplicatedActor<SecondLedgerState>
{
    public void Handle(Pay pay) => State = State with { Balance = State.Balance + pay.Amount - 1 };

    public void Handle(Withdraw withdraw)
    {
        State = State with { Balance = State.Balance - withdraw.Amount };
        if (withdraw.Note?.Length > 100) throw new ActorRefusedException("The note is too long.");
    }

    public void Handle(AddBonus bonus) => State = State with { Balance = State.Balance + 5 };

    public void Handle(Move move) => State = State with { Address = move.Address };
}
