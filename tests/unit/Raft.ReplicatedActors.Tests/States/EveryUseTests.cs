using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Raft.ReplicatedActors.Tests.Fixtures;
using Xunit;

namespace Raft.ReplicatedActors.Tests.States;

/// <summary>A value of a generated type arrives equal or is refused, whatever an actor does with it.</summary>
public sealed class EveryUseTests
{
    private const int Types = 30;
    private const int Values = 3;

    public enum Use { State, Argument, Result, Message, Event, Effect }

    [Theory, Trait(Lane.Name, Lane.CI)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Ordinary_types_arrive_and_others_arrive_or_are_refused(bool isHostile)
    {
        List<string> failures = [];
        var check = typeof(EveryUseTests).GetMethod(nameof(CheckAsync), BindingFlags.NonPublic | BindingFlags.Static)!;
        for (var seed = 0; seed < Types; seed++)
        {
            var random = new Random(seed);
            await (Task)check.MakeGenericMethod(RandomTypes.Next(random, isHostile)).Invoke(null, [random, isHostile, failures])!;
        }

        Assert.True(failures.Count == 0, string.Join('\n', failures.Take(10)));
    }

    private static async Task CheckAsync<T>(Random random, bool isHostile, List<string> failures)
    {
        var desk = new Desk<T>();
        using var bank = Start(desk, out var refusal);
        if (bank is null && !isHostile) failures.Add($"{typeof(T)}: {refusal}");
        for (var round = 0; round < Values && bank is not null; round++)
        {
            foreach (var use in Enum.GetValues<Use>())
            {
                desk.Value = (T)new RandomValues(random, isHostile).Next(typeof(T))!;
                desk.Arrived.Clear();
                var sent = Description.Of(desk.Value);
                var error = await Record.ExceptionAsync(() => UseAsync(bank, $"{use} {round}", use, desk));
                await bank.DeliverAsync();
                var isRefused = isHostile && error is (ActorFailedException or ActorDefinitionException)
                    && bank.Machine.Actors.All(actor => !actor.Key.EndsWith($"/{use} {round}", StringComparison.Ordinal));
                string[] arrived = [.. desk.Arrived.Select(value => Description.Of(value)).Distinct()];
                if (!arrived.SequenceEqual(isRefused ? [] : [sent]))
                    failures.Add($"{typeof(T)} as {use}: {sent} became {string.Join(" and ", arrived)} {error?.Message}");
            }
        }
    }

    private static Bank? Start<T>(Desk<T> desk, out string? refusal)
    {
        refusal = null;
        try
        {
            return new Bank(
                actors =>
                    actors.Add<Courier<T>>("Courier").Deliver<Parcel<T>>(async (parcel, _, _) => desk.Arrived.Add(parcel.Value)),
                maxActive: 0,
                decides: true,
                services: new ServiceCollection().AddSingleton(desk));
        }
        catch (ActorDefinitionException e)
        {
            refusal = e.Message;
            return null;
        }
    }

    private static async Task UseAsync<T>(Bank bank, string name, Use use, Desk<T> desk)
    {
        var courier = bank.Actors.Get<Courier<T>>(name);
        if (use == Use.Argument) await courier.TellAsync(new Take<T>(desk.Value));
        else if (use == Use.Result) desk.Arrived.Add(await courier.AskAsync(new Fetch<T>()));
        else await courier.TellAsync(new Pass(use));
        if (use == Use.State) await courier.TellAsync(new Open());
        if (use == Use.Event)
            desk.Arrived.Add((await courier.WatchAsync<Parcel<T>>(EventPosition.Oldest).FirstAsync()).Event.Value);
    }

    internal sealed record Parcel<T>(T Value);

    internal sealed record Take<T>(T Value) : ICommand;

    internal sealed record Fetch<T> : ICommand<T>;

    internal sealed record Pass(Use Use) : ICommand;

    internal sealed record Open : ICommand;

    /// <summary>Hands values to the actor and back, past the codec.</summary>
    internal sealed class Desk<T>
    {
        public T Value { get; set; } = default!;

        public List<T> Arrived { get; } = [];
    }

    internal sealed class Courier<T>(Desk<T> desk) : ReplicatedActor<List<T>>
    {
        public void Handle(Take<T> take) => desk.Arrived.Add(take.Value);

        public T Handle(Fetch<T> fetch) => desk.Value;

        public void Handle(Open open) => desk.Arrived.AddRange(State);

        public void Handle(Pass pass)
        {
            if (pass.Use == Use.State) State.Add(desk.Value);
            if (pass.Use == Use.Message) Context.Tell<Courier<T>>("other", new Take<T>(desk.Value));
            if (pass.Use == Use.Event) Context.Publish(new Parcel<T>(desk.Value));
            if (pass.Use == Use.Effect) Context.Emit(new Parcel<T>(desk.Value));
        }
    }
}
