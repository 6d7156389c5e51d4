using Raft.Actors.Protocol;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Typed;

namespace Raft.Releases.Shop;

internal interface IPurse : IActor
{
    Task Add(int amount);

    [ReadOnly]
    Task<int> Total();
}

internal interface IPayroll : IActor
{
    Task Later(bool hangs, string? deputy);

    Task Pay(bool hangs, string? deputy, CancellationToken cancellationToken);

    [ReadOnly]
    Task<int> Payments();
}

internal sealed class Purse : ReplicatedActor<int>, IPurse
{
    public async Task Add(int amount) => State += amount;

    public async Task<int> Total() => State;
}

/// <summary>Pays 11 before the doors and 100 behind them, unless it sees its own first commands.</summary>
internal sealed class Payroll(Doors doors) : ReplicatedActor<int>, IPayroll
{
    public async Task Later(bool hangs, string? deputy) =>
        Context.Tell(Context.Get<IPayroll>(Context.Name), self => self.Pay(hangs, deputy, default));

    public async Task Pay(bool hangs, string? deputy, CancellationToken cancellationToken)
    {
        var purse = Context.Get<IPurse>(Context.Name);
        var isFirst = await purse.Total() == 0;
        await purse.Add(1);
        await purse.Add(10);
        if (deputy is not null) await Context.Get<IPayroll>(deputy).Pay(hangs, deputy: null, cancellationToken);
        if (!doors.AreOpen) await (hangs ? Task.Delay(Timeout.Infinite, cancellationToken) : throw new IOException("Closed."));
        if (isFirst) await purse.Add(100);
        State++;
    }

    public async Task<int> Payments() => State;
}

/// <summary>Leaves handlers half done: parked ones, and ones that the stop of the service interrupts.</summary>
internal static class HandlerJournal
{
    /// <returns>A <c>payroll</c> for each.</returns>
    public static async Task<IEnumerable<string>> WriteAsync(string folder)
    {
        await using var shop = await ShopService.StartAsync(folder, new OrderCopy(0), new Doors(AreOpen: false));
        IPayroll Get(string name) => shop.Actors.Get<IPayroll>(name);
        await Get("parked").Later(hangs: false, deputy: null);
        await Get("parked-caller").Later(hangs: false, "failed-callee");
        await Get("message").Later(hangs: true, deputy: null);
        _ = Get("command").Pay(hangs: true, deputy: null, default);
        _ = Get("keyed").WithIdempotencyKey(IdempotencyKey.Parse("pay")).Pay(hangs: true, deputy: null, default);
        _ = Get("caller").Pay(hangs: true, "callee", default);
        string[] names = ["parked", "parked-caller", "failed-callee", "message", "command", "keyed", "caller", "callee"];
        foreach (var name in names)
        {
            while (await shop.Actors.Get<IPurse>(name).Total() < 11) await Task.Delay(10);
        }

        while ((await shop.Get<ActorInspector>().Messages.ListAsync()).Messages.Count < 2) await Task.Delay(10);
        return names.Select(name => $"payroll {name}");
    }
}
