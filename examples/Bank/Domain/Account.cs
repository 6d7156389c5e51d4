using Raft.ReplicatedActors;

namespace Bank.Domain;

/// <summary>An account of a bank without overdrafts. Its name is the name of the actor.</summary>
public sealed class Account : ReplicatedActor<AccountState>
{
    public const int MaxOnTheWay = 100;
    public const int MaxStandingOrders = 10;
    public const int MaxMovements = 10;
    public const decimal MaxAmount = 1_000_000;

    public decimal Handle(OpenAccount open, ActorContext context)
    {
        if (State.IsOpen) return State.Balance;
        State.IsOpen = true;
        context.Tell<Register>(Register.Name, new AddName(context.Name));
        return State.Balance;
    }

    public decimal Handle(Deposit deposit, ActorContext context)
    {
        RequireOpen(context);
        RequireAmount(deposit.Amount);
        return Book(deposit.Amount, "Deposit");
    }

    public decimal Handle(Transfer transfer, ActorContext context)
    {
        RequireOpen(context);
        RequireAmount(transfer.Amount);
        if (transfer.To == context.Name)
            throw new ActorRefusedException("Name another account: the money is already in this one.");
        if (transfer.Amount > State.Balance)
            throw new ActorRefusedException(FormattableString.Invariant($"{context.Name} has only {State.Balance}."));
        if (State.OnTheWay.Count == MaxOnTheWay)
            throw new ActorRefusedException($"{MaxOnTheWay} transfers are on their way: wait until one has arrived.");
        return Send(transfer.To, transfer.Amount, context);
    }

    /// <summary>The second step of a transfer. If this account is not open, the money goes back to where it came from.</summary>
    public void Handle(ReceivePayment receive, ActorContext context)
    {
        RequireOpen(context);
        Book(receive.Payment.Amount, $"From {receive.Payment.From}");
        context.Tell<Account>(receive.Payment.From, new ConfirmPayment(receive.Payment));
    }

    public void Handle(ConfirmPayment confirm, ActorContext context)
    {
        State.OnTheWay.Remove(confirm.Payment);
        context.Emit(new Receipt(confirm.Payment));
    }

    public void Handle(TakeBackPayment back)
    {
        State.OnTheWay.Remove(back.Payment);
        Book(back.Payment.Amount, $"Refused by {back.Payment.To}");
    }

    public void Handle(SetStandingOrder set, ActorContext context)
    {
        var order = set.Order;
        RequireOpen(context);
        RequireAmount(order.Amount);
        if (order.Every < TimeSpan.FromSeconds(1)) throw new ActorRefusedException("Pay at most once a second.");
        State.StandingOrders.RemoveAll(other => other.To == order.To);
        if (State.StandingOrders.Count == MaxStandingOrders)
            throw new ActorRefusedException($"An account has at most {MaxStandingOrders} standing orders: cancel one first.");
        State.StandingOrders.Add(order);
        context.Remind(order.To, order.Every, new PayStandingOrder(order.To));
    }

    /// <summary>Comes from a reminder. If there is too little money, the account pays the next time.</summary>
    public void Handle(PayStandingOrder pay, ActorContext context)
    {
        var order = State.StandingOrders.Single(order => order.To == pay.To);
        context.Remind(order.To, order.Every, pay);
        if (order.Amount <= State.Balance && State.OnTheWay.Count < MaxOnTheWay) Send(order.To, order.Amount, context);
    }

    public void Handle(CancelStandingOrder cancel, ActorContext context)
    {
        State.StandingOrders.RemoveAll(order => order.To == cancel.To);
        context.CancelReminder(cancel.To);
    }

    public void Handle(CloseAccount close, ActorContext context)
    {
        RequireOpen(context);
        if (State.Balance > 0 || State.OnTheWay.Count > 0)
            throw new ActorRefusedException($"{context.Name} has money, or money on its way: transfer it first.");
        context.Delete();
    }

    public AccountState? Handle(GetAccount query) => State.IsOpen ? State : null;

    /// <summary>The first step of a transfer.</summary>
    private decimal Send(string to, decimal amount, ActorContext context)
    {
        var payment = new Payment(context.NewGuid(), context.Name, to, amount);
        State.OnTheWay.Add(payment);
        context.Tell<Account>(to, new ReceivePayment(payment), ifRefused: new TakeBackPayment(payment));
        return Book(-amount, $"To {to}");
    }

    private decimal Book(decimal amount, string text)
    {
        State.Movements.Insert(0, new Movement(text, amount));
        if (State.Movements.Count > MaxMovements) State.Movements.RemoveAt(MaxMovements);
        return State.Balance += amount;
    }

    private void RequireOpen(ActorContext context)
    {
        if (!State.IsOpen) throw new ActorRefusedException($"There is no account {context.Name}: open it first.");
    }

    private static void RequireAmount(decimal amount)
    {
        if (amount is <= 0 or > MaxAmount || amount != Math.Round(amount, 2))
            throw new ActorRefusedException("An amount is more than 0, at most 1,000,000, and has at most two decimal places.");
    }
}
