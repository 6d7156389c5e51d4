using Orleans.Streams;
using Orleans.TestingHost;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Hosting;
using Xunit;
using TransactionAttribute = Orleans.TransactionAttribute;

namespace Raft.Docs.Tests.Samples;

/// <summary>Both sides of docs/from-orleans.md.</summary>
internal static class FromOrleans
{
    public sealed class AccountState
    {
        public decimal Balance { get; set; }
    }

    public sealed record Receipt(decimal Amount);

    public sealed record ChargeFee : ICommand;

    public sealed record Transfer(string To, decimal Amount) : ICommand;

    // Orleans
    public interface IAccount : IGrainWithStringKey
    {
        Task<decimal> Deposit(decimal amount);
    }

    public sealed class AccountGrain([PersistentState("account")] IPersistentState<AccountState> account) : Grain, IAccount
    {
        public async Task<decimal> Deposit(decimal amount)
        {
            account.State.Balance += amount;
            await account.WriteStateAsync();
            return account.State.Balance;
        }
    }

    // Replicated actors
    public sealed record Deposit(decimal Amount) : ICommand<decimal>;

    public sealed class Account : ReplicatedActor<AccountState>
    {
        public decimal Handle(Deposit deposit)
        {
            State.Balance += deposit.Amount;
            return State.Balance;
        }
    }

    public sealed class PayerGrain(IAccount account) : Grain, IRemindable
    {
        public async Task OpenAsync(Receipt receipt)
        {
            // Orleans
            await this.RegisterOrUpdateReminder("fee", dueTime: TimeSpan.FromDays(30), period: TimeSpan.FromDays(30));

            // Orleans
            await this.GetStreamProvider("events").GetStream<Receipt>("receipts", "ann").OnNextAsync(receipt);
        }

        public Task ReceiveReminder(string reminderName, TickStatus status) => account.Deposit(-1);
    }

    public interface ITeller : IGrainWithStringKey
    {
        // Orleans: both accounts change, or none
        [Transaction(TransactionOption.Create)]
        Task Transfer(string from, string to, decimal amount);
    }

    public sealed class Payer : ReplicatedActor<AccountState>
    {
        public static void Open(ActorContext context, Receipt receipt)
        {
            // Replicated actors
            context.Remind("fee", TimeSpan.FromDays(30), new ChargeFee());

            // Replicated actors
            context.Emit(receipt);                  // in the handler
        }

        public void Handle(ChargeFee fee, ActorContext context) => State.Balance -= 1;   // to repeat, set the reminder again

        // Replicated actors: two steps, and a third one if the second is refused
        public void Handle(Transfer transfer, ActorContext context)
        {
            if (transfer.Amount > State.Balance) throw new ActorRefusedException($"{context.Name} has only {State.Balance}.");
            State.Balance -= transfer.Amount;
            context.Tell<Account>(transfer.To, new Deposit(transfer.Amount), ifRefused: new Deposit(transfer.Amount));
        }
    }

    public static void Deliver(ReplicatedActorsOptions actors, Func<Receipt, Guid, CancellationToken, Task> sendMail)
    {
        actors.Deliver<Receipt>(sendMail);      // in the options; it gets the receipt, its id and a CancellationToken
    }

    public static async Task CallAsync(IGrainFactory grains)
    {
        var balance = await grains.GetGrain<IAccount>("ann").Deposit(5);
    }

    public static async Task CallAsync(IActorClient actors)
    {
        var balance = await actors.Get<Account>("ann").AskAsync(new Deposit(5));
    }

    public static async Task TestAsync()
    {
        // Orleans
        var builder = new InProcessTestClusterBuilder();
        builder.ConfigureSilo((_, silo) => silo.AddMemoryGrainStorageAsDefault());
        await using var cluster = builder.Build();
        await cluster.DeployAsync();
        Assert.Equal(5, await cluster.Client.GetGrain<IAccount>("ann").Deposit(5));

        // Replicated actors
        Assert.Equal(5, new Account().Handle(new Deposit(5)));
    }
}
