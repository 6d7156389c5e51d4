using Microsoft.AspNetCore.Builder;
using Raft.Actors.StateMachines;
using Raft.Hosting;
using Raft.ReplicatedActors;
using Raft.ReplicatedActors.Typed;
using Raft.Simulation;
using Xunit;
using RequestContext = Raft.ReplicatedActors.Requests.RequestContext;

namespace Raft.Docs.Tests.Samples.DocComments;

/// <summary>UseRaft, and actors with interfaces.</summary>
internal static class TypedExamples
{
    public interface ICounter : IActor
    {
        Task<int> Add(int by);
    }

    public sealed class Counter : ReplicatedActor<int>, ICounter
    {
        public async Task<int> Add(int by) => State += by;
    }

    public interface ICart : IActor
    {
        Task Add(string product);

        Task<string[]> Items();
    }

    public sealed class Cart : ReplicatedActor<string[]>, ICart
    {
        public async Task Add(string product) => State = [.. State, product];

        public async Task<string[]> Items() => State;
    }

    public sealed class Tickets : RaftStateMachine<HashSet<string>, string, bool, string, bool>
    {
        protected override bool Apply(CommandContext context, string seat) => State.Add(seat);

        protected override bool Query(string seat) => State.Contains(seat);
    }

    public static void Host(WebApplicationBuilder builder)
    {
        builder.UseRaft(raft => raft.AddStateMachine<Tickets>("tickets").AddLocks());
        var app = builder.Build();
        app.MapPost("/{seat}", (IRaftClient<Tickets> tickets, string seat) => tickets.ProposeAsync(seat));
        app.MapGet("/{seat}", (IRaftClient<Tickets> tickets, string seat) => tickets.QueryAsync(seat));
    }

    public static async Task CallAsync(IActorClient actors)
    {
        RequestContext.Set("tenant", "north");
        await actors.Get<ICart>("ann").Add("apples");
    }

    public static void Test()
    {
        Simulate.Actors(actors => actors.Add<Cart>()).Test(async test =>
        {
            var cart = test.Actors.Get<ICart>("ann");
            await cart.Add("apples");
            await test.AdvanceAsync(TimeSpan.FromDays(1));
            Assert.Empty(await cart.Items());
        });
    }
}
