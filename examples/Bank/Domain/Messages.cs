using Raft.ReplicatedActors;

namespace Bank.Domain;

// The messages of an account. One that is on its way may outlast a deploy, so it keeps its name and its properties.

/// <summary>Opens the account, if it is not open. The result is its balance, like that of the commands below.</summary>
public sealed record OpenAccount : ICommand<decimal>;

public sealed record Deposit(decimal Amount) : ICommand<decimal>;

/// <summary>Sends money to another account. If that one refuses, the money comes back.</summary>
public sealed record Transfer(string To, decimal Amount) : ICommand<decimal>;

/// <summary>Sends money to another account at regular intervals. It replaces the previous order for that account.</summary>
public sealed record SetStandingOrder(StandingOrder Order) : ICommand;

[Since(2)]
public sealed record CancelStandingOrder(string To) : ICommand;

/// <summary>Closes an empty account. Nothing remains of it.</summary>
public sealed record CloseAccount : ICommand;

/// <summary>The query for an account. The answer is null if it is not open.</summary>
public sealed record GetAccount : IQuery<AccountState?>;

// What accounts send to each other, and to themselves.

public sealed record ReceivePayment(Payment Payment) : ICommand;

public sealed record ConfirmPayment(Payment Payment) : ICommand;

public sealed record TakeBackPayment(Payment Payment) : ICommand;

public sealed record PayStandingOrder(string To) : ICommand;

// The messages of the register.

public sealed record AddName(string Name) : ICommand;

public sealed record GetNames : IQuery<IReadOnlyList<string>>;

/// <summary>An effect: what the customer gets when money has arrived.</summary>
public sealed record Receipt(Payment Payment);
