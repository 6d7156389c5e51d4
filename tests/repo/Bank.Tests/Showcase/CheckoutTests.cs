using Microsoft.Extensions.DependencyInjection;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Search;
using Raft.ReplicatedActors.Typed;
using Raft.ReplicatedActors.Workflows;
using Raft.Simulation;
using Raft.Simulation.Testing;
using Showcase.Shop;
using Xunit;

namespace Showcase.Tests;

public sealed class CheckoutTests
{
    private const int Stock = 50;

    private static readonly Purchase Small = new("ann", "tea", Checkout.MaxWithoutApproval);
    private static readonly Purchase Large = Small with { Count = Checkout.MaxWithoutApproval + 1 };

    private readonly Provider _provider = new();

    [Fact]
    public void A_small_purchase_needs_no_approval() => Test(async (test, checkout) =>
    {
        var receipt = await checkout.RunAsync(Small);

        Assert.Equal(receipt.Charge, Assert.Single(_provider.Charges));
        await AssertSoldAsync(test, Small.Count);
    });

    [Fact]
    public void A_large_purchase_holds_its_items_for_days_until_it_is_approved() => Test(async (test, checkout) =>
    {
        await checkout.StartAsync(Large);
        await test.AdvanceAsync(TimeSpan.FromHours(71));
        Assert.Equal(Stock - Large.Count, (await test.Actors.Get<IProduct>("tea").GetStock()).Free);
        Assert.Empty(_provider.Charges);

        await checkout.SignalAsync(new Approval(Granted: true));

        await checkout.GetResultAsync();
        await AssertSoldAsync(test, Large.Count);
    });

    [Theory]
    [InlineData("denied", "The purchase was not approved.")]
    [InlineData("forgotten", "The purchase was not approved.")]
    [InlineData("cancelled", "The workflow was cancelled.")]
    public void A_large_purchase_without_an_approval_frees_its_items(string how, string reason) => Test(async (test, checkout) =>
    {
        await checkout.StartAsync(Large);
        await (how switch
        {
            "denied" => checkout.SignalAsync(new Approval(Granted: false)),
            "cancelled" => checkout.CancelAsync(),
            _ => test.AdvanceAsync(TimeSpan.FromHours(73)),
        });

        Assert.Equal(reason, (await Assert.ThrowsAsync<ActorRefusedException>(() => checkout.GetResultAsync())).Message);
        await AssertSoldAsync(test, 0);
    });

    [Fact]
    public void A_charge_whose_answer_is_lost_is_made_once() => Test(async (test, checkout) =>
    {
        _provider.LostAnswers = 2;

        await checkout.RunAsync(Small);

        Assert.Equal(0, _provider.LostAnswers);
        await AssertSoldAsync(test, Small.Count);
    });

    [Fact]
    public void A_checkout_that_is_cancelled_during_its_charge_is_refunded() => Test(async (test, checkout) =>
    {
        _provider.LostAnswers = int.MaxValue;
        await checkout.StartAsync(Small);
        await test.AdvanceAsync(TimeSpan.FromSeconds(5));
        Assert.Single(_provider.Charges);

        await checkout.CancelAsync();
        _provider.LostAnswers = 0;

        await Assert.ThrowsAsync<ActorRefusedException>(() => checkout.GetResultAsync());
        await AssertSoldAsync(test, 0);
    });

    private void Test(Func<ActorTest, IWorkflow<Checkout>, Task> story) => Simulate
        .Actors(actors => actors.Add<Product>().Add<Order>().AddWorkflow<Checkout>())
        .Services(services => services.AddSingleton<IPayments>(_provider))
        .Test(async test =>
        {
            await test.Actors.Get<IProduct>("tea").Restock(Stock);
            await story(test, test.Actors.GetWorkflow<Checkout>("1"));
        });

    private async Task AssertSoldAsync(ActorTest test, int count)
    {
        var tea = await test.Actors.Get<IProduct>("tea").GetStock();
        var orders = (await test.Actors.States<IOrder, OrderState>().PageAsync(2)).Items;
        var purchases = Math.Sign(count);
        Assert.Equal((Stock - count, count), (tea.Free, tea.Sold));
        Assert.Equal((purchases, purchases), (orders.Count, _provider.Charges.Count));
    }

    private sealed class Provider : IPayments
    {
        /// <summary>The keys of the charges that were not refunded.</summary>
        public HashSet<string> Charges { get; } = [];

        /// <summary>The number of further requests that charge the card and then fail.</summary>
        public int LostAnswers { get; set; }

        public async Task<string> ChargeAsync(Purchase purchase, string key, CancellationToken token)
        {
            Charges.Add(key);
            if (LostAnswers == 0) return key;
            LostAnswers--;
            throw new HttpRequestException("The connection was reset.");
        }

        public async Task RefundAsync(string charge, string key, CancellationToken token) => Charges.Remove(charge);
    }
}
