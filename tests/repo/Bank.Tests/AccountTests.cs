using Bank.Domain;
using Raft.ReplicatedActors;
using Xunit;

namespace Bank.Tests;

/// <summary>The rules of an account. An actor is an object, so they need no node.</summary>
public sealed class AccountTests
{
    private static readonly Payment FromAnn = new(Guid.NewGuid(), "ann", "bob", 30);

    [Fact]
    public void A_transfer_leaves_the_account_and_tells_the_other_one()
    {
        var ann = OpenWith(100);
        var context = new ActorContext("ann");

        Assert.Equal(70, ann.Handle(new Transfer("bob", 30), context));

        var payment = Assert.Single(ann.Handle(new GetAccount())!.OnTheWay);
        Assert.Equal(("ann", "bob", 30), (payment.From, payment.To, payment.Amount));
        Assert.Equal(
            [new TellActor(typeof(Account), "bob", new ReceivePayment(payment), IfRefused: new TakeBackPayment(payment))],
            context.Actions);
    }

    [Fact]
    public void A_payment_that_arrives_is_confirmed_and_then_there_is_a_receipt()
    {
        var (bob, ann) = (OpenWith(0), OpenWith(100));
        var (received, confirmed) = (new ActorContext("bob"), new ActorContext("ann"));

        bob.Handle(new ReceivePayment(FromAnn), received);
        ann.Handle(new ConfirmPayment(FromAnn), confirmed);

        Assert.Equal(30, bob.Handle(new GetAccount())!.Balance);
        Assert.Equal([new TellActor(typeof(Account), "ann", new ConfirmPayment(FromAnn))], received.Actions);
        Assert.Equal([new EmitEffect<Receipt>(new Receipt(FromAnn))], confirmed.Actions);
    }

    [Fact]
    public void An_account_that_is_not_open_refuses_a_payment_and_the_sender_takes_it_back()
    {
        var ann = OpenWith(100);
        ann.Handle(new Transfer("bob", 30), new ActorContext("ann"));
        var payment = ann.Handle(new GetAccount())!.OnTheWay.Single();

        Refuses(() => new Account().Handle(new ReceivePayment(payment), new ActorContext("bob")));
        ann.Handle(new TakeBackPayment(payment));

        var state = ann.Handle(new GetAccount())!;
        Assert.Equal(100, state.Balance);
        Assert.Empty(state.OnTheWay);
    }

    [Fact]
    public void A_standing_order_pays_and_reminds_again_also_when_there_is_too_little_money()
    {
        var ann = OpenWith(15);
        var order = new StandingOrder("bob", 10, TimeSpan.FromDays(30));
        var reminder = new SetReminder("bob", order.Every, new PayStandingOrder("bob"));
        var context = new ActorContext("ann");
        ann.Handle(new SetStandingOrder(order), context);
        Assert.Equal([reminder], context.Actions);

        foreach (var _ in new[] { "pays", "can't pay" })
        {
            context = new ActorContext("ann");
            ann.Handle(new PayStandingOrder("bob"), context);
            Assert.Equal(reminder, context.Actions[0]);
            Assert.Equal(5, ann.Handle(new GetAccount())!.Balance);
        }

        Assert.Single(context.Actions);
    }

    [Fact]
    public void Only_an_empty_account_can_be_closed()
    {
        var context = new ActorContext("ann");
        Refuses(() => OpenWith(1).Handle(new CloseAccount(), context));
        OpenWith(0).Handle(new CloseAccount(), context);
        Assert.Equal([new DeleteActor()], context.Actions);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(-5)]
    [InlineData(0.001)]
    [InlineData(1_000_001)]
    public void An_amount_must_make_sense(double amount) =>
        Refuses(() => OpenWith(100).Handle(new Deposit((decimal)amount), new ActorContext("ann")));

    [Fact]
    public void Nobody_can_spend_more_than_there_is() =>
        Refuses(() => OpenWith(100).Handle(new Transfer("bob", 100.01m), new ActorContext("ann")));

    [Fact]
    public void A_transfer_to_oneself_is_refused() =>
        Refuses(() => OpenWith(100).Handle(new Transfer("ann", 30), new ActorContext("ann")));

    [Fact]
    public void The_register_has_each_name_once()
    {
        var register = new Register();
        foreach (var name in new[] { "bob", "ann", "bob" }) register.Handle(new AddName(name));
        Assert.Equal(["ann", "bob"], register.Handle(new GetNames()));
    }

    private static Account OpenWith(decimal balance)
    {
        var account = new Account();
        var context = new ActorContext("ann");
        account.Handle(new OpenAccount(), context);
        if (balance > 0) account.Handle(new Deposit(balance), context);
        return account;
    }

    private static void Refuses(Action handle) => Assert.Throws<ActorRefusedException>(handle);
}
