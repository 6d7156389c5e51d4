using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Hosting;
using Raft.ReplicatedActors.Inspection;
using Raft.ReplicatedActors.Search;

namespace Raft.Testing.Services;

/// <summary>A service that also has tills, which can be made to wait. <c>/ops</c> has the doctor, and one group.</summary>
public sealed class CheckoutService : ActorService
{
    private ActorInspector Inspector => Services.GetRequiredService<ActorInspector>();

    /// <summary>Has a till await another one, with two calls behind it, until that counts as slow.</summary>
    /// <returns>Lets them go on, and waits for their end.</returns>
    public async Task<Func<Task>> JamAsync(string victim, string cause)
    {
        var gate = Till.Gates[cause] = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var till = Actors.Get<Till>(victim);
        var first = till.TellAsync(new Charge(cause));
        await Eventually.GetAsync(() => Inspector.FindAsync(nameof(Till), cause), one => one.Running is not null);
        Task[] calls = [first, till.TellAsync(new OpenTill()), till.TellAsync(new OpenTill())];
        await Eventually.GetAsync(
            () => Inspector.FindAsync(nameof(Till), victim), one => one.Running is { IsSlow: true, Behind: 2 });
        return () =>
        {
            gate.SetResult();
            return Task.WhenAll(calls);
        };
    }

    protected override void Add(ReplicatedActorsOptions actors) =>
        actors.Add<Till>().Retry<Till>(new RetryPolicy { MaxAttempts = 1 }).HandlerTimeout = TimeSpan.FromMinutes(2);

    protected override void Map(WebApplication app) =>
        app.MapOpenRaft("/ops", ops => (ops.Group, ops.Actors, ops.Diagnostics) = ("bank-0", "bank", true));
}

public sealed record Charge(string? Via = null) : ICommand;

public sealed record OpenTill : ICommand;

public sealed record BreakTill(string Why, string? Other = null) : ICommand;

public enum TillMode
{
    Closed,
    Open,
}

public sealed record TillState([property: Indexed] TillMode Mode = TillMode.Closed);

public sealed class Till : ReplicatedActor<TillState>
{
    internal static ConcurrentDictionary<string, TaskCompletionSource> Gates { get; } = new();

    public async Task Handle(Charge charge, ActorContext context)
    {
        await (charge.Via is { } other ? context.Get<Till>(other).TellAsync(new Charge()) : Gates[context.Name].Task);
        State = new(TillMode.Open);
    }

    public void Handle(OpenTill open, ActorContext context)
    {
        context.RemindEvery("count", TimeSpan.FromMinutes(150), new OpenTill());
        State = new(TillMode.Open);
    }

    public void Handle(BreakTill command, ActorContext context)
    {
        context.Tell<Till>(command.Other ?? throw new IOException(command.Why), new BreakTill(command.Why));
        State = new(TillMode.Closed);
    }
}
